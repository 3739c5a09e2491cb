#include "probes/systems/redis/redis_events.hpp"

namespace qw::probes {
namespace {

EventOptions with_topic(EventOptions options, std::string topic) {
  options.topic = std::move(topic);
  return options;
}

/// Whether entries after `place` may have been trimmed or deleted.
bool lacks_entries_after(wire::EntryId place, const wire::StreamInfo& stream) {
  const bool trimmed = place != wire::EntryId() && (!stream.first || place < *stream.first);
  return trimmed || stream.deleted > place;
}

}  // namespace

RedisEvents::RedisEvents(const ProbeContext& context, const EventOptions& options)
    : clock_(context.clock),
      key_{.key = options.topic, .database = options.database},
      check_(context, with_topic(options, key_.name()),
             [](EventPlace place) { return "entry " + wire::print_entry_id(place); }) {}

Task<void> RedisEvents::read(RedisConnection* master, Facts& into, SteadyTime deadline) {
  co_await check_.begin();
  Result<bool> outcome = fail(ErrorKind::unreachable, "the key has no reachable master, or more than one");
  if (master != nullptr) outcome = co_await read_on(RedisDatabase(*master, key_.database), deadline);
  co_await check_.end(std::move(outcome), into);
}

Task<Result<wire::StreamInfo>> RedisEvents::query_info(RedisDatabase master, SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"XINFO", "STREAM", key_.key});
  const auto replies = co_await master.exchange(pipeline, deadline);
  if (!replies) co_return std::unexpected(replies.error());
  auto info = wire::read_stream_info(replies->value(0));
  // The key does not exist yet. Its first entry creates the stream, and must be read.
  if (!info && info.error().kind() == ErrorKind::config) check_.places().emplace("after", "0-0");
  co_return info;
}

Task<Result<bool>> RedisEvents::read_on(RedisDatabase master, SteadyTime deadline) {
  const auto stream = co_await query_info(master, deadline);
  if (!stream) co_return std::unexpected(stream.error());

  auto& place = check_.places()["after"];
  if (wire::parse_entry_id(place) > stream->last) entered_ = std::make_shared<wire::EntryId>();  // recreated
  auto after = std::min(stream->last, wire::parse_entry_id(place).value_or(stream->last));
  if (after < stream->last && check_.is_left_behind()) {
    check_.skip("all entries up to " + wire::print_entry_id(stream->last) +
                " were skipped because the check was a full window behind");
    after = stream->last;
  }
  place = wire::print_entry_id(after);
  if (after == stream->last || !check_.may_read()) co_return after == stream->last;

  const auto outcome = co_await read_entries(RedisEntries(master, key_.key, after, stream->last), deadline);
  // Workers may delete entries before or during the read. Skipping afterwards discards the gaps that this
  // left.
  auto later = stream;
  if (outcome) later = co_await query_info(master, deadline);
  if (lacks_entries_after(after, later.value_or(*stream)))
    check_.skip("entries are trimmed or deleted before the check reads them");
  co_return outcome;
}

Task<Result<bool>> RedisEvents::read_entries(RedisEntries entries, SteadyTime deadline) {
  const auto enough = deadline - (deadline - clock_.steady()) / 4;
  while (!entries.at_end() && check_.may_read() && clock_.steady() < enough) {
    auto page = co_await entries.next(deadline);
    if (!page) co_return std::unexpected(page.error());
    co_await check_.enter(page->bytes,
                          [all = std::move(page->entries), entered = entered_](
                              EventLedger& ledger, const wire::EventPointers& pointers, SteadyTime now) {
                            for (const auto& entry : all) {
                              if (entry.id <= *entered) continue;
                              ledger.add(wire::read_event(entry.fields, pointers), entry.id, now);
                              *entered = entry.id;
                            }
                          });
    check_.places()["after"] = wire::print_entry_id(entries.place());
  }
  co_return entries.at_end();
}

}  // namespace qw::probes
