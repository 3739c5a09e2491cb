#include "tests/simulator/model/consumers.hpp"

#include <algorithm>
#include <utility>

namespace qw::sim {
namespace {

constexpr std::uint64_t kProduced = 10, kCrawled = 2;  // messages per second
/// After a rest, a consumer needs this long for its backlog, so that several probes see one batch.
constexpr int kBatchTime = 40;
/// The Redis probe counts only the workers that have read from the stream within the default window.
constexpr int kStreamIdleTime = 60;
/// Kafka's default for `max.poll.interval.ms`. A hung consumer that is restarted more often cannot be told
/// from a slow one, unless a probe sees it leave.
constexpr int kLongestPoll = 300;

/// How many messages of its backlog a healthy consumer handles in this second.
std::uint64_t share_of_backlog(const ConsumerPlan& plan, std::uint64_t backlog, int now) {
  if (plan.rests == 0) return backlog;
  if (plan.is_resting(now)) return 0;
  const auto left =
      static_cast<std::uint64_t>(std::max(1, std::min(plan.works, kBatchTime) - plan.phase(now)));
  return (backlog + left - 1) / left;
}

}  // namespace

Consumers::Consumers(const Environment& environment, Index cluster)
    : environment_(&environment), cluster_(cluster) {
  for (const auto& plan : environment.scenario().clusters[cluster].consumers())
    consumers_.push_back({.plan = plan});
}

bool Consumers::is_stopped(Index number) const {
  constexpr int kCrashPeriod = 30, kTimeUntilCrash = 10;
  const auto* const loop = environment_->find(FaultKind::consumer_crash_loop, cluster_, number);
  return has(FaultKind::consumer_stopped, number) ||
         (loop != nullptr && (environment_->now() - loop->at) % kCrashPeriod >= kTimeUntilCrash);
}

bool Consumers::is_blocked(Index number) const {
  return has(FaultKind::consumer_hung, number) || has(FaultKind::consumer_crash_loop, number);
}

void Consumers::step(bool is_served, Harms& harms) {
  for (Index number = 0; number < consumers_.size(); ++number) {
    auto& consumer = consumers_[number];
    const bool is_fed = is_served && consumer.plan.has_traffic(environment_->now());
    consumer.ends.push_back(consumer.ends.back() + (is_fed ? kProduced : 0));
    consume(number, is_served);
    note_harms(number, harms);
  }
}

void Consumers::consume(Index number, bool is_served) {
  auto& consumer = consumers_[number];
  const auto& plan = consumer.plan;
  const int now = environment_->now();
  const bool is_restarting =
      has(FaultKind::consumer_stopped, number) || has(FaultKind::consumer_restart, number);
  const bool has_restarted = std::exchange(consumer.was_restarting, is_restarting);
  const bool runs = !is_restarting && !is_stopped(number) && !(plan.leaves && plan.is_resting(now));

  const auto advance = [&](std::uint64_t& committed, bool hangs) {
    auto handled = is_served && runs ? share_of_backlog(plan, consumer.ends.back() - committed, now) : 0;
    if (has(FaultKind::consumer_crawls, number)) handled = std::min(handled, kCrawled);
    // A restarted consumer handles one message before it hangs again.
    if (hangs) handled = std::min<std::uint64_t>(handled, has_restarted ? 1 : 0);
    committed += handled;
    return handled > 0;
  };
  const bool first_moved =
      advance(consumer.committed, is_blocked(number) || has(FaultKind::partition_stuck, number));
  const bool others_moved = plan.partitions > 1 && advance(consumer.committed_on_others, is_blocked(number));

  const bool is_waiting = !first_moved && consumer.committed < consumer.ends.back();
  const bool is_stream = environment_->scenario().clusters[cluster_].system == System::redis;
  const bool is_single_step = first_moved && is_blocked(number);
  // A job that has missed a run recovers at its next run, and not at the repair.
  const bool is_broken = is_stopped(number) || is_blocked(number) ||
                         has(FaultKind::partition_stuck, number) ||
                         (consumer.is_stuck && plan.is_resting(now));
  consumer.is_stuck =
      is_broken && (is_waiting || (is_single_step && consumer.waited >= kLongestPoll && plan.idle == 0));
  consumer.waited = is_waiting ? consumer.waited + 1 : 0;
  consumer.held_for = is_waiting && runs ? consumer.held_for + 1 : 0;
  consumer.activity = {.is_connected = runs && plan.client == Client::group &&
                                       (!is_stream || consumer.held_for < kStreamIdleTime),
                       .has_left = !runs && plan.client == Client::group,
                       .has_progressed = first_moved || others_moved,
                       .is_waiting = is_waiting,
                       .is_single_step = is_single_step};
}

void Consumers::note_harms(Index number, Harms& harms) const {
  const auto& consumer = consumers_[number];
  if (consumer.committed == consumer.ends.back() || has(FaultKind::group_deleted, number)) return;
  const bool stops = is_stopped(number);
  const bool hangs = !stops && (is_blocked(number) || has(FaultKind::partition_stuck, number));
  harms.set(Harm::consumer_lag, true, number);
  harms.set(Harm::stopped_consumer, stops, number);
  harms.set(Harm::hung_consumer, hangs, number);
  harms.set(Harm::stuck_consumer, consumer.is_stuck, number);
  harms.set(Harm::slow_consumer, !stops && !hangs && has(FaultKind::consumer_crawls, number), number);
}

std::vector<Activity> Consumers::activities() const {
  std::vector<Activity> out;
  out.reserve(consumers_.size());
  for (const auto& consumer : consumers_) out.push_back(consumer.activity);
  return out;
}

void Consumers::reveal(Sight& sight, bool is_listing_complete) const {
  using enum Harm;
  for (Index number = 0; number < consumers_.size(); ++number) {
    const bool is_decidable = is_listing_complete || !has(FaultKind::group_deleted, number);
    for (const auto harm : {consumer_lag, stopped_consumer, hung_consumer, stuck_consumer, slow_consumer})
      sight.decidable.set(harm, is_decidable, number);
  }
}

void Consumers::describe_groups(Poll& poll, const std::string& coordinator, bool has_log_ends) const {
  for (Index number = 0; number < consumers_.size(); ++number) {
    const auto& consumer = consumers_[number];
    const auto& plan = consumer.plan;
    const bool is_connected = consumer.activity.is_connected;
    const auto kept = static_cast<Index>(plan.retention);

    auto& topic = poll.facts.topics.emplace_back();
    topic.topic = topic_of(number);
    if (kept > 0) topic.retention = std::chrono::seconds(plan.retention);
    GroupTopic consumed{.topic = topic.topic, .commits = {}, .assigned = {}};
    for (int partition = 0; partition < plan.partitions; ++partition) {
      auto& log = topic.partitions.emplace_back();
      log.partition = partition;
      log.asked_end = {poll.times.received, poll.times.received};
      log.start =
          kept > 0 && kept < consumer.ends.size() ? consumer.ends[consumer.ends.size() - kept - 1] : 0;
      if (has_log_ends) log.end = log.stable_end = consumer.ends.back();
      consumed.commits.push_back(
          {.partition = partition,
           .committed = partition == 0 ? consumer.committed : consumer.committed_on_others});
      if (is_connected) consumed.assigned.push_back(partition);
    }
    if (has(FaultKind::group_deleted, number)) continue;

    auto& group = poll.facts.groups.emplace_back();
    group.name = "g" + std::to_string(number);
    group.asked = poll.times;
    group.coordinator = coordinator;
    // The probe reports no state for a group that no member has ever joined.
    if (plan.client == Client::group)
      group.state = is_connected ? ConsumerState::stable : ConsumerState::empty;
    group.members = is_connected ? 1 : 0;
    group.topics.push_back(std::move(consumed));
  }
}

void Consumers::describe_queues(Poll& poll, const std::string& primary) const {
  poll.facts.traits.lists_all_consumers = true;
  for (Index number = 0; number < consumers_.size(); ++number) {
    if (has(FaultKind::group_deleted, number)) continue;
    const auto& consumer = consumers_[number];
    const auto& ends = consumer.ends;
    auto& backlog = poll.facts.backlogs.emplace_back();
    backlog.topic = topic_of(number);
    backlog.member = primary;
    backlog.asked = poll.times;
    backlog.waiting = ends.back() - consumer.committed;
    backlog.oldest = std::chrono::seconds(ends.end() - std::ranges::upper_bound(ends, consumer.committed));
    if (consumer.plan.client == Client::list) {
      if (backlog.waiting > 0) backlog.floor = consumer.committed;
      // The probe keeps this time in its bookmarks.
      backlog.unmoved = std::chrono::seconds(consumer.waited);
      continue;
    }
    const std::uint64_t held = consumer.held_for > 0 ? 1 : 0;
    backlog.group = "g" + std::to_string(number);
    backlog.waiting -= held;
    backlog.unacknowledged = held;
    backlog.held = std::chrono::seconds(consumer.held_for);
    backlog.consumers = consumer.activity.is_connected ? 1 : 0;
    backlog.lineage = primary;
    backlog.added = ends.back();
    backlog.done = consumer.committed;
    backlog.lost = 0;
  }
}

}  // namespace qw::sim
