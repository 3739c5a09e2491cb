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
  RedisCluster(std::set<std::string> given, Shards shards) : given_(std::move(given)), shards_(shards) {}

  /// Asks a node that has just said `said` about its cluster, if it is in one. A role that it no longer has
  /// by then is taken out of `said`.
  Task<void> ask(RedisConnection& connection, RedisNodeSaid& said, SteadyTime deadline);
  /// Puts together what the nodes of a look have said.
  void learn(std::span<const RedisSaid> said, SteadyTime now);

  /// Whether its shards are scopes. It stays so, unless the only reason is that no slots are assigned.
  bool is_whole() const { return whole_; }
  /// The nodes to ask beside the members given.
  const std::set<net::HostPort>& found() const { return found_; }
  /// The IP address of each node in found() that announces a host name, by member.
  const std::map<std::string, std::string>& announced_ips() const { return announced_ips_; }
  /// A member that leads to another node from time to time, as a Service does. It only shows the way.
  bool is_entrance(const std::string& member) const { return whole_ && entrances_.contains(member); }
  /// The scope that has the slot of `key`; empty: none has.
  std::string shard_with(std::string_view key) const;
  /// Gives the facts of a look their scopes and epochs, and adds the cluster's own.
  void amend(Facts& facts, bool is_confirmation) const;

  void inherit(const RedisCluster& before);

 private:
  /// What a member said last.
  struct Word {
    wire::RedisClusterNode self;
    wire::RedisClusterInfo info;
    std::string history;  ///< changes when it restarts or follows another master
    SteadyTime listed;    ///< when it last listed all nodes
    bool current = true;  ///< `info` was confirmed the last time that the member responded
  };
  Task<Result<void>> ask_node(RedisConnection& connection, const RedisNodeSaid& said, SteadyTime deadline);
  void hear_list(const std::string& member, Word word, std::vector<wire::RedisClusterNode> nodes);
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
  std::map<std::string, Word> words_;  ///< by member
  RedisSlots::Nodes directory_;        ///< all nodes, as `informant_` listed them
  Word informant_;
  RedisSlots slots_;
  std::map<std::string, std::string> ids_;    ///< by member, of the silent ones too
  std::map<std::string, unsigned> replicas_;  ///< live replicas, by shard with a live master
  std::set<net::HostPort> found_;
  std::map<std::string, std::string> announced_ips_;
  std::set<std::string> entrances_;
  std::string refusal_;  ///< why the nodes do not tell, with its cure
  SteadyTime listing_since_;
  unsigned lists_again_ = 0;  ///< nodes whose unchanged list was due since then
  SteadyTime next_try_;
};

}  // namespace qw::probes
