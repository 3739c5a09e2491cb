#pragma once
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/net/http_server.hpp"

namespace qw::exporting {

/// A page of dashboards/runbooks, as it was when the program was built: its name (that of the alert, or
/// kVariables), and its HTML without head and foot.
struct RunbookSource {
  std::string_view name, html;
};
/// The page that says what the variables of the commands hold.
inline constexpr std::string_view kVariables = "VARIABLES";
/// In order of name. Made by cmake/runbooks.cmake.
std::span<const RunbookSource> runbook_sources();

/// A system's name in labels, and the heading of its sections.
struct RunbookSystem {
  std::string_view name, title;
};
std::span<const RunbookSystem> runbook_systems();

/// The alert whose page is asked for: "/runbooks/NAME.md" is NAME's.
std::string_view runbook_name(std::string_view path);

/// Adapts a runbook's HTML to the alert that the reader is working on.
using RunbookNow = std::function<std::string(const RunbookSource&)>;

/// "/runbooks/" (the index), "/runbooks/NAME" and, as the pages link to one another, "/runbooks/NAME.md".
/// Also serves the style sheet of these pages. 404 for others. `at` is the time of the request.
net::ServerReply runbook_reply(std::string_view path, const RunbookNow& now = {}, WallTime at = {});

}  // namespace qw::exporting
