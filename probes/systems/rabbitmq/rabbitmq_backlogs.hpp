#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/rabbitmq/rabbitmq_rejects.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

namespace qw::probes {

extern const MetricFamily kRabbitmqDropped;

/// Turns listed queues into backlogs. Does no I/O.
class RabbitmqBacklogs {
 public:
  /// The lists have one entry for each queue.
  struct Listed {
    RabbitmqQueueList& queues;
    const std::vector<RabbitmqUses::Use>& uses;
    const std::vector<bool>& monitored;
    const std::string& member;
    SteadyTime now;
  };

  /// Empties `listed.queues`.
  void add(const Listed& listed, Facts& into);
  /// From a listing without statistics.
  static void add_totals(const Listed& listed, const RabbitmqQueueList& totals, Facts& into);
  /// The monitored queues and their error queues, whose counters add() needs too.
  static std::vector<const wire::RabbitmqQueue*> find_needed(const Listed& listed);
  /// Whether a queue has been without statistics for too long to be new.
  bool lacks_statistics(SteadyTime now) const;

 private:
  void add_failures(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved, Backlog& backlog);

  // By a hash of the topic.
  std::unordered_map<std::uint64_t, RabbitmqRejects> rejects_;     ///< only queues in use
  std::unordered_map<std::uint64_t, SteadyTime> uncounted_since_;  ///< running queues without statistics
  std::optional<SteadyTime> first_uncounted_;
};

}  // namespace qw::probes
