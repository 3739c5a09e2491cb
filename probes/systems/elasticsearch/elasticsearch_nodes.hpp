#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "probes/common/members/member_probe.hpp"
#include "probes/systems/elasticsearch/wire/elasticsearch_reply.hpp"

namespace qw::probes::elasticsearch {

/// What one member reports in every round.
struct Status {
  wire::elasticsearch::State cluster;
  wire::elasticsearch::Node node;
  std::optional<ClockReading> clock;
};
using Statuses = std::span<const Answer<Status>>;

/// Converts the members' cluster states into facts. It remembers which node each address leads to, because
/// nodes refer to each other by ID.
class Nodes {
 public:
  explicit Nodes(const std::vector<std::string>& members, const ProbeMemory& memory = {});

  Facts read(Statuses answers);
  /// Adds the write blocks and the hints, from a round in which all members were probed.
  void add_cluster_facts(Statuses answers, Facts& facts) const;
  /// Whether different nodes have recently answered at this address.
  bool is_balancer(const std::string& member) const;
  /// The member with a master and the newest cluster state, preferably the master. Null if none has a master.
  static const Answer<Status>* find_best_informed(Statuses answers);

 private:
  struct Address {
    std::string node;
    std::optional<SteadyTime> switched;  ///< when it last led to another running node of the cluster
    std::string cluster_uuid;
    std::uint64_t highest_term = 0;
  };
  void learn(const Answer<Status>& answer);
  std::string master_name(const wire::elasticsearch::State& state) const;
  LeadershipClaim make_claim(const Answer<Status>& answer, Statuses answers) const;

  ProbeMemory::ByMember<Address> addresses_;
};

}  // namespace qw::probes::elasticsearch
