#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "probes/common/connections/http_member.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

/// The cluster's nodes in this round, as reported by the node that lists the queues.
struct RabbitmqNodes {
  std::map<std::string, std::string> members;  ///< configured members, by node name
  std::set<std::string> running;
  std::uint64_t queues = 0;  ///< in the whole cluster
  RequestTimes times;
  Question question = {};
};

/// The leaders and members of quorum queues. Between two listings, they follow from the last one and from
/// the nodes that are running now.
class RabbitmqLeaders {
 public:
  /// Every queue is checked, but only this many get facts: those that are worst off. That is twice as many
  /// as a target exports, and each costs 10 kB.
  static constexpr std::size_t kMaxReported = 400;

  /// Takes the monitored quorum queues of a listing.
  void take(std::span<const wire::RabbitmqQueue* const> queues, SteadyTime now);
  std::size_t size() const { return reported_.size(); }
  /// Changes when queues lose or regain a leader or a member.
  std::uint64_t health_hash() const { return health_hash_; }

  /// Uses one node's view. A partitioned node lists no queues, so two leaders cannot be observed.
  void add_claims(const RabbitmqNodes& nodes, const RequestTimes& times, Facts& into) const;
  /// Adds the positions of the members of the busiest queues, and the entries that wait for a commit.
  Task<void> fetch_replicas(HttpMember& node, const RabbitmqNodes& nodes, Facts& into, SteadyTime deadline);

 private:
  struct Leader {
    std::uint64_t topic = 0, node = 0;  ///< hashes
    SteadyTime changed = {};
  };

  std::vector<wire::RabbitmqQueue> reported_, busiest_;
  std::vector<Leader> leaders_;  ///< in order of `topic`
  std::uint32_t omitted_ = 0;
  std::uint64_t health_hash_ = 0;
  SteadyTime next_replicas_;
};

}  // namespace qw::probes
