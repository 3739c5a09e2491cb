#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulator/model/cluster.hpp"

namespace qw::sim {

/// The consumers of one cluster, each with its own topic and producers.
class Consumers {
 public:
  Consumers(const Environment& environment, Index cluster);

  bool empty() const { return consumers_.empty(); }
  /// Advances by one second. Nothing is produced or consumed unless the cluster serves its clients.
  void step(bool is_served, Harms& harms);
  std::vector<Activity> activities() const;
  /// Marks the harms of consumers as decidable. A deleted group shows only in a complete listing.
  void reveal(Sight& sight, bool is_listing_complete) const;

  /// As the Kafka probe reports them.
  void describe_groups(Poll& poll, const std::string& coordinator, bool has_log_ends) const;
  /// As the Redis probe reports its lists and the groups of its streams.
  void describe_queues(Poll& poll, const std::string& primary) const;

 private:
  static constexpr std::uint64_t kFirstOffset = 1000;

  /// All partitions receive the same number of messages.
  struct Consumer {
    ConsumerPlan plan;
    std::vector<std::uint64_t> ends{kFirstOffset};  ///< of each partition, in each second
    std::uint64_t committed = kFirstOffset;         ///< on the first partition
    std::uint64_t committed_on_others = kFirstOffset;
    bool was_restarting = false;
    bool is_stuck = false;  ///< a fault keeps its backlog waiting, except for single messages
    int waited = 0;         ///< for how long the first partition has had a backlog without progress
    int held_for = 0;       ///< for how long a running process has been busy with one message
    Activity activity = {};
  };

  bool has(FaultKind kind, Index number) const { return environment_->has(kind, cluster_, number); }
  bool is_stopped(Index number) const;
  bool is_blocked(Index number) const;
  void consume(Index number, bool is_served);
  void note_harms(Index number, Harms& harms) const;

  const Environment* environment_;
  Index cluster_;
  std::vector<Consumer> consumers_;
};

}  // namespace qw::sim
