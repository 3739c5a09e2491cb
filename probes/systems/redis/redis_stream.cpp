#include "probes/systems/redis/redis_stream.hpp"

#include <fmt/format.h>
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/systems/redis/redis_entries.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMaxGroups = 200;
// XRANGE sends whole entries, only to be counted.
constexpr std::uint64_t kMaxCounted = 10'000;
constexpr std::size_t kMaxCountedBytes = 4U << 20U;
constexpr std::uint64_t kAlwaysCounted = 100;

bool is_before_all(wire::EntryId id, const wire::StreamInfo& stream) {
  return !stream.first || id < *stream.first;
}

}  // namespace

Task<void> RedisStream::query(std::string member, RedisConnection& master, Facts& into, SteadyTime deadline) {
  into.traits.consumers = options_.detail;
  const auto outcome =
      co_await query_groups(std::move(member), RedisDatabase(master, key_.database), into, deadline);
  if (!outcome)
    into.warnings.push_back(
        gap(GapPart::queues, gap_reason(outcome.error()),
            fmt::format("the stream {} is not fully monitored: {}", key_.name(), outcome.error().message())));
}

Task<Result<void>> RedisStream::query_groups(std::string member, RedisDatabase master, Facts& into,
                                             SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"XINFO", "GROUPS", key_.key});
  pipeline.add({"XINFO", "STREAM", key_.key});
  pipeline.add({"TIME"});
  const auto replies = co_await master.exchange(pipeline, deadline);
  if (!replies) co_return std::unexpected(replies.error());
  auto groups = wire::read_stream_groups(replies->value(0));
  const auto stream = wire::read_stream_info(replies->value(1));
  if (!groups || !stream) co_return std::unexpected(groups ? stream.error() : groups.error());
  note_end(stream->last);
  Result<void> outcome;
  if (groups->size() > kMaxGroups) {
    groups->resize(kMaxGroups);
    outcome = fail(ErrorKind::too_large, "the stream has more than 200 consumer groups");
  }
  std::map<std::string, Seen> all;
  for (const auto& group : *groups) {
    Seen now{*stream,
             group,
             {.topic = key_.name(),
              .group = shown_name(group.name, 256),
              .member = member,
              .asked = replies->asked(2),
              .unacknowledged = group.pending,
              .lineage = member,
              .added = stream->added}};
    auto& backlog = now.backlog;
    if (group.read >= group.pending) backlog.done = *group.read - group.pending;
    // Workers may delete their names when they leave.
    const auto known = before_.find(group.name);
    const bool worked = known != before_.end() && known->second.backlog.use == QueueUse::work;
    if (!worked && group.consumers == 0 && group.read.value_or(0) == 0) backlog.use = QueueUse::unread;
    if (!options_.worked.wants(key_.name()) || !options_.worked.wants(group.name)) {
      backlog.use = QueueUse::parking;
      backlog.basis = UseBasis::listed;
    }
    const auto counted = co_await count_waiting(now, master, deadline);
    const auto pending = co_await query_pending(now, master, deadline);
    if (!counted || !pending) outcome = counted ? pending : counted;
    backlog.oldest = now.oldest ? wire::age_at(now.oldest->first, replies->value(2)) : Nanoseconds{};
    backlog.evicts = is_before_all(group.delivered, *stream);
    count_lost(now);
    into.backlogs.push_back(backlog);
    all.emplace(group.name, std::move(now));
  }
  before_ = std::move(all);
  co_return outcome;
}

Task<Result<void>> RedisStream::count_waiting(Seen& now, RedisDatabase master, SteadyTime deadline) {
  auto& backlog = now.backlog;
  if (now.group.delivered >= now.stream.last) co_return Result<void>();
  if (is_before_all(now.group.delivered, now.stream)) {
    backlog.waiting = now.stream.length;
    now.oldest = now.stream.first;
    co_return Result<void>();
  }
  const auto expected = expect_waiting(now);
  RedisEntries entries(master, key_.key, now.group.delivered, now.stream.last);
  const auto most = expected > kAlwaysCounted ? 1 : kMaxCounted;
  Result<void> outcome;
  for (std::size_t bytes = 0; !entries.at_end() && backlog.waiting < most && bytes < kMaxCountedBytes;) {
    const auto page = co_await entries.next(deadline);
    if (!page) {
      outcome = std::unexpected(page.error());
      break;
    }
    if (!now.oldest && !page->entries.empty()) now.oldest = page->entries.front().id;
    backlog.waiting += page->entries.size();
    bytes += page->bytes;
  }
  if (entries.at_end()) co_return outcome;
  backlog.counted = expected.has_value();
  backlog.waiting =
      std::min(now.stream.length, expected.value_or(std::max<std::uint64_t>(backlog.waiting, 1)));
  backlog.oldest_exact = now.oldest.has_value();
  if (!now.oldest) now.oldest = *ends_.upper_bound(now.group.delivered);
  co_return outcome;
}

/// The previous poll's backlog, adjusted for the entries that were added and read since.
std::optional<std::uint64_t> RedisStream::expect_waiting(const Seen& now) const {
  const auto found = before_.find(now.group.name);
  if (found == before_.end()) return std::nullopt;
  const auto& before = found->second;
  if (!before.backlog.counted || before.backlog.member != now.backlog.member || !before.stream.added ||
      now.stream.added < before.stream.added ||
      (now.stream.deleted != before.stream.deleted && now.stream.deleted > now.group.delivered))
    return std::nullopt;
  const auto had = before.backlog.waiting + (*now.stream.added - *before.stream.added);
  if (now.group.delivered == before.group.delivered) return had;
  if (!before.group.read || now.group.read <= before.group.read || *now.group.read - *before.group.read > had)
    return std::nullopt;
  return had - (*now.group.read - *before.group.read);
}

/// A lower bound. Redis 8 and Valkey add trimmed entries to `entries-read` when the group reads past them, so
/// only those trimmed since the group's last read are visible there.
void RedisStream::count_lost(Seen& now) const {
  const auto& stream = now.stream;
  const auto& group = now.group;
  if (!stream.added) return;
  const auto found = before_.find(group.name);
  const Seen* const before = found == before_.end() ? nullptr : &found->second;
  auto unread = expect_waiting(now);
  if (before == nullptr && group.read && group.read <= stream.added && stream.deleted == wire::EntryId())
    unread = *stream.added - *group.read;
  // The group may have read on since the trimming overtook it.
  const bool was_reached = before != nullptr && stream.deleted == before->stream.deleted &&
                           is_before_all(before->group.delivered, stream);
  now.overtaken = group.delivered < stream.last && unread > stream.length &&
                  (was_reached || is_before_all(group.delivered, stream));
  now.backlog.lost = (before == nullptr ? 0 : before->backlog.lost.value_or(0)) +
                     (now.overtaken ? *unread - stream.length : 0);
  if (now.overtaken || (before != nullptr && before->overtaken)) now.backlog.done.reset();
}

Task<Result<void>> RedisStream::query_pending(Seen& now, RedisDatabase master, SteadyTime deadline) const {
  RedisPipeline pipeline;
  pipeline.add({"XINFO", "CONSUMERS", key_.key, now.group.name});
  pipeline.add({"XPENDING", key_.key, now.group.name, "-", "+", "100"});
  // The IDs of trimmed entries stay pending, although the entries can no longer be processed.
  pipeline.add({"XPENDING", key_.key, now.group.name,
                wire::print_entry_id(now.stream.first.value_or(now.stream.last)), "+", "1"});
  const auto replies = co_await master.exchange(pipeline, deadline);
  if (!replies) co_return std::unexpected(replies.error());
  auto& backlog = now.backlog;
  if (const auto consumers = wire::count_stream_consumers(replies->value(0), options_.detail.window)) {
    backlog.consumers = consumers->active;
    backlog.consumer_is_waiting = backlog.waiting == 0 && consumers->free > 0;
  }
  // Before Redis 7.2 a read that finds nothing leaves no trace.
  if (backlog.consumers == 0U && backlog.waiting + now.group.pending == 0) backlog.consumers.reset();
  auto pending = wire::read_pending_entries(replies->value(1));
  if (!pending) {
    backlog.oldest_exact = backlog.oldest_exact && now.group.pending == 0;
    co_return std::unexpected(pending.error());
  }
  const auto listed = pending->size();
  const auto rejected = std::erase_if(*pending, [](const auto& entry) { return entry.is_rejected; });
  // Rejected entries wait for a person, so they are dead letters and not lag.
  if (rejected > 0) backlog.undeliverable = rejected;
  backlog.unacknowledged = now.group.pending - std::min(now.group.pending, rejected);
  const auto kept = wire::read_pending_entries(replies->value(2));
  if (now.stream.first && kept && !kept->empty()) {
    const auto oldest = std::ranges::lower_bound(*pending, kept->front().id, {}, &wire::PendingEntry::id);
    if (!kept->front().is_rejected) {
      now.oldest = kept->front().id;
    } else if (oldest != pending->end()) {
      now.oldest = oldest->id;
    } else if (listed < now.group.pending) {
      backlog.oldest_exact = false;
    }
  }
  if (backlog.waiting > 0 || backlog.unacknowledged > 0U)
    backlog.floor =
        stable_hash(wire::print_entry_id(pending->empty() ? now.group.delivered : pending->front().id));
  if (pending->empty()) co_return Result<void>();
  const auto& hardest = *std::ranges::max_element(*pending, {}, &wire::PendingEntry::deliveries);
  backlog.deliveries = hardest.deliveries;
  backlog.message = wire::print_entry_id(hardest.id);
  const auto& longest = *std::ranges::max_element(*pending, {}, &wire::PendingEntry::held);
  backlog.held = longest.held;
  backlog.holder = longest.holder;
  co_return Result<void>();
}

void RedisStream::note_end(wire::EntryId last) {
  constexpr std::size_t kMaxEnds = 256;
  if (ends_.size() == kMaxEnds) {
    bool kept = false;
    std::erase_if(ends_, [&kept](const wire::EntryId&) { return std::exchange(kept, !kept); });
  }
  ends_.insert(last);
}

}  // namespace qw::probes
