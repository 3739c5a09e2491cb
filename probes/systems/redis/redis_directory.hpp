#pragma once
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "daemon/core/net/address.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"

namespace qw::probes {

/// The data nodes that the Sentinels list, for a target without `members`.
class RedisDirectory {
 public:
  /// `replicas` is the reply to SENTINEL REPLICAS, which includes unreachable nodes and former masters.
  void update(const std::string& sentinel, const wire::SentinelMaster& master,
              const wire::RespValue& replicas);
  /// The nodes that any Sentinel listed last. In a partition, each side may know other nodes.
  std::set<net::HostPort> nodes() const;
  bool has_listing() const { return !listings_.empty(); }
  /// Takes the nodes that were discovered before a restart as nodes(), until a Sentinel lists the current
  /// ones.
  void recall(std::set<net::HostPort> nodes) { recalled_ = std::move(nodes); }
  void keep_only(std::span<const net::HostPort> sentinels);

 private:
  struct Listing {
    std::string master_name;
    std::set<net::HostPort> nodes;
  };
  std::map<std::string, Listing> listings_;  ///< by Sentinel
  std::set<net::HostPort> recalled_;
};

}  // namespace qw::probes
