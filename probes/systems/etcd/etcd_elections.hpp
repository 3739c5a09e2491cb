#pragma once
#include <span>
#include <string>
#include <vector>

#include "probes/systems/etcd/etcd_facts.hpp"

namespace qw::probes {

/// Collects what the members show about the reason for an election: a handover or a slow disk.
class EtcdElections {
 public:
  explicit EtcdElections(std::size_t members) : members_(members) {}

  /// Whether to read the member's /metrics, which is expensive: around elections, and every 30 s.
  bool wants_metrics(std::size_t index, const wire::EtcdVars& vars, SteadyTime now);
  /// Completes the claims of a round's first poll.
  void add_facts(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster, Facts& into);

 private:
  struct Member {
    std::uint64_t term = 0;
    SteadyTime next_read, reads_until;
    wire::EtcdSlowSyncs slow_syncs;
  };
  struct Leader {
    std::string name;
    std::uint64_t id = 0, term = 0;
  };
  bool was_handed_over(const wire::EtcdVars& leader, const Facts& facts) const;

  std::vector<Member> members_;
  Leader last_;
};

}  // namespace qw::probes
