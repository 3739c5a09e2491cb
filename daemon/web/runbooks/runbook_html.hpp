#pragma once
#include <string>
#include <string_view>

/// Edits of the HTML that cmark-gfm generates from a runbook.
namespace qw::exporting {

/// Removes the "### TITLE" sections of other systems, and the list items that begin with their titles, such
/// as "Redis: ..." and "PostgreSQL or MySQL: ...".
std::string runbook_for_system(std::string_view html, std::string_view system);

/// Wraps each shell block, and labels it if it is untested or changes something. Highlights the first step.
std::string mark_runbook_blocks(std::string_view html);

}  // namespace qw::exporting
