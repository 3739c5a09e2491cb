#pragma once
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/redis_slots.hpp"

namespace qw::probes {

extern const MetricFamily kSlotsUnserved, kRedisFailedNodes, kRedisShardReplicas;

/// A Redis Cluster as one target: which nodes it has beyond the members given, and which shard each is in.
class RedisCluster {
 public:
  /// `automatic`: all, unless the members given are those of one shard.
  enum class Shards : std::uint8_t { automatic, all, given };
  explicit RedisCluster(Shards shards) : shards_(shards) {}

  /// Sets the configured members. Call it before the first poll, and after they have changed.
  void set_members(std::set<std::string> given);

  /// Queries a node about its cluster, if it is in one. Clears the role in `state` if it has changed
  /// meanwhile.
  Task<void> query(RedisConnection& connection, RedisNodeState& state, SteadyTime deadline);
  /// Makes the lists of nodes from before `since` due, within the limit on repeated listings.
  void expire_lists(SteadyTime since) { fresh_since_ = since; }
  /// Combines the reports of one poll.
  void learn(std::span<const RedisResponse> responses, SteadyTime now);

  /// Whether any node has listed the cluster's nodes.
  bool has_listing() const { return !directory_.empty(); }
  /// Takes the nodes that were discovered before a restart as found(), until a node lists the current ones.
  void recall(std::set<net::HostPort> nodes);

  /// Whether its shards are scopes. It stays so, unless the only reason is that no slots are assigned.
  bool is_whole() const { return whole_; }
  /// The nodes to probe in addition to the configured members.
  const std::set<net::HostPort>& found() const { return found_; }
  /// The IP address of each node in found() that announces a host name, by member.
  const std::map<std::string, std::string>& announced_ips() const { return announced_ips_; }
  /// Whether the member's address leads to varying nodes, as a Service does. It is used only for discovery.
  bool is_entrance(const std::string& member) const { return whole_ && entrances_.contains(member); }
  /// The scope that has the slot of `key`; empty: none has.
  std::string shard_with(std::string_view key) const;
  /// Gives the facts of a poll their scopes and epochs, and adds the cluster's own facts.
  void amend(Facts& facts, bool is_confirmation) const;

 private:
  /// A member's last report.
  struct Report {
    wire::RedisClusterNode self;
    wire::RedisClusterInfo info;
    std::string history;  ///< changes when it restarts or follows another master
    SteadyTime listed;    ///< when it last listed all nodes
    bool current = true;  ///< `info` was confirmed the last time that the member responded
  };
  Task<Result<void>> query_node(RedisConnection& connection, const RedisNodeState& state,
                                SteadyTime deadline);
  void observe_list(const std::string& member, Report report, std::vector<wire::RedisClusterNode> nodes);
  void describe_voter(const Report& report, RedisNodeState& into) const;
  void find_members(const RedisSlots::Nodes& nodes);
  void count_replicas(const RedisSlots::Nodes& nodes);
  void assign_shards(Facts& facts) const;
  /// False if no node reported on the cluster in this probe round.
  bool add_unserved_slots(Facts& facts) const;
  void add_redundancy(Facts& facts) const;
  bool is_one_shard() const;
  std::string shard_of(const std::string& member) const;

  std::set<std::string> given_;
  Shards shards_;
  bool whole_ = false;
  bool stays_whole_ = false;
  std::map<std::string, Report> reports_;  ///< by member
  RedisSlots::Nodes directory_;            ///< all nodes, as `informant_` listed them
  Report informant_;
  RedisSlots slots_;
  std::map<std::string, std::string> ids_;    ///< by member, including unreachable ones
  std::map<std::string, unsigned> replicas_;  ///< live replicas, by shard with a live master
  std::set<net::HostPort> found_;
  std::map<std::string, std::string> announced_ips_;
  std::set<std::string> entrances_;
  std::optional<Error> refusal_;  ///< why the nodes reject CLUSTER commands
  SteadyTime listing_since_, fresh_since_;
  unsigned lists_again_ = 0;  ///< nodes whose unchanged list was due since then
  SteadyTime next_try_;
};

}  // namespace qw::probes
