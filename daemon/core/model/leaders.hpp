#pragma once
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/metric.hpp"

namespace qw {

/// Who leads one target or one scope of it, as the samples of one round tell it. What is not known is absent.
struct LeadershipRow {
  struct Claim {
    std::string member;
    bool leads = false;
  };
  std::string scope;          ///< empty: the cluster itself
  std::vector<Claim> claims;  ///< of members that said whether they lead, by name; of a lock its holder
  std::optional<double> leaders, views;  ///< proven at one instant; different leaders that are named
  std::optional<double> epoch, absent_seconds, absent_limit_seconds;
  std::optional<double> held, in_use, delayed;  ///< of a lock: 0 or 1
  std::optional<double> voters, needed, failures_tolerated;
  /// Elections since the process started, by cause.
  std::optional<double> planned, unplanned, unknown_cause, failed;
  std::optional<double> epoch_regressions;
  std::optional<double> fenced, unfenced, identity;  ///< split brain: 0 or 1
  std::optional<double> left_behind;                 ///< standbys of another cluster
  std::optional<double> overlap_lower_seconds, overlap_upper_seconds, diverged_bytes;
  std::vector<std::string> isolated = {};  ///< leaders that accept writes while cut off from the majority
  /// Members that do not respond and may be a leader. While there are any, a split brain is not ruled out.
  std::vector<std::string> unchecked = {};
};

/// One row a scope, by name; none where the target has no leadership at all.
std::vector<LeadershipRow> leaderships_of(std::span<const Sample> samples);
/// "10.0.0.1:2379", "a, b, c and 2 more", "none", "unknown".
std::string name_leaders(const LeadershipRow& row);
/// How things stand where nothing is wrong: "one leader", "not in use".
std::string_view describe_well(const LeadershipRow& row);
/// "split brain cannot be ruled out: 10.0.0.1:6379 does not respond". Empty if every member was checked. A
/// row for which this is not empty must not be shown as healthy.
std::string describe_unchecked(const LeadershipRow& row);
/// What is wrong, in words for a person on call: "two leaders at once, both accepting writes: 48213 bytes
/// have diverged". Empty: nothing.
std::string describe(const LeadershipRow& row);

}  // namespace qw
