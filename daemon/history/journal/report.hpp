#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/incident_details.hpp"
#include "daemon/history/journal/incident_index.hpp"

namespace qw::journal {

struct ReportOptions {
  ReportOptions() = default;
  WallTime from, to;
  std::string target;  ///< "name" or "system/name"; empty: all
  bool is_of_one_incident = false;
  std::uint64_t skipped_lines = 0;
  /// When the daemon was last known to live: of a journal that is still written to.
  std::optional<WallTime> last_alive;
};

/// The incidents of the report's period and target, newest first.
std::vector<const IncidentRecord*> incidents_in(const IncidentIndex& index, const ReportOptions& options);

/// The incident report as Markdown: what was wrong, what happened when, and what nobody knew. `events`:
/// all of the journal, in the order in which they were written, or an Excerpt of it. Everything that a target
/// said is escaped.
std::string write_report(std::vector<Event> events, const IncidentIndex& index, const ReportOptions& options);

/// The report of one incident.
std::string write_report(IncidentDetails incident, WallTime now);

/// `text` as it stands in Markdown, in tables too: no character of it means anything.
std::string escape_markdown(std::string_view text);

/// A report for a terminal: without escapes and emphasis.
std::string without_markdown(std::string_view report);

/// "name" or "system/name" of the target; `wanted` empty: any.
bool is_about(const TargetId& target, std::string_view wanted);

}  // namespace qw::journal
