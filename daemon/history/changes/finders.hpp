#pragma once
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "daemon/alerting/health/policy.hpp"
#include "daemon/history/changes/findings.hpp"
#include "daemon/history/changes/picked.hpp"

/// Finds the notes and the events of a probe round, which the verdict does not cover.
namespace qw::journal {

/// What they remember of a target from one round to the next.
struct Memory {
  Counters counters;
  std::map<std::string, std::vector<std::string>>
      leaders;          ///< by scope, when somebody was last known to lead
  std::string cluster;  ///< the identity of the cluster that somebody last led
};

/// Runs all the finders below on a successful round.
void find_all(const Round& round, Picker& picker, Memory& memory, Findings& findings);
/// Whether one of the verdict's codes has this kind of condition.
bool is_of_verdict(std::string_view what);

/// What its members or the way to them keep from us, or what else a person should put right.
void find_warnings(const Round& round, Findings& out);
/// Another cluster at the same addresses: restored from a backup, upgraded into a new one, built anew.
void find_another_cluster(const Round& round, Memory& memory, Findings& out);
void find_leadership(const Picked& samples, Memory& memory, Findings& out);
/// Leaders without their lock or without progress, and settings of locks that are a risk.
void find_locks(const Picked& samples, Findings& out);
void find_consumers(const Round& round, const Picked& samples, Memory& memory, Findings& out);
void find_wires(const Picked& samples, Findings& out);
void find_clocks(const Picked& samples, Memory& memory, Findings& out);
/// The faults that metric families describe themselves (MetricFamily::fault).
void find_states(const Round& round, const Picked& samples, Memory& memory, Findings& out);

/// "leads", "lead": of a count.
inline std::string_view plural(double count, std::string_view one, std::string_view many) {
  return count == 1 ? one : many;
}

/// Lowers each event to the severity of its alert. A note has no severity if a rule decides about it.
void apply_severities(const health::Policy& policy, Findings& findings);
/// The alert about lost messages is only a warning for a consumer that is not in use, and so is its event.
void lower_losses_of_unused_consumers(std::span<const std::pair<Labels, bool>> consumers_in_use,
                                      const health::Policy& policy, Findings& findings);

}  // namespace qw::journal
