#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/history/changes/findings.hpp"

/// The list of problems that every view shows, and whose changes the journal records.
namespace qw::journal {

/// What flickers is recorded once it has lasted this long.
inline constexpr std::chrono::seconds kShortestRecorded{10};

/// A problem of the verdict, a note, or, with Kind::alert, the alert of a plain rule. Its severity is what it
/// contributes to the state of its target, so `info` is no problem.
struct ListedProblem : Finding {
  TargetId target = {};
  std::uint64_t id = 0;  ///< as symptom_hash()
  health::Impact impact = health::Impact::degraded;
  WallTime since = {};
  std::optional<WallTime> unknown_since = std::nullopt;
  std::optional<WallTime> recovered_since = std::nullopt;  ///< only its alert keeps it on the list
  std::string title = {};                                  ///< only with Kind::alert
  std::string first_step = {};
  std::string why_unsent = {};                  ///< why its alert is waiting or folded
  Severity alert_severity = Severity::warning;  ///< that its alert has, or will have
  bool is_note = false;
  bool is_disabled = false;       ///< its alert is disabled
  bool is_brief = false;          ///< the journal does not record its beginning yet
  bool is_over = false;           ///< the journal records its end, although its alert stays
  bool ends_unconfirmed = false;  ///< its alert is about to end without evidence
};

/// The entries are immutable, so a worker may read a copy of the list.
using ProblemList = std::vector<std::shared_ptr<const ListedProblem>>;

/// Identifies a problem or an alert, in the list and in the journal.
std::uint64_t symptom_hash(const TargetId& target, std::string_view what, std::string_view subject);

/// The problems of one target after a probe round, with the failing and most severe ones first, followed by
/// its notes. `before` is the previous result, whose notes outlast a failed round.
ProblemList list_problems(const Round& round, const health::Problems& problems, std::vector<Finding> notes,
                          const health::Verdict& verdict, const ProblemList& before);

/// The causes whose alerts are waiting. They change the state of no target.
ProblemList list_waiting_causes(const health::Verdict& verdict);

}  // namespace qw::journal
