#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/signals/common/scope_samples.hpp"

namespace qw::signals {

/// How far each replica is behind, in bytes or entries and in seconds, from our own history of the leader's
/// positions (truth rule 5). State is kept between rounds; no clock, no I/O.
class Replication {
 public:
  Replication();
  ~Replication();
  Replication(Replication&&) noexcept;
  Replication& operator=(Replication&&) noexcept;

  void begin();
  void observe(const Facts& facts);
  /// Others are members no more.
  void keep_only(const MemberNames& members);
  void report(SteadyTime now, ScopeSamples& out);
  /// The log goes on where nobody looks, so what earlier leaders wrote measures no lag any more.
  void note_outside_leader();
  /// After report(): the replicas whose lag has stayed unknown, although no failure explains it.
  void add_gaps(std::vector<Warning>& into) const;

  /// What `member` has that the history of `survivor` has not, going by their last positions; nothing where
  /// the positions do not say. Of two leaders: what is lost when `survivor` stays.
  std::optional<std::uint64_t> diverged(std::string_view member, std::string_view survivor) const;
  /// Whether its probe knows of such writes, where a history has no fork to count from.
  bool has_diverged(std::string_view member) const;

  /// What this probe round shows about one member.
  struct Activity {
    bool has_position = false;
    bool is_source = false;  ///< it writes its own log, even if it is read-only
    ClientWrites in_round = ClientWrites::possible;
    ClientWrites as_leader = ClientWrites::possible;  ///< since it was last a replica
    std::uint64_t after_fork = 0;                     ///< the length of its log since its promotion
    std::uint64_t position = 0;
    bool is_link_down = false;
    /// The positions of the replicas that it lists as connected, and that did not respond.
    std::map<std::string, std::uint64_t> unprobed_replicas = {};
  };
  Activity activity_of(std::string_view member) const;

  /// The log of a member that writes its own, and where that log came from.
  struct Log {
    ReplicaPosition end = {};
    std::optional<std::uint64_t> idle_from = std::nullopt;  ///< clients have written nothing beyond this
    std::optional<Fork> as_replica = std::nullopt;          ///< its last position as a replica
    bool was_watched = false;  ///< no probe failed between that position and its promotion
    bool was_rewound = false;  ///< its position has decreased, so equal positions may hold different data
  };
  /// Nothing unless the member reported such a log in this probe round.
  std::optional<Log> log_of(std::string_view member) const;

  static std::span<const MetricFamily* const> families();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace qw::signals
