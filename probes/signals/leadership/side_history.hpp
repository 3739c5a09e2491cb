#pragma once
#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <string>

#include "probes/signals/leadership/listed_replicas.hpp"
#include "probes/signals/leadership/roster.hpp"
#include "probes/signals/leadership/side_choice.hpp"
#include "probes/signals/replication/replication.hpp"

namespace qw::signals {

/// Collects the evidence for the two leaders of one overlap, until one of them rejoins the cluster.
class SideHistory {
 public:
  struct Side {
    std::string member;
    SideEvidence evidence = {};
    SplitAdvice advice = SplitAdvice::undecided;
    std::string description = {};
    SideCells cells = {};
    /// The latest probe rounds in which both sides were leaders: those with a result, and those with writes.
    std::bitset<10> measured = {}, written = {};
    /// The length of its log after the fork, if this is the side that was promoted.
    std::optional<std::uint64_t> own_log = std::nullopt;
    std::optional<std::uint64_t> position = std::nullopt;  ///< the last known end of its log
    ListedReplicas listed = {};
  };

  SideHistory(const std::string& first, const std::string& other)
      : sides_{Side{.member = first}, Side{.member = other}} {}

  /// Call it once in each probe round. `replaced` is Overlap::replaced.
  void update(const Roster& roster, const Traits& traits, const Replication& replication,
              std::string_view replaced);

  const std::array<Side, 2>& sides() const { return sides_; }
  /// The bytes that are lost because the promoted side was given up. Nothing if it was not given up.
  std::optional<std::uint64_t> lost_by_promoted() const { return lost_by_promoted_; }

 private:
  std::array<Side, 2> sides_;
  std::optional<std::uint64_t> lost_by_promoted_;
  bool is_first_round_ = true;
  bool both_were_leaders_ = false;  ///< in the previous probe round
};

}  // namespace qw::signals
