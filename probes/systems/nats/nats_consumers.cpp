#include "probes/systems/nats/nats_consumers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

/// An election takes 4 to 9 s.
constexpr Nanoseconds kConsumerElection = std::chrono::seconds(10);
/// As long as a Kafka group that lost its offsets is reported.
constexpr Nanoseconds kGoneReportedFor = std::chrono::hours(1);
/// The counts of a consumer survive this long without a leader.
constexpr Nanoseconds kCountsKeptFor = std::chrono::minutes(1);
constexpr std::size_t kMaxNatsConsumers = 40'000;

// Names may contain spaces, which bookmarks may not.
std::string hex_of_name(std::string_view name) {
  std::string out;
  for (const char byte : name) out += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return out;
}
std::string name_of_hex(std::string_view hex) {
  std::string out;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2)
    out += static_cast<char>(parse_hex_uint64(hex.substr(i, 2)).value_or('?'));
  return out;
}

std::uint64_t excess_over(std::uint64_t value, std::uint64_t base) {
  return value - std::min(value, base);
}

bool is_at_size_limit(const wire::NatsStream& stream) {
  return (stream.max_messages > 0 && stream.messages >= stream.max_messages) ||
         (stream.max_bytes > 0 && stream.bytes >= stream.max_bytes - (stream.max_bytes / 4));
}

}  // namespace

Task<void> NatsConsumers::load() {
  const bool just_loaded = co_await bookmarks_.load();
  if (!just_loaded) co_return;
  for (const auto& [key, value] : bookmarks_.values()) {
    const auto names = split(key, '/'), server = split(value, '/');
    if (names.size() != 2 || server.size() != 2) continue;
    auto& known = known_[{name_of_hex(names[0]), name_of_hex(names[1])}];
    known.member = name_of_hex(server[0]);
    known.alone_on = name_of_hex(server[1]);
  }
}

void NatsConsumers::update_bookmarks() {
  if (!std::exchange(changed_, false)) return;
  bookmarks_.values().clear();
  for (const auto& [key, known] : known_) {
    if (known.alone_on.empty()) continue;
    bookmarks_.values()[hex_of_name(key.first) + "/" + hex_of_name(key.second)] =
        hex_of_name(known.member) + "/" + hex_of_name(known.alone_on);
  }
}

std::map<NatsConsumers::Key, NatsConsumers::Listed> NatsConsumers::list(
    std::span<const Answer<NatsState>> answers) {
  std::map<Key, Listed> out;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.state.jetstream.streams) {
      const auto topic = answer.state.topic(stream.account, stream.name);
      for (const auto& name : stream.led_elsewhere) out[{topic, name}].leader_named = true;
      for (const auto& consumer : stream.consumers) {
        auto& listed = out[{topic, consumer.name}];
        if (consumer.leader && !consumer.leader->empty()) listed.leader_named = true;
        // A leader that is cut off claims to lead for another 20 s, and delivers nothing.
        if (answer.state.leads(consumer) &&
            (listed.consumer == nullptr || listed.consumer->deliveries < consumer.deliveries))
          listed = {.leader = &answer, .stream = &stream, .consumer = &consumer, .leader_named = true};
      }
    }
  }
  return out;
}

void NatsConsumers::add(std::span<const Answer<NatsState>> answers, const NatsMembers& members, Facts& into) {
  const auto& any = answers.front();
  const auto now = any.times.received;
  const auto all = list(answers);
  into.backlogs.reserve(all.size());
  for (const auto& [key, listed] : all) {
    if (known_.size() >= kMaxNatsConsumers && !known_.contains(key)) continue;
    auto& known = known_[key];
    if (known.led == SteadyTime()) known.led = now;
    if (listed.leader == nullptr) continue;
    const auto& leader = *listed.leader;
    const auto alone_on = leader.state.jetstream.meta && listed.consumer->alone ? leader.state.name : "";
    changed_ = changed_ || known.alone_on != alone_on;
    known.alone_on = alone_on;
    known.member = leader.member;
    known.led = now;
    describe(listed, known,
             into.backlogs.emplace_back(Backlog{
                 .topic = key.first, .group = key.second, .member = leader.member, .asked = leader.times}));
  }

  std::map<std::string, const wire::NatsStream*> streams;
  for (const auto& answer : answers) {
    for (const auto& stream : answer.state.jetstream.streams)
      streams[answer.state.topic(stream.account, stream.name)] = &stream;
  }
  std::erase_if(known_, [&](const auto& entry) {
    const auto& [key, known] = entry;
    const auto found = all.find(key);
    const auto* const listed = found == all.end() ? nullptr : &found->second;
    if (listed != nullptr && listed->leader != nullptr) return false;
    const auto stream = streams.find(key.first);
    const auto state =
        state_without_leader(known, listed, stream == streams.end() ? nullptr : stream->second, members, now);
    if (state)
      into.backlogs.push_back({.topic = key.first,
                               .group = key.second,
                               .member = any.member,
                               .asked = any.times,
                               .state = *state});
    const bool forget = !state && now - known.led > kCountsKeptFor;
    changed_ = changed_ || (forget && !known.alone_on.empty());
    return forget;
  });
  update_bookmarks();
}

/// Nullopt if the consumer was deleted on purpose, or its leader is not a member of the target.
std::optional<QueueState> NatsConsumers::state_without_leader(const Known& known, const Listed* listed,
                                                              const wire::NatsStream* stream,
                                                              const NatsMembers& members, SteadyTime now) {
  if (listed != nullptr && !listed->leader_named)
    return now - known.led > kConsumerElection ? QueueState::down : QueueState::unmeasured;
  if (members.unlisted.contains(known.member))
    return members.offline.contains(known.alone_on) ? QueueState::down : QueueState::unmeasured;
  // A work-queue stream keeps its messages, and is reported itself.
  const bool position_lost =
      listed == nullptr && stream != nullptr && !stream->work_queue && known.expires_with_backlog;
  if (position_lost && now - known.led < kGoneReportedFor) return QueueState::gone;
  return std::nullopt;
}

void NatsConsumers::describe(const Listed& listed, Known& known, Backlog& backlog) const {
  const auto& consumer = *listed.consumer;
  const auto& stream = *listed.stream;
  backlog.waiting = consumer.pending;
  backlog.unacknowledged = consumer.unacknowledged;
  // A worker that is busy has no pull waiting.
  const auto patience =
      std::max(options_.detail.window, consumer.unacknowledged > 0 ? consumer.ack_wait : Nanoseconds{});
  const auto now = listed.leader->state.jetstream.now;
  const bool active = now && consumer.active && *now - *consumer.active < patience;
  backlog.consumers = std::max<std::uint64_t>(consumer.pulls, consumer.pushes || active ? 1 : 0);
  backlog.consumer_is_waiting = consumer.pulls > 0;
  backlog.evicts = stream.max_messages > 0 || stream.max_bytes > 0 || stream.max_age > Nanoseconds{} ||
                   stream.limits_subjects;
  backlog.retrying = std::min(consumer.redelivered, consumer.unacknowledged);
  const bool any = consumer.pending > 0 || consumer.unacknowledged > 0;
  if (any) backlog.floor = consumer.floor;
  if (!options_.worked.wants(backlog.topic) || !options_.worked.wants(consumer.name))
    backlog.use = QueueUse::parking;
  if (consumer.paused) {
    backlog.use = QueueUse::delaying;
    backlog.consumers.reset();
  }
  known.expires_with_backlog = consumer.expires && any && backlog.use == QueueUse::work;
  count(listed, known.counts, backlog);
}

void NatsConsumers::count(const Listed& listed, Counts& counts, Backlog& backlog) {
  const auto& consumer = *listed.consumer;
  const auto& stream = *listed.stream;
  const auto now = backlog.asked.received;
  const auto removed = excess_over(stream.first, 1);
  const auto passed = std::max(consumer.reached, removed);
  if (counts.created != consumer.created || consumer.deliveries < counts.all)
    counts = {.created = consumer.created,
              .all = consumer.deliveries,
              .reached = consumer.reached,
              .passed = passed};

  // Deliveries that did not advance the stream sequence were redeliveries. With a filter, this is a lower
  // bound.
  const auto delivered = consumer.deliveries - std::exchange(counts.all, consumer.deliveries);
  counts.repeated += excess_over(delivered, excess_over(consumer.reached, counts.reached));
  counts.reached = std::max(counts.reached, consumer.reached);
  backlog.lineage = consumer.created;
  backlog.redelivered = counts.repeated;
  backlog.done = excess_over(counts.all, counts.repeated + consumer.unacknowledged);

  // Sequences that the consumer passed without a delivery were lost, if a limit and not a purge removed them.
  // A filter or a limit per subject skips sequences by design.
  if (is_at_size_limit(stream) || (counts.first_expires && *counts.first_expires <= now))
    counts.lost += std::min(excess_over(removed, counts.passed),
                            excess_over(excess_over(passed, counts.passed), delivered));
  counts.passed = std::max(counts.passed, passed);
  counts.first_expires.reset();
  if (stream.max_age > Nanoseconds{})
    counts.first_expires = now + stream.max_age - stream.oldest.value_or(Nanoseconds{});
  if (backlog.evicts && !consumer.filtered && !stream.limits_subjects) backlog.lost = counts.lost;
}

}  // namespace qw::probes
