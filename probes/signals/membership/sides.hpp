#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "daemon/core/model/fact_members.hpp"

namespace qw::signals {

/// The number of distinct `side` values that accept writes. Nothing: none does, and a member's state is
/// unknown.
std::optional<std::size_t> count_writing_sides(std::span<const ClusterView> views);

/// Whether the member itself reports a network partition.
bool reports_partition(const ClusterView& view);

/// The quorum of a cluster that has no leader to report it.
struct ViewQuorum {
  unsigned voters = 0;
  int failures_tolerated = 0;
};
/// Based on the largest side among the members that respond. Nothing: unknown, or no majority is needed.
std::optional<ViewQuorum> find_view_quorum(std::span<const ClusterView> views);

/// Detects a split brain in a cluster whose members all accept writes.
class SplitSides {
 public:
  /// Views differ for a few seconds at every membership change, so a split must last this long, unless
  /// all nodes of both sides report it.
  static constexpr Nanoseconds kSettling = std::chrono::seconds(20);
  /// If only one member misses a running node, and reports no partition, that node may be starting.
  static constexpr Nanoseconds kOneSidedSettling = std::chrono::minutes(2);
  /// How long a confirmed split is reported while a member of it is unreachable.
  static constexpr Nanoseconds kRemembered = std::chrono::minutes(15);

  /// Once per probe round. Nothing: this kind of cluster cannot split, or its state is unknown.
  /// `cut_off` has the members that show a split by themselves, even if the other side is unreachable.
  std::optional<bool> evaluate(std::span<const ClusterView> views, const MemberNames& cut_off,
                               const MemberNames& unreachable, SteadyTime now);

 private:
  /// Two members that accept writes separately, or the same member twice if it is cut off.
  using Pair = std::pair<std::string, std::string>;
  struct Separation {
    std::string sides;  ///< an unconfirmed separation starts over when this changes
    SteadyTime since, last;
    bool confirmed = false;
  };
  /// The writes of a member that runs outside the cluster.
  struct Outsider {
    std::string writes;
    SteadyTime first_write = {};
    unsigned rounds_with_writes = 0;
    bool confirmed = false;
  };

  void watch_outsiders(std::span<const ClusterView> views);
  bool is_writing_outside(const ClusterView& view) const;
  void note(const ClusterView& a, const ClusterView& b, bool is_proven,
            const std::map<Pair, Separation>& before);
  void note_cut_off(const std::string& member, Nanoseconds settling, SteadyTime now,
                    const std::map<Pair, Separation>& before);

  std::map<Pair, Separation> separations_;
  std::map<std::string, Outsider> outsiders_;  ///< by member
};

}  // namespace qw::signals
