#pragma once
#include "daemon/web/pages/html.hpp"
#include "daemon/web/pages/view.hpp"

/// Sections of a target's page. Each writes nothing if it has no content.
namespace qw::status {

/// The round-trip times between the members, with the slowest first.
void write_member_rtts(const Round& round, Html& html);

}  // namespace qw::status
