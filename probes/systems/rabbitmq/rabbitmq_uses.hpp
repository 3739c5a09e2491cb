#pragma once
#include <map>
#include <set>
#include "daemon/base/name_filter.hpp"
#include "daemon/model/queue_facts.hpp"
#include "probes/systems/rabbitmq/wire/rabbitmq_reply.hpp"

namespace qw::probes {

/// "jobs" on the virtual host "/", "shop/jobs" on another.
std::string rabbitmq_topic(const std::string& vhost, const std::string& queue);

/// What each queue is there for. A retry is a circle of dead letters: the work queue sends them to a delay
/// queue, which sends them back. So a dead-letter queue is one that a queue *with consumers* points to.
class RabbitmqUses {
 public:
  explicit RabbitmqUses(NameFilter worked) : worked_(std::move(worked)) {}

  void set_bindings(const std::vector<wire::RabbitmqBinding>& bindings);
  /// One for each queue, in their order. Unless the list is `complete`, what earlier lists showed still
  /// counts.
  std::vector<QueueUse> find(const std::vector<wire::RabbitmqQueue>& queues, bool complete = true);

 private:
  const std::vector<std::string>& targets_of(const wire::RabbitmqQueue& queue) const;

  /// The topics that are bound to one exchange.
  struct Routes {
    std::map<std::string, std::vector<std::string>> by_key;
    std::vector<std::string> all, by_pattern;
  };
  NameFilter worked_;
  std::map<std::pair<std::string, std::string>, Routes> routes_;  ///< by virtual host and exchange
  std::set<std::string> consumed_;  ///< the broker forgets its counters at a restart
  std::set<std::string> dead_;      ///< queues that receive the dead letters of a work queue
};

}  // namespace qw::probes
