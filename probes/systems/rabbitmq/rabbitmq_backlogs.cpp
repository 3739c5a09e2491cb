#include "probes/systems/rabbitmq/rabbitmq_backlogs.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"
#include "probes/signals/consumers/consumer_metrics.hpp"

namespace qw::probes {

const MetricFamily kRabbitmqDropped{
    "quorumwatch_rabbitmq_dropped_messages", MetricType::gauge,
    "Approximate number of messages dropped at the delivery limit of a queue without a dead-letter exchange, "
    "from the broker's counters. Absent if none were dropped.",
    "topic"};

namespace {

/// A new queue has no statistics for up to one collection interval, 5 s by default.
constexpr Nanoseconds kFirstStatistics = std::chrono::seconds(15);

/// These series are outside the limit for consumers.
constexpr std::size_t kMaxHeadTimestamps = 1000;

std::uint64_t beyond(std::uint64_t all, std::uint64_t part) {
  return all - std::min(all, part);
}

/// Counts the messages that were delivered, were never acknowledged, and have left the queue.
std::uint64_t count_dropped(const wire::RabbitmqQueue& queue) {
  if (queue.dead_letter_exchange || queue.delivery_limit.value_or(0) == 0 || !queue.redelivered) return 0;
  const auto gone =
      beyond(queue.delivered, *queue.redelivered + queue.done.value_or(0) + queue.messages.value_or(0));
  return std::min(gone, *queue.redelivered / *queue.delivery_limit);
}

/// The topic of the work queue after which an error queue is named.
std::optional<std::string> source_by_name(const wire::RabbitmqQueue& queue) {
  const auto suffix = queue.name.find_last_of("._:-");
  if (suffix == std::string::npos) return std::nullopt;
  return rabbitmq_topic(queue.vhost, queue.name.substr(0, suffix));
}

/// By the topic of a work queue, how many messages applications have published to its error queues, which are
/// named like "orders_error". The broker does not count dead-lettering as publishing.
std::map<std::string, std::uint64_t> count_moved(const RabbitmqQueueList& queues,
                                                 const std::vector<RabbitmqUses::Use>& uses) {
  std::map<std::string, std::uint64_t> out;
  for (std::size_t i = 0; i < queues.size(); ++i) {
    const auto& queue = queues[i];
    if (uses[i].use != QueueUse::dead_letters) continue;
    if (const auto source = source_by_name(queue)) out[*source] += queue.published.value_or(0);
  }
  return out;
}

/// Delayed retries (RabbitMQ 4.3) are also neither ready nor unacknowledged.
std::uint64_t count_undeliverable(const wire::RabbitmqQueue& queue) {
  const auto rest =
      beyond(queue.messages.value_or(0), queue.ready.value_or(0) + queue.unacknowledged.value_or(0));
  return std::min(rest, queue.dead_letters.value_or(rest));
}

Backlog bare_backlog(const wire::RabbitmqQueue& queue, const RabbitmqUses::Use& use,
                     const std::string& member) {
  return {.topic = rabbitmq_topic(queue.vhost, queue.name),
          .member = member,
          .asked = {.sent = queue.requested, .received = queue.received},
          .use = use.use,
          .basis = use.basis};
}

void add_counts(const wire::RabbitmqQueue& queue, Backlog& backlog) {
  backlog.waiting = queue.ready.value_or(0);
  backlog.unacknowledged = queue.unacknowledged;
  backlog.consumers = queue.consumers;
  backlog.lineage = queue.placement->node;
  backlog.added = queue.published;
  backlog.done = queue.done;
  backlog.redelivered = queue.redelivered;
  // Celery's workers keep scheduled tasks unacknowledged, and this is their default queue.
  backlog.consumer_is_waiting = queue.name == "celery" && backlog.waiting == 0;
  backlog.evicts = queue.ttl || queue.limited;
  if (queue.placement->type == "quorum") backlog.undeliverable = count_undeliverable(queue);
}

}  // namespace

void RabbitmqBacklogs::add(const Listed& listed, Facts& into) {
  const auto moved = count_moved(listed.queues, listed.uses);
  const auto uncounted_before = std::exchange(uncounted_since_, {});
  first_uncounted_.reset();
  std::vector<std::string> uncounted, dropping;
  std::size_t timestamps = 0;
  into.backlogs.reserve(static_cast<std::size_t>(std::ranges::count(listed.monitored, true)));
  for (std::size_t i = 0; !listed.queues.empty(); ++i, listed.queues.pop_front()) {
    if (!listed.monitored[i]) continue;
    const auto& queue = listed.queues.front();
    auto backlog = bare_backlog(queue, listed.uses[i], listed.member);
    if (!queue.serves) {
      backlog.state = QueueState::down;
    } else if (!queue.ready || !queue.unacknowledged || !queue.messages) {
      const auto key = stable_hash(backlog.topic);
      const auto known = uncounted_before.find(key);
      const auto since = uncounted_since_[key] = known == uncounted_before.end() ? listed.now : known->second;
      first_uncounted_ = std::min(first_uncounted_.value_or(since), since);
      uncounted.push_back(std::move(backlog.topic));
      continue;
    } else {
      add_counts(queue, backlog);
      if (queue.head_timestamp > 0 && backlog.waiting > 0 && ++timestamps <= kMaxHeadTimestamps)
        Readings(into)
            .of("topic", backlog.topic)
            .add(signals::consumer_metrics::kOldestTimestamp, queue.head_timestamp);
      const auto errors = moved.find(backlog.topic);
      add_failures(queue, errors == moved.end() ? std::nullopt : std::optional(errors->second), backlog);
      if (const auto dropped = count_dropped(queue); dropped > 0) {
        Readings(into).of("topic", backlog.topic).add(kRabbitmqDropped, dropped);
        dropping.push_back(backlog.topic);
      }
    }
    into.backlogs.push_back(std::move(backlog));
  }
  std::erase_if(rejects_, [&listed](const auto& entry) {
    return listed.now - entry.second.last_seen() > std::chrono::minutes(10);
  });

  if (!uncounted.empty()) {
    auto text = "no statistics are reported for " + name_some(uncounted) +
                ": the queue is new, or management.disable_stats or "
                "management_agent.disable_metrics_collector is on";
    into.warnings.push_back(lacks_statistics(listed.now)
                                ? gap(GapPart::queues, GapReason::unsupported, std::move(text))
                                : hint(std::move(text)));
  }
  if (!dropping.empty())
    into.warnings.push_back(hint("messages of " + name_some(dropping) +
                                 " were dropped at the delivery limit: set a dead-letter exchange"));
}

bool RabbitmqBacklogs::lacks_statistics(SteadyTime now) const {
  return first_uncounted_ && now - *first_uncounted_ >= kFirstStatistics;
}

void RabbitmqBacklogs::add_totals(const Listed& listed, const RabbitmqQueueList& totals, Facts& into) {
  if (totals.empty()) return;
  std::map<std::string, RabbitmqUses::Use> use_of;
  for (std::size_t i = 0; i < listed.queues.size(); ++i) {
    const auto& queue = listed.queues[i];
    if (listed.monitored[i] && queue.serves) use_of[rabbitmq_topic(queue.vhost, queue.name)] = listed.uses[i];
  }
  for (const auto& queue : totals) {
    const auto use = use_of.find(rabbitmq_topic(queue.vhost, queue.name));
    if (use == use_of.end() || !queue.serves || !queue.ready) continue;
    // Unacknowledged messages are left out: without counters, a full prefetch would look like a stall.
    auto& backlog = into.backlogs.emplace_back(bare_backlog(queue, use->second, listed.member));
    backlog.waiting = *queue.ready;
    backlog.lineage = queue.placement->node;
  }
}

std::vector<const wire::RabbitmqQueue*> RabbitmqBacklogs::find_needed(const Listed& listed) {
  std::vector<const wire::RabbitmqQueue*> out;
  std::set<std::string> topics;
  for (std::size_t i = 0; i < listed.queues.size(); ++i) {
    if (!listed.monitored[i]) continue;
    out.push_back(&listed.queues[i]);
    topics.insert(rabbitmq_topic(listed.queues[i].vhost, listed.queues[i].name));
  }
  for (std::size_t i = 0; i < listed.queues.size(); ++i) {
    if (listed.monitored[i] || listed.uses[i].use != QueueUse::dead_letters || !listed.queues[i].messages)
      continue;
    if (topics.contains(source_by_name(listed.queues[i]).value_or(""))) out.push_back(&listed.queues[i]);
  }
  return out;
}

void RabbitmqBacklogs::add_failures(const wire::RabbitmqQueue& queue, std::optional<std::uint64_t> moved,
                                    Backlog& backlog) {
  const auto key = stable_hash(backlog.topic);
  if (queue.delivered == 0 && queue.consumers.value_or(0) == 0 && !rejects_.contains(key)) return;
  auto& rejects = rejects_[key];
  rejects.observe(queue, moved, queue.received);
  backlog.dropped = rejects.dropped();
  backlog.failed = rejects.failed();
}

}  // namespace qw::probes
