#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/machines.hpp"
#include "daemon/core/model/probe_failure.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/core/model/role_words.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/model/split_advice.hpp"

namespace qw::status {

/// What one probe round shows of a member. The texts point into the round.
struct ClusterMember {
  /// In a split brain.
  enum class Side : std::uint8_t { unknown, old_leader, new_leader };

  std::string_view name;
  std::string_view host = {};
  std::string_view role = {};     ///< empty: unknown, or the system has no roles
  std::string_view follows = {};  ///< its upstream, or the leader that it names
  std::string_view error = {};    ///< why its probe failed
  ProbeFailure failure = {};
  std::optional<bool> is_up = std::nullopt;  ///< nothing: only other members report it
  bool leads = false;
  bool votes = false;
  bool refuses_clients = false;
  bool holds_data = true;  ///< false for a member that only votes or observes
  Side side = Side::unknown;
  SplitAdvice advice = SplitAdvice::undecided;
  std::string_view evidence = {};  ///< as in AdvisedSide
  std::optional<std::uint64_t> epoch = std::nullopt;
  std::optional<ReplicaRow> replica = std::nullopt;
  std::optional<double> rtt_seconds = std::nullopt;
  std::optional<double> clock_offset_seconds = std::nullopt, clock_bound_seconds = std::nullopt;

  bool has_broken_link() const { return replica && replica->link_up == 0.0; }
  /// "connection refused", "not serving" or "link down". Empty: the member has not failed.
  std::string_view problem() const;
};

struct Cluster {
  std::string_view system;
  RoleWords words;
  std::vector<ClusterMember> members;  ///< by name
  std::optional<LeadershipRow> whole;  ///< the leadership of the cluster itself
  std::vector<LeadershipRow> scopes;   ///< of its shards, queues or locks
  const Tuning* tuning = nullptr;
  std::optional<SideComparison> sides = std::nullopt;  ///< of a split brain of the cluster itself

  const ClusterMember* find(std::string_view name) const;
  /// Includes two leaders during a failover, which is no split brain yet.
  bool has_two_leaders() const {
    return whole && (whole->unfenced == 1.0 || whole->fenced == 1.0 || whole->leaders > 1.0);
  }
};
/// The names of hosts may point into `machines`.
Cluster cluster_of(const Round& round, const Machines& machines = {});

/// "no lag", "12s behind (3.1kB)" or "lag unknown".
std::string describe_replica_lag(const ReplicaRow& replica);

}  // namespace qw::status
