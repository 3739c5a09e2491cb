#include "tests/simulator/model/consumers.hpp"

#include <algorithm>
#include <utility>

namespace qw::sim {

Consumers::Consumers(const Environment& environment, Index cluster, Index groups)
    : environment_(&environment), cluster_(cluster), groups_(groups) {}

void Consumers::step(bool is_served, Harms& harms) {
  constexpr std::uint64_t kProduced = 10, kCrawled = 2;  // messages per second
  const auto end = ends_.emplace_back(ends_.back() + (is_served ? kProduced : 0));
  for (Index number = 0; number < groups_.size(); ++number) {
    auto& group = groups_[number];
    const bool is_stopped = has(FaultKind::consumer_stopped, number);
    const bool hangs = !is_stopped && has(FaultKind::consumer_hung, number);
    const bool crawls = !is_stopped && !hangs && has(FaultKind::consumer_crawls, number);
    const bool has_started = !std::exchange(group.was_running, is_running(number));
    if (is_served && is_running(number)) {
      // A restarted consumer handles one message before it hangs again.
      const std::uint64_t handled = hangs ? (has_started ? 1 : 0) : crawls ? kCrawled : end;
      group.committed = std::min(end, group.committed + handled);
    }

    if (group.committed == end || has(FaultKind::group_deleted, number)) continue;
    harms.set(Harm::consumer_lag, true, number);
    harms.set(Harm::stopped_consumer, is_stopped, number);
    harms.set(Harm::hung_consumer, hangs, number);
    harms.set(Harm::slow_consumer, crawls, number);
  }
}

void Consumers::reveal(Sight& sight, bool is_listing_complete) const {
  using enum Harm;
  for (Index number = 0; number < groups_.size(); ++number) {
    for (const auto harm : {consumer_lag, stopped_consumer, hung_consumer, slow_consumer})
      sight.decidable.set(harm, is_listing_complete || !has(FaultKind::group_deleted, number), number);
  }
}

void Consumers::describe_groups(Poll& poll, const std::string& coordinator, bool has_log_ends) const {
  for (Index number = 0; number < groups_.size(); ++number) {
    if (has(FaultKind::group_deleted, number)) continue;
    auto& group = poll.facts.groups.emplace_back();
    group.name = "g" + std::to_string(number);
    group.asked = poll.times;
    group.coordinator = coordinator;
    group.state = is_running(number) ? ConsumerState::stable : ConsumerState::empty;
    group.members = is_running(number) ? 1 : 0;
    group.topics.push_back(
        {.topic = "orders", .commits = {{.committed = groups_[number].committed}}, .assigned = {}});
    if (is_running(number)) group.topics.back().assigned = {0};
  }
  auto& topic = poll.facts.topics.emplace_back();
  topic.topic = "orders";
  auto& log = topic.partitions.emplace_back();
  log.asked_end = {poll.times.received, poll.times.received};
  log.start = 0;
  if (has_log_ends) log.end = log.stable_end = ends_.back();
}

void Consumers::describe_stream(Poll& poll, const std::string& primary) const {
  poll.facts.traits.lists_all_consumers = true;
  for (Index number = 0; number < groups_.size(); ++number) {
    if (has(FaultKind::group_deleted, number)) continue;
    const auto committed = groups_[number].committed;
    poll.facts.backlogs.push_back(
        {.topic = "orders",
         .group = "g" + std::to_string(number),
         .member = primary,
         .asked = poll.times,
         .waiting = ends_.back() - committed,
         .unacknowledged = 0,
         .consumers = is_running(number) ? 1 : 0,
         .oldest = std::chrono::seconds(ends_.end() - std::ranges::upper_bound(ends_, committed)),
         .lineage = primary,
         .added = ends_.back(),
         .done = committed,
         .lost = 0});
  }
}

}  // namespace qw::sim
