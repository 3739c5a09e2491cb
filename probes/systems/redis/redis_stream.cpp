#include "probes/systems/redis/redis_stream.hpp"

#include <fmt/format.h>
#include "daemon/base/shown_name.hpp"
#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"
#include "probes/systems/redis/redis_entries.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMostGroups = 200;
// XRANGE sends whole entries, only to be counted.
constexpr std::uint64_t kMostCounted = 10'000;
constexpr std::size_t kMostCountedBytes = 4U << 20U;
constexpr std::uint64_t kAlwaysCounted = 100;

/// Nothing where ids are a producer's own numbers: they lie before there were streams, or days ahead.
std::optional<Nanoseconds> age_of_entry(wire::EntryId id, const wire::RespValue& time) {
  constexpr std::uint64_t kYear2017 = 1'483'228'800'000, kDay = 86'400'000;
  if (time.items.size() != 2) return std::nullopt;
  const auto now = parse_uint64(time.items[0].text).value_or(0) * 1000 +
                   parse_uint64(time.items[1].text).value_or(0) / 1000;
  if (id.first < kYear2017 || id.first > now + kDay) return std::nullopt;
  return wire::bounded_time<std::chrono::milliseconds>(now - std::min(now, id.first));
}

bool is_before_all(wire::EntryId id, const wire::StreamInfo& stream) {
  return !stream.first || id < *stream.first;
}

}  // namespace

Task<void> RedisStream::ask(std::string member, RedisConnection& master, Facts& into, SteadyTime deadline) {
  into.traits.consumers = options_.detail;
  const auto asked = co_await ask_groups(std::move(member), master, into, deadline);
  if (!asked)
    into.warnings.push_back(
        gap(GapPart::queues, gap_reason(asked.error()),
            fmt::format("the stream {} is not fully monitored: {}", key_, asked.error().message())));
}

Task<Result<void>> RedisStream::ask_groups(std::string member, RedisConnection& master, Facts& into,
                                           SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"XINFO", "GROUPS", key_});
  pipeline.add({"XINFO", "STREAM", key_});
  pipeline.add({"TIME"});
  const auto told = co_await master.exchange(pipeline, deadline);
  if (!told) co_return std::unexpected(told.error());
  auto groups = wire::read_stream_groups(told->value(0));
  const auto stream = wire::read_stream_info(told->value(1));
  if (!groups || !stream) co_return std::unexpected(groups ? stream.error() : groups.error());
  note_end(stream->last);
  Result<void> outcome;
  if (groups->size() > kMostGroups) {
    groups->resize(kMostGroups);
    outcome = fail(ErrorKind::too_large, "the stream has more than 200 consumer groups");
  }
  std::map<std::string, Seen> all;
  for (const auto& group : *groups) {
    Seen now{*stream,
             group,
             {.topic = key_,
              .group = shown_name(group.name, 256),
              .member = member,
              .asked = told->asked(2),
              .unacknowledged = group.pending,
              .lineage = member,
              .added = stream->added}};
    auto& backlog = now.backlog;
    if (group.read >= group.pending) backlog.done = *group.read - group.pending;
    // Workers may delete their names when they leave.
    const auto known = before_.find(group.name);
    const bool worked = known != before_.end() && known->second.backlog.use == QueueUse::work;
    if (!worked && group.consumers == 0 && group.read.value_or(0) == 0) backlog.use = QueueUse::unread;
    if (!options_.worked.wants(key_) || !options_.worked.wants(group.name)) backlog.use = QueueUse::parking;
    const auto counted = co_await count_waiting(now, master, deadline);
    const auto pending = co_await ask_pending(now, master, deadline);
    if (!counted || !pending) outcome = counted ? pending : counted;
    backlog.oldest = now.oldest ? age_of_entry(*now.oldest, told->value(2)) : Nanoseconds{};
    count_lost(now);
    into.backlogs.push_back(backlog);
    all.emplace(group.name, std::move(now));
  }
  before_ = std::move(all);
  co_return outcome;
}

Task<Result<void>> RedisStream::count_waiting(Seen& now, RedisConnection& master, SteadyTime deadline) {
  auto& backlog = now.backlog;
  if (now.group.delivered >= now.stream.last) co_return Result<void>();
  if (is_before_all(now.group.delivered, now.stream)) {
    backlog.waiting = now.stream.length;
    now.oldest = now.stream.first;
    co_return Result<void>();
  }
  const auto expected = expect_waiting(now);
  RedisEntries entries(master, key_, now.group.delivered, now.stream.last);
  const auto most = expected > kAlwaysCounted ? 1 : kMostCounted;
  Result<void> outcome;
  for (std::size_t bytes = 0; !entries.at_end() && backlog.waiting < most && bytes < kMostCountedBytes;) {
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
  backlog.waiting = expected.value_or(std::max<std::uint64_t>(backlog.waiting, 1));
  backlog.oldest_exact = now.oldest.has_value();
  if (!now.oldest) now.oldest = *ends_.upper_bound(now.group.delivered);
  co_return outcome;
}

/// What waited at the look before, with what has come and was read since.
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

void RedisStream::count_lost(Seen& now) const {
  const auto& [stream, group, backlog, oldest] = now;
  if (!stream.added) return;
  const auto before = before_.find(group.name);
  auto unread = expect_waiting(now);
  if (before == before_.end() && group.read && group.read <= stream.added &&
      stream.deleted == wire::EntryId())
    unread = *stream.added - *group.read;
  const bool overtaken =
      group.delivered < stream.last && is_before_all(group.delivered, stream) && unread > stream.length;
  now.backlog.lost = (before == before_.end() ? 0 : before->second.backlog.lost.value_or(0)) +
                     (overtaken ? *unread - stream.length : 0);
}

Task<Result<void>> RedisStream::ask_pending(Seen& now, RedisConnection& master, SteadyTime deadline) const {
  RedisPipeline pipeline;
  pipeline.add({"XINFO", "CONSUMERS", key_, now.group.name});
  pipeline.add({"XPENDING", key_, now.group.name, "-", "+", "100"});
  const auto told = co_await master.exchange(pipeline, deadline);
  if (!told) co_return std::unexpected(told.error());
  auto& backlog = now.backlog;
  backlog.consumers = wire::count_stream_consumers(told->value(0), options_.detail.window);
  // Before Redis 7.2 a read that finds nothing leaves no trace.
  if (backlog.consumers == 0U && backlog.waiting + now.group.pending == 0) backlog.consumers.reset();
  const auto pending = wire::read_pending_entries(told->value(1));
  if (!pending) {
    backlog.oldest_exact = backlog.oldest_exact && now.group.pending == 0;
    co_return std::unexpected(pending.error());
  }
  if (pending->empty()) co_return Result<void>();
  now.oldest = pending->front().id;
  const auto& hardest = *std::ranges::max_element(*pending, {}, &wire::PendingEntry::deliveries);
  backlog.deliveries = hardest.deliveries;
  backlog.message = wire::print_entry_id(hardest.id);
  const auto& longest = *std::ranges::max_element(*pending, {}, &wire::PendingEntry::held);
  backlog.held = longest.held;
  backlog.holder = longest.holder;
  co_return Result<void>();
}

void RedisStream::note_end(wire::EntryId last) {
  constexpr std::size_t kMostEnds = 256;
  if (ends_.size() == kMostEnds) {
    bool kept = false;
    std::erase_if(ends_, [&kept](const wire::EntryId&) { return std::exchange(kept, !kept); });
  }
  ends_.insert(last);
}

}  // namespace qw::probes
