#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/alerting/health/conditions/findings.hpp"
#include "daemon/alerting/health/conditions/picked.hpp"

/// What one round of a target shows, one function for each of the six questions and for the target itself.
/// They read what the signals said, and judge nothing anew.
namespace qw::journal {

/// What they remember of a target from one round to the next.
struct Memory {
  Counters counters;
  std::map<std::string, std::vector<std::string>>
      leaders;                                 ///< by scope, when somebody was last known to lead
  std::map<std::string, double> clock_offset;  ///< of members, in seconds
  std::string cluster;                         ///< the identity of the cluster that somebody last led
  std::map<std::string, SteadyTime> gaps;      ///< since when each part has not been monitored
};

inline constexpr std::string_view kTargetDown = "silent";

/// Runs all the finders below.
void find_all(const Round& round, Picker& picker, Memory& memory, Findings& findings);
/// Gives each observed problem a finding with the verdict's severity. Returns the conditions that the verdict
/// keeps open although this round does not show them.
std::map<ConditionKey, health::Presence> apply_verdict(Findings& findings, const health::Problems& problems);

/// Members that did not answer while others did.
void find_silent_members(const Round& round, Findings& out);
/// What its members or the way to them keep from us, or what else a person should put right.
void find_warnings(const Round& round, Findings& out);
/// The parts of the target that stay unmonitored, as for QuorumwatchMonitoringIncomplete.
void find_unmonitored_parts(const Round& round, Memory& memory, Findings& out);
/// Another cluster at the same addresses: restored from a backup, upgraded into a new one, built anew.
void find_another_cluster(const Round& round, Memory& memory, Findings& out);
void find_leadership(const Picked& samples, Memory& memory, Findings& out);
/// Leaders without their lock or without progress, and settings of locks that are a risk.
void find_locks(const Picked& samples, Findings& out);
void find_replication(const Picked& samples, Findings& out);
void find_consumers(const Round& round, const Picked& samples, Memory& memory, Findings& out);
void find_wires(const Picked& samples, Findings& out);
void find_clocks(const Picked& samples, Memory& memory, Findings& out);
/// The faults that metric families describe themselves (MetricFamily::fault).
void find_states(const Round& round, const Picked& samples, Memory& memory, Findings& out);

/// "leads", "lead": of a count.
inline std::string_view plural(double count, std::string_view one, std::string_view many) {
  return count == 1 ? one : many;
}

}  // namespace qw::journal
