#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "probes/systems/redis/wire/redis_cluster.hpp"

namespace qw::probes {

/// The shards of a Redis Cluster: the slots and the replicas of each master.
class RedisSlots {
 public:
  using Nodes = std::map<std::string, wire::RedisClusterNode>;  ///< by id

  /// Of two masters that claim a slot the one with the higher epoch has it, as the cluster decides itself.
  void learn(const Nodes& nodes, SteadyTime now);

  /// The name of the node's shard, "0-5460"; empty: it is in none, as a master without slots is.
  std::string shard_of(const std::string& id) const;
  /// It claims slots, and a newer master has all of them.
  bool is_deposed(const std::string& id) const;
  /// The id of the slot's master; empty: it has none.
  std::string master_of(std::uint16_t slot) const;
  bool any_assigned() const { return !runs_.empty(); }

 private:
  struct Run {
    wire::SlotRange slots;
    std::string master;
  };
  struct Place {
    std::string master;
    bool deposed = false;
  };
  using Names = std::map<std::string, std::string>;  ///< of shards, by the id of their master

  void assign_slots(const Nodes& nodes);
  Names names_by_slots() const;
  void name_shards(Names names, SteadyTime now);

  std::vector<Run> runs_;                ///< in the order of slots
  std::map<std::string, Place> places_;  ///< by id
  Names names_;
  Names by_slots_;    ///< as they would be named now
  SteadyTime moved_;  ///< when that last changed
};

}  // namespace qw::probes
