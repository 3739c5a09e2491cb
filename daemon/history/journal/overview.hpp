#pragma once
#include <optional>
#include <vector>

#include "daemon/history/journal/incidents.hpp"

namespace qw::journal {

/// The contents of the first five lines of a report. If the time range has several incidents, it describes
/// the most severe one, and of equally severe ones the latest.
struct Overview {
  std::vector<const Event*> causes;  ///< empty: not identified
  WallTime start;
  std::optional<WallTime> end;        ///< nothing: it has not ended
  std::vector<TargetId> affected;     ///< sorted
  std::vector<TargetId> unexplained;  ///< affected, but by none of `causes`
  std::vector<const Event*> at_risk;  ///< evidence of lost or endangered data in the whole range, worst first
  bool incomplete = false;            ///< some members could not be probed
  bool others = false;                ///< the range has other incidents too
};

/// `problems` come from find_problems(), and `events` are the whole journal, both in order of time. Nothing
/// if there was no warning.
std::optional<Overview> find_overview(const std::vector<Incident>& problems, const std::vector<Event>& events,
                                      WallTime from);

/// When the evidence for an event of Kind::cause was first seen.
WallTime start_of(const Event& cause);
/// The targets that an event of Kind::cause lists.
std::vector<TargetId> targets_of_cause(const Event& cause);

}  // namespace qw::journal
