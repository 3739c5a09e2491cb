#pragma once
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "daemon/alerting/health/policy.hpp"
#include "daemon/alerting/health/recurrence.hpp"

namespace qw::health {

/// The problems that share a clock. All times are durations in seconds, so they stay valid after a restart.
struct Episode {
  Problems problems;       ///< in the order of the table; empty if only the gaps are remembered
  double failing = 0;      ///< the outage clock: failing time, less a part of the healthy time
  double blind = 0;        ///< the same for the time in which the daemon could not see the cluster
  double calm = 0;         ///< since all problems were shown to have ended
  double longest_gap = 0;  ///< between two failures
  double stay = 0;         ///< the calm that its alerts need because it recurs, or 0
  double postponed = 0;    ///< for which it has waited for the alert of a cause; not saved
  /// The last page that has ended. Its Alertmanager group outlives it. Not saved.
  std::shared_ptr<const Problem> ended_page = nullptr;
  Recurrence recurrence = {};  ///< not saved
};
using Episodes = std::map<std::pair<Group, Labels>, Episode>;

Episodes::key_type episode_key(const Problem& problem);
/// The labels that distinguish the problems of one code and target.
inline constexpr std::string_view kIdentityLabels[] = {"alarm",  "backend", "consumer_group", "map",
                                                       "member", "method",  "name",           "part",
                                                       "reason", "scope",   "slot",           "topic"};
Labels identity_of(const Problem& problem);

/// Whether the problem has been unknown for so long that its alert ends within two minutes.
bool will_end_without_evidence(const Problem& problem);

/// Whether the problem is reported only because it may recur. Its alert then stands for no other fault.
inline bool is_long_over(const Problem& problem) {
  return problem.state == State::healthy && problem.absent > kMaxCalm;
}

/// Whether separate periods of blindness have added up to the wait for blindness.
bool is_repeatedly_blind(const Episode& episode);

/// The daemon was away for so long that Alertmanager has dropped the alerts. Each problem waits again, until
/// probes have confirmed it. Reports of lost data stay as they are.
void expire(Episode& episode, const Policy& policy);

/// Why a problem is hidden for now. Its clock is paused meanwhile.
struct Excuse {
  HiddenBy by = HiddenBy::cause;
  /// If no alert covers the problem yet: for how many seconds in total its episode may wait for one.
  std::optional<double> patience = std::nullopt;
};

/// One probe round of a target, or the causes at one time.
struct Step {
  Problems observed;   ///< those whose subjects are failing
  double elapsed = 0;  ///< since the previous step
  WallTime now;
  /// The finder's judgement of an open problem that is not among `observed`.
  std::function<Judgement(const Problem&)> judge;
  /// For an observed problem: the other fault that explains it, if any. May be null.
  std::function<std::optional<Excuse>(const Problem&, const Episodes&)> excuse_for;
  /// Recurrence::Failure::down for an observed problem, or nothing if the daemon is blind. Null for the
  /// causes.
  std::function<std::optional<std::size_t>(const Problem&)> members_down;
  /// The cause that keeps the daemon from seeing the target, if any.
  const Problem* blinding = nullptr;
};

/// For each target, code and team.
inline constexpr std::size_t kMaxProblemsOfCode = 500;
/// Drops the new problems beyond that limit, except for the first page of each consumer group. The first that
/// remains states their number.
void cap_problems(Problems& found, const Episodes& known, const Policy& policy);

/// Advances the clocks, and decides which problems are reported.
void advance(Episodes& episodes, Step step, const Policy& policy);

}  // namespace qw::health
