#include "probes/systems/nats/nats_backlogs.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

/// The origin of a mirror or source sends a heartbeat every second or two.
constexpr Nanoseconds kLinkDownAfter = std::chrono::seconds(20);

using NatsReplica = std::pair<const Answer<NatsState>*, const wire::NatsStream*>;
/// By topic.
using LedStreams = std::map<std::string, NatsReplica>;

LedStreams find_led_streams(std::span<const Answer<NatsState>> answers) {
  LedStreams led;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.state.jetstream.streams) {
      if (answer.state.leads(stream.group))
        led[answer.state.topic(stream.account, stream.name)] = {&answer, &stream};
    }
  }
  return led;
}

/// A mirror of a stream that was recreated reports no lag, and copies nothing.
std::uint64_t count_uncopied(const wire::NatsStream& mirror, const wire::NatsStream& origin) {
  if (origin.last >= mirror.last) return std::min(origin.messages, origin.last - mirror.last);
  return origin.created > mirror.created ? origin.messages : 0;
}

void add_copies(const LedStreams& led, Facts& into) {
  for (const auto& [topic, by] : led) {
    const auto& [answer, copy] = by;
    for (const auto& source : copy->sources) {
      auto& backlog =
          into.backlogs.emplace_back(Backlog{.topic = answer->state.topic(copy->account, source.name),
                                             .group = (source.mirror ? "mirror " : "stream ") + copy->name,
                                             .member = answer->member,
                                             .asked = answer->times,
                                             .waiting = source.lag,
                                             .unacknowledged = 0});
      if (source.mirror) backlog.done = copy->last;
      // `lag` is stale while the link is down.
      if (source.failed || source.inactive_for > kLinkDownAfter) backlog.state = QueueState::down;
      const auto origin = led.find(backlog.topic);
      if (source.whole && origin != led.end())
        backlog.waiting = count_uncopied(*copy, *origin->second.second);
    }
  }
}

/// The replicas of one work-queue stream. Each server lists only the consumers that it holds.
struct WorkQueueReplicas {
  std::size_t count = 0;
  bool any_consumer = false;
};

std::map<std::string, WorkQueueReplicas> find_work_queues(std::span<const Answer<NatsState>> answers) {
  std::map<std::string, WorkQueueReplicas> out;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.state.jetstream.streams) {
      if (!stream.work_queue) continue;
      auto& replicas = out[answer.state.topic(stream.account, stream.name)];
      ++replicas.count;
      replicas.any_consumer = replicas.any_consumer || stream.consumer_count > 0;
    }
  }
  return out;
}

}  // namespace

Task<void> NatsBacklogs::load(WallTime now) {
  co_await memory_.load(now);
  co_await consumers_.load();
}

void NatsBacklogs::add(std::span<const Answer<NatsState>> answers, const NatsMembers& members, WallTime now,
                       Facts& into) {
  if (answers.empty()) return;
  consumers_.add(answers, members, into);
  const auto led = find_led_streams(answers);
  add_copies(led, into);
  for (const auto& [topic, replicas] : find_work_queues(answers)) {
    if (replicas.any_consumer) continue;
    Backlog backlog{.topic = topic, .state = QueueState::unmeasured};
    if (const auto found = led.find(topic); found != led.end()) {
      const auto& [answer, stream] = found->second;
      if (replicas.count > (stream->group ? stream->group->peers.size() : 0))
        backlog = describe_unread(topic, *answer, *stream);
    }
    into.backlogs.push_back(std::move(backlog));
  }
  memory_.update(into, now);
  // A durable consumer or a work-queue stream is created for a worker, whether or not one was ever seen.
  for (auto& backlog : into.backlogs) backlog.had_consumer.reset();
}

Backlog NatsBacklogs::describe_unread(const std::string& topic, const Answer<NatsState>& leader,
                                      const wire::NatsStream& stream) const {
  return {.topic = topic,
          .member = leader.member,
          .asked = leader.times,
          .use = worked_.wants(topic) ? QueueUse::work : QueueUse::parking,
          .waiting = stream.messages,
          .consumers = 0,
          .oldest = stream.oldest,
          .done = 0};
}

void NatsBacklogs::save(Facts& facts) {
  memory_.save(facts);
  consumers_.save(facts);
}

}  // namespace qw::probes
