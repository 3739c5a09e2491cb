#pragma once
#include <functional>
#include <map>
#include <set>
#include "daemon/core/model/queue_facts.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/systems/rabbitmq/rabbitmq_queue_list.hpp"

namespace qw::probes {

/// "jobs" on the virtual host "/", "shop/jobs" on another.
std::string rabbitmq_topic(const std::string& vhost, const std::string& queue);

/// The default of `parked`.
std::vector<std::string> rabbitmq_parked_names();

/// Infers what each queue is for. A retry is a circle of dead letters: the work queue sends them to a delay
/// queue, which sends them back. So a dead-letter queue is one that a *work* queue points to, and a delay
/// queue is one that points to a work queue.
class RabbitmqUses {
 public:
  explicit RabbitmqUses(const QueueOptions& options);

  struct Use {
    QueueUse use = QueueUse::work;
    UseBasis basis = UseBasis::stated;
    bool operator==(const Use&) const = default;
  };
  /// Whether the queue with this topic had a consumer in an earlier round.
  using HadConsumer = std::function<bool(const std::string&)>;

  void set_bindings(const std::vector<wire::RabbitmqBinding>& bindings);
  /// One for each queue, in their order. Unless the list is `complete`, what earlier lists showed still
  /// counts.
  std::vector<Use> find(const RabbitmqQueueList& queues, const HadConsumer& had_consumer,
                        bool complete = true);
  /// After find(): the queues that are not monitored, but exchange dead letters with one that is. They have
  /// no depth and no publish counter, since those would be stale.
  std::vector<wire::RabbitmqQueue> find_neighbours(const RabbitmqQueueList& queues,
                                                   const std::vector<bool>& monitored) const;

 private:
  /// The queues of one listing.
  struct Listing {
    std::map<std::string, const wire::RabbitmqQueue*> by_topic;  ///< only the targets of dead letters
    const HadConsumer* had_consumer;
    bool is_consumed(const wire::RabbitmqQueue& queue) const;
  };
  /// The topics that are bound to one exchange.
  struct Routes {
    std::map<std::string, std::vector<std::string>> by_key;
    std::vector<std::string> all, by_pattern;
  };

  void route_default_exchange(const RabbitmqQueueList& queues);
  const std::vector<std::string>& targets_of(const wire::RabbitmqQueue& queue) const;
  bool is_parked(const wire::RabbitmqQueue& queue) const;
  Use use_of(const wire::RabbitmqQueue& queue, const Listing& listing) const;
  std::optional<Use> use_as_delay(const wire::RabbitmqQueue& queue, const Listing& listing) const;

  NameFilter worked_;
  UseBasis parked_basis_;
  NameFilter dead_letter_names_, delay_names_, generated_names_;
  std::map<std::pair<std::string, std::string>, Routes> routes_;  ///< by virtual host and exchange
  std::set<std::string> dead_;  ///< queues that receive the dead letters of a work queue
};

}  // namespace qw::probes
