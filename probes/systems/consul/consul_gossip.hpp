#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/common/listings/listing_pace.hpp"
#include "probes/systems/consul/wire/consul_reply.hpp"

namespace qw::probes {

extern const MetricFamily kGossipMembers;

/// A server's name in the WAN pool is "NODE.DATACENTER".
inline std::string_view datacenter_of(const wire::GossipNode& server) {
  return std::string_view(server.name).substr(server.name.rfind('.') + 1);
}

/// Unset if either list is empty, as it is without the permission to read it.
std::optional<unsigned> count_live_voters(std::span<const wire::ConsulServer> servers,
                                          std::span<const wire::GossipNode> nodes);

/// Each server's view of the gossip pools. Large pools are polled less often than the target is probed.
class ConsulGossip {
 public:
  struct View {
    std::string member, datacenter;
    const std::vector<wire::GossipNode>* nodes;
    RequestTimes times;
    std::span<const wire::GossipNode> remote = {};  ///< the servers of other datacenters in the WAN pool
  };

  bool is_due(SteadyTime now) const { return pace_.is_due(now); }
  /// No server could send its list in time, or within the size limit.
  void note_too_large(SteadyTime now);
  /// Once in each round.
  void report_pace(SteadyTime now, Facts& into);
  /// Replaces all earlier views with those of one poll.
  void observe(const std::vector<View>& views, SteadyTime now);
  /// Adds the last view of this server.
  void add_facts(const std::string& member, Facts& into) const;
  /// Whether the last view of this server lists the node in another state than alive.
  bool has_lost(const std::string& member, std::uint64_t name_hash) const;

 private:
  struct Known {
    std::vector<Reading> readings;  ///< empty if the server listed no nodes
    ClusterView view;
    std::vector<std::uint64_t> lost;  ///< the name hashes of the nodes that are not alive
  };
  void remember_failures(const std::vector<View>& views, SteadyTime now);

  std::map<std::string, SteadyTime> failed_since_;  ///< by server of the WAN pool
  std::vector<wire::GossipNode> reaped_;            ///< failed servers that Consul no longer lists
  std::map<std::string, Known> known_;
  ListingPace pace_;
};

}  // namespace qw::probes
