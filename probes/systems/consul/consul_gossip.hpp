#pragma once
#include <map>
#include <string>
#include <vector>

#include "daemon/model/facts.hpp"
#include "probes/systems/consul/wire/consul_reply.hpp"

namespace qw::probes {

extern const MetricFamily kGossipMembers, kGossipDisputed;

/// The nodes of a datacenter as the gossip of each server sees them. The views are compared node by node:
/// two halves that have lost each other count the same.
class ConsulGossip {
 public:
  struct View {
    std::string member, datacenter;
    const std::vector<wire::GossipNode>* nodes;
  };

  bool is_due(SteadyTime now) const { return now >= next_; }
  /// The views of one look, in place of all earlier ones.
  void hear(const std::vector<View>& views, SteadyTime now);
  /// What was last heard from this server.
  void add_readings(const std::string& member, Facts& into) const;

 private:
  struct Known {
    std::vector<Reading> readings;    ///< none: its list was empty
    std::vector<std::uint64_t> lost;  ///< nodes that are alive for another server only, in order
  };
  std::map<std::string, Known> known_;
  SteadyTime next_;
};

}  // namespace qw::probes
