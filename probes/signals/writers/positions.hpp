#pragma once
#include <map>
#include <optional>
#include <string>

#include "probes/signals/writers/topology.hpp"

namespace qw::signals {

/// Derives each server's position in the leader's history: by GTIDs, otherwise by binary log file and offset,
/// otherwise from the lag that the server reports. Also finds missing and errant transactions.
class Positions {
 public:
  /// Call with the first poll of each round, which covers all members.
  void begin_round(const Facts& facts);
  /// Call for every server that answered, before add().
  void observe(const Topology& topology, const Writer& writer);
  void add(const Topology& topology, const Writer& writer, Facts& into) const;
  /// Whether the server is disconnected from a leader that has lost GTIDs of its own, and uses them again.
  bool is_stranded(const Writer& writer) const { return replicas_.at(writer.state.member).is_stranded; }

 private:
  /// A replica that follows by file and offset never fetches the GTIDs before its starting point. Those that
  /// it lacks after it has passed their place in the source's log are missing, and are not lag.
  struct Gap {
    std::string source = {};  ///< its identity
    Transactions checkpoint = {};
    SteadyTime taken = {};
    std::optional<std::uint64_t> end = std::nullopt;  ///< a position in the source's log after the checkpoint
    std::optional<std::uint64_t> missing = std::nullopt;
  };
  struct Replica {
    Gap gap;
    /// It has nothing that its source logged after this time, unless its link is up.
    std::optional<SteadyTime> current_until;
    bool cut_off = false;  ///< its link is down although there is a server to replicate from
    bool is_stranded = false;
    Transactions latest, previous;
  };

  static void track_gap(const Writer& writer, const Writer* source, Gap& gap);
  bool has_answered(const Writer* writer) const;
  std::optional<Nanoseconds> reported_lag(const Topology& topology, const Writer& writer) const;
  std::uint64_t count_skipped(const Topology& topology, const Writer& writer) const;
  std::uint64_t count_errant_of_others(const Topology& topology, const Writer& writer,
                                       const Writer& leader) const;
  void add_gtid_position(const Topology& topology, const Writer& writer, Facts& into) const;

  std::map<std::string, Replica, std::less<>> replicas_;
  MemberNames answered_;  ///< in this round
};

}  // namespace qw::signals
