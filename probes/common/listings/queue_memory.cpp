#include "probes/common/listings/queue_memory.hpp"

#include <fmt/format.h>

#include <iterator>
#include <tuple>

#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMaxRememberedQueues = 40'000;
/// Beyond this number, changes are stored only once a minute.
constexpr std::size_t kQueuesStoredAtOnce = 1000;
/// A consumer that stays this long is no operator, even if it never empties the queue.
constexpr std::uint32_t kConsumerStaysSeconds = 300;
constexpr std::uint32_t kStuckAfterSeconds = 30, kMinuteSeconds = 60, kForgetAfterSeconds = 7 * 86'400;

std::uint64_t queue_key(std::string_view topic, std::string_view group) {
  return stable_hash(topic) + (31 * stable_hash(group));
}

std::uint32_t whole_unix_seconds(WallTime time) {
  return static_cast<std::uint32_t>(
      std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count());
}

/// An operator who replays dead letters is not their consumer, and leaves as soon as the queue is empty.
bool shows_consumer(const Backlog& backlog) {
  if (backlog.use != QueueUse::work) return backlog.consumers > 0U && backlog.waiting == 0;
  return backlog.consumers > 0U || backlog.done > 0U;
}

}  // namespace

// One bookmark holds all queues as KEY:FLAGS:UNMOVED_SINCE:DONE, because a map entry for each of 20,000
// would take megabytes.
Task<void> QueueMemory::load(WallTime now) {
  const bool just_loaded = co_await bookmarks_.load();
  if (!just_loaded) co_return;
  for (const auto entry : split(bookmarks_.values()["queues"], ',')) {
    const auto parts = split(entry, ':');
    const auto key = parts.size() >= 4 ? parse_hex_uint64(parts[0]) : std::nullopt;
    if (!key || queues_.size() >= kMaxRememberedQueues) continue;
    const auto since = static_cast<std::uint32_t>(parse_uint64(parts[2]).value_or(0));
    queues_[*key] = {.done = parse_uint64(parts[3]).value_or(0),
                     .seen = whole_unix_seconds(now),
                     .unmoved_since = since,
                     .consumed = parts[1].contains('c'),
                     .grown = parts[1].contains('g'),
                     .stuck = since != 0};
  }
  if (queues_.empty()) bookmarks_.values().erase("queues");
}

void QueueMemory::pack() {
  std::string text;
  for (const auto& [key, queue] : queues_) {
    if (!queue.consumed && !queue.grown && !queue.stuck) continue;
    fmt::format_to(std::back_inserter(text), "{:x}:{}{}:{}:{},", key, queue.consumed ? "c" : "",
                   queue.grown ? "g" : "", queue.stuck ? queue.unmoved_since : 0,
                   queue.stuck ? queue.done : 0);
  }
  bookmarks_.values().clear();
  if (!text.empty()) bookmarks_.values().emplace("queues", std::move(text));
}

bool QueueMemory::had_consumer(std::string_view topic, std::string_view group) const {
  const auto found = queues_.find(queue_key(topic, group));
  return found != queues_.end() && found->second.consumed;
}

Task<void> QueueMemory::annotate(Facts& facts, WallTime now) {
  co_await load(now);
  update(facts, now);
  save(facts);
}

void QueueMemory::update(Facts& facts, WallTime now) {
  const auto at = whole_unix_seconds(now);
  for (auto& backlog : facts.backlogs) {
    const auto key = queue_key(backlog.topic, backlog.group);
    // Consumers need time to reconnect, so an outage of the queue is not their stall.
    if (const auto known = queues_.find(key); backlog.state == QueueState::down && known != queues_.end())
      known->second.unmoved_since = 0;
    // Each client has a reply queue with a new name.
    if (backlog.state != QueueState::up || backlog.use == QueueUse::reply) continue;
    if (queues_.size() < kMaxRememberedQueues || queues_.contains(key)) update(queues_[key], backlog, at);
  }
  if (!facts.backlogs.empty()) forget_unseen(at);
  if (changed_ && (queues_.size() <= kQueuesStoredAtOnce || at - packed_at_ >= kMinuteSeconds)) {
    pack();
    packed_at_ = at;
    changed_ = false;
  }
}

void QueueMemory::update(Queue& queue, Backlog& backlog, std::uint32_t now) {
  const auto stored = [&queue] { return std::tuple(queue.consumed, queue.grown, queue.stuck); };
  const auto before = stored();
  if (backlog.consumers.value_or(0) == 0 || queue.consumer_since > now) {
    queue.consumer_since = 0;
  } else if (queue.consumer_since == 0) {
    queue.consumer_since = now;
  }
  queue.consumed = queue.consumed || shows_consumer(backlog) ||
                   (queue.consumer_since != 0 && now - queue.consumer_since >= kConsumerStaysSeconds);
  queue.grown = !queue.consumed && (queue.grown || (queue.measured && backlog.waiting > queue.waiting));
  const bool moved = backlog.done != queue.done || (queue.measured && backlog.waiting < queue.waiting);
  constexpr auto kMaxUnmovedSeconds = 300 * 86'400;
  const bool has_clock_jumped = queue.unmoved_since > now || now - queue.unmoved_since > kMaxUnmovedSeconds;
  if (backlog.waiting == 0 || !backlog.done) {
    queue.unmoved_since = 0;
  } else if (moved || queue.unmoved_since == 0 || has_clock_jumped) {
    queue.unmoved_since = now;
  }
  const auto unmoved = queue.unmoved_since == 0 ? 0 : now - queue.unmoved_since;
  queue.stuck = unmoved >= kStuckAfterSeconds;
  queue.waiting = backlog.waiting;
  queue.done = backlog.done.value_or(0);
  queue.seen = now;
  queue.measured = true;
  changed_ = changed_ || stored() != before;

  backlog.had_consumer = queue.consumed;
  backlog.has_grown = queue.grown;
  backlog.unmoved = std::chrono::seconds(unmoved);
}

void QueueMemory::forget_unseen(std::uint32_t now) {
  const auto patience = queues_.size() < kMaxRememberedQueues ? kForgetAfterSeconds : kMinuteSeconds;
  const auto erased =
      std::erase_if(queues_, [&](const auto& entry) { return entry.second.seen + patience < now; });
  changed_ = changed_ || erased > 0;
}

}  // namespace qw::probes
