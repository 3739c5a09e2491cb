#include "probes/systems/nats/nats_backlogs.hpp"

namespace qw::probes {
namespace {

/// A mirror of a stream that was made anew says that nothing waits, and copies nothing.
std::uint64_t count_uncopied(const wire::NatsStream& mirror, const wire::NatsStream& origin) {
  if (origin.last >= mirror.last) return std::min(origin.messages, origin.last - mirror.last);
  return origin.created > mirror.created ? origin.messages : 0;
}

void add_copies(std::span<const Answer<NatsSaid>> answers, Facts& into) {
  std::map<std::string, std::pair<const Answer<NatsSaid>*, const wire::NatsStream*>> led;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.said.state.streams) {
      if (answer.said.leads(stream.group))
        led[answer.said.topic(stream.account, stream.name)] = {&answer, &stream};
    }
  }
  for (const auto& [topic, by] : led) {
    const auto& [answer, copy] = by;
    for (const auto& source : copy->sources) {
      auto& backlog =
          into.backlogs.emplace_back(Backlog{.topic = answer->said.topic(copy->account, source.name),
                                             .group = (source.mirror ? "mirror " : "stream ") + copy->name,
                                             .member = answer->member,
                                             .asked = answer->asked,
                                             .waiting = source.lag,
                                             .unacknowledged = 0});
      if (source.mirror) backlog.done = copy->last;
      const auto origin = led.find(backlog.topic);
      if (source.whole && origin != led.end())
        backlog.waiting = count_uncopied(*copy, *origin->second.second);
    }
  }
}

}  // namespace

void NatsBacklogs::add(std::span<const Answer<NatsSaid>> answers, Facts& into) {
  std::map<std::pair<std::string, std::string>, std::pair<const Answer<NatsSaid>*, const wire::NatsConsumer*>>
      led;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.said.state.streams) {
      for (const auto& consumer : stream.consumers) {
        if (!consumer.durable || !answer.said.leads(consumer.group)) continue;
        // A leader that is cut off claims on for 20 s, and delivers nothing.
        auto& known = led[{answer.said.topic(stream.account, stream.name), consumer.name}];
        if (known.second == nullptr || known.second->deliveries < consumer.deliveries)
          known = {&answer, &consumer};
      }
    }
  }
  for (const auto& [key, by] : led) {
    describe(
        *by.second,
        into.backlogs.emplace_back(Backlog{
            .topic = key.first, .group = key.second, .member = by.first->member, .asked = by.first->asked}));
  }
  add_copies(answers, into);
  if (answers.empty()) return;
  std::erase_if(deliveries_, [now = answers.front().asked.sent](const auto& one) {
    return now - one.second.seen > std::chrono::minutes(1);
  });
}

void NatsBacklogs::describe(const wire::NatsConsumer& consumer, Backlog& backlog) {
  backlog.waiting = consumer.pending;
  backlog.unacknowledged = consumer.unacknowledged;
  // A worker that is busy has no pull waiting.
  const auto patience =
      std::max(options_.detail.window, consumer.unacknowledged > 0 ? consumer.ack_wait : Nanoseconds{});
  backlog.consumers =
      std::max<std::uint64_t>(consumer.listeners, consumer.silent.value_or(patience) < patience ? 1 : 0);
  if (!options_.worked.wants(backlog.topic) || !options_.worked.wants(consumer.name))
    backlog.use = QueueUse::parking;
  if (consumer.paused) {
    backlog.use = QueueUse::delaying;
    backlog.consumers.reset();
  }

  // Deliveries that did not move it on in the stream were repeated ones; behind a filter these are at least
  // so many.
  auto& known = deliveries_[{backlog.topic, backlog.group}];
  if (known.created != consumer.created || consumer.deliveries < known.all) {
    known = {consumer.created, consumer.deliveries, consumer.reached, 0, {}};
  }
  const auto delivered = consumer.deliveries - std::exchange(known.all, consumer.deliveries);
  const auto reached = std::max(known.reached, consumer.reached);
  known.repeated += delivered - std::min(delivered, reached - std::exchange(known.reached, reached));
  known.seen = backlog.asked.received;
  backlog.lineage = consumer.created;
  backlog.redelivered = known.repeated;
  backlog.done = known.all - std::min(known.all, known.repeated + consumer.unacknowledged);
}

}  // namespace qw::probes
