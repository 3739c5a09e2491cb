#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

#include <algorithm>

namespace qw::probes {

std::string rabbitmq_topic(const std::string& vhost, const std::string& queue) {
  return vhost == "/" ? queue : vhost + "/" + queue;
}

void RabbitmqUses::set_bindings(const std::vector<wire::RabbitmqBinding>& bindings) {
  routes_.clear();
  for (const auto& [vhost, exchange, queue, key] : bindings) {
    auto& routes = routes_[{vhost, exchange}];
    const auto topic = rabbitmq_topic(vhost, queue);
    routes.by_key[key].push_back(topic);
    if (exchange.empty()) continue;
    routes.all.push_back(topic);
    // Clients bind to a fanout exchange by no key, or by the queue's name.
    if (key.empty() || key == queue || key.find_first_of("*#") != std::string::npos)
      routes.by_pattern.push_back(topic);
  }
}

const std::vector<std::string>& RabbitmqUses::targets_of(const wire::RabbitmqQueue& queue) const {
  static const std::vector<std::string> kNone;
  const auto found =
      queue.dead_letter_exchange ? routes_.find({queue.vhost, *queue.dead_letter_exchange}) : routes_.end();
  if (found == routes_.end()) return kNone;
  const auto& routes = found->second;
  if (!queue.dead_letter_key) return routes.all;
  const auto exact = routes.by_key.find(*queue.dead_letter_key);
  return exact == routes.by_key.end() ? routes.by_pattern : exact->second;
}

std::vector<QueueUse> RabbitmqUses::find(const std::vector<wire::RabbitmqQueue>& queues, bool complete) {
  // The bound is for a broker that never delivers a complete list.
  constexpr std::size_t kMostRemembered = 40'000;
  const bool forget = complete || consumed_.size() + dead_.size() > kMostRemembered;
  const auto before = forget ? std::exchange(consumed_, {}) : std::set<std::string>();
  if (forget) dead_.clear();
  for (const auto& queue : queues) {
    auto topic = rabbitmq_topic(queue.vhost, queue.name);
    if (queue.consumers > 0U || queue.done > 0U || before.contains(topic)) consumed_.insert(std::move(topic));
  }
  const auto is_consumed = [this](const std::string& topic) { return consumed_.contains(topic); };
  std::vector<QueueUse> out;
  std::set<const std::vector<std::string>*> ways;
  for (const auto& queue : queues) {
    const auto& targets = targets_of(queue);
    // Without a time-to-live of its own, each message may have one.
    const bool delays = queue.dead_letter_exchange && !is_consumed(rabbitmq_topic(queue.vhost, queue.name)) &&
                        (queue.expires || (!targets.empty() && is_consumed(targets.front())));
    const bool parks =
        delays || !worked_.wants(queue.name) || !worked_.wants(rabbitmq_topic(queue.vhost, queue.name));
    const auto parked_use = delays ? QueueUse::delaying : QueueUse::parking;
    out.push_back(parks ? parked_use : QueueUse::work);
    if (!parks) ways.insert(&targets);
  }
  for (const auto* targets : ways) dead_.insert(targets->begin(), targets->end());
  for (std::size_t i = 0; i < queues.size(); ++i) {
    if (!queues[i].dead_letter_exchange && dead_.contains(rabbitmq_topic(queues[i].vhost, queues[i].name)))
      out[i] = QueueUse::dead_letters;
  }
  return out;
}

}  // namespace qw::probes
