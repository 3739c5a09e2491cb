#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "tests/simulator/model/cluster.hpp"

namespace qw::sim {

/// A log with steady producers, and the groups that consume it.
class Consumers {
 public:
  Consumers(const Environment& environment, Index cluster, Index groups);

  /// Advances by one second. Nothing is produced or consumed unless the cluster serves its clients.
  void step(bool is_served, Harms& harms);
  /// Marks the harms of consumers as decidable. A deleted group shows only in a complete listing.
  void reveal(Sight& sight, bool is_listing_complete) const;

  /// As the Kafka probe reports them.
  void describe_groups(Poll& poll, const std::string& coordinator, bool has_log_ends) const;
  /// As the Redis probe reports the groups of a stream.
  void describe_stream(Poll& poll, const std::string& primary) const;

 private:
  static constexpr std::uint64_t kFirstOffset = 1000;

  bool has(FaultKind kind, Index group) const { return environment_->has(kind, cluster_, group); }
  bool is_running(Index group) const {
    return !has(FaultKind::consumer_stopped, group) && !has(FaultKind::consumer_restart, group);
  }

  struct Group {
    std::uint64_t committed = kFirstOffset;
    bool was_running = true;
  };

  const Environment* environment_;
  Index cluster_;
  std::vector<Group> groups_;
  std::vector<std::uint64_t> ends_{kFirstOffset};  ///< of the log, in each second
};

}  // namespace qw::sim
