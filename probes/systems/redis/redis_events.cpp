#include "probes/systems/redis/redis_events.hpp"

#include "probes/systems/redis/redis_entries.hpp"

namespace qw::probes {

RedisEvents::RedisEvents(const ProbeContext& context, const EventOptions& options)
    : clock_(context.clock),
      check_(context, options, [](EventPlace place) { return "entry " + wire::print_entry_id(place); }) {}

Task<void> RedisEvents::read(RedisConnection* master, Facts& into, SteadyTime deadline) {
  co_await check_.begin();
  Result<bool> outcome = fail(ErrorKind::unreachable, "the key has no reachable master, or more than one");
  if (master != nullptr) outcome = co_await read_on(*master, deadline);
  co_await check_.end(std::move(outcome), into);
}

Task<Result<bool>> RedisEvents::read_on(RedisConnection& master, SteadyTime deadline) {
  const auto enough = deadline - (deadline - clock_.steady()) / 4;
  RedisPipeline pipeline;
  pipeline.add({"XINFO", "STREAM", key()});
  const auto told = co_await master.exchange(pipeline, deadline);
  if (!told) co_return std::unexpected(told.error());
  // A stream is made by its first entry.
  if (told->value(0).text.contains("no such key")) check_.places().emplace("after", "0-0");
  const auto stream = wire::read_stream_info(told->value(0));
  if (!stream) co_return std::unexpected(stream.error());

  auto& place = check_.places()["after"];
  auto after = std::min(stream->last, wire::parse_entry_id(place).value_or(stream->last));
  if (after < stream->last && check_.is_left_behind()) {
    check_.skip("all entries up to " + wire::print_entry_id(stream->last) +
                " were skipped because the check was a full window behind");
    after = stream->last;
  }
  const bool trimmed = after != wire::EntryId() && (!stream->first || after < *stream->first);
  if (after < stream->last && check_.may_read() && (trimmed || stream->deleted > after))
    check_.skip("entries are trimmed or deleted before the check reads them");
  place = wire::print_entry_id(after);

  RedisEntries entries(master, key(), after, stream->last);
  while (!entries.at_end() && check_.may_read() && clock_.steady() < enough) {
    auto page = co_await entries.next(deadline);
    if (!page) co_return std::unexpected(page.error());
    co_await check_.enter(
        page->bytes, [all = std::move(page->entries)](EventLedger& ledger,
                                                      const wire::EventPointers& pointers, SteadyTime now) {
          for (const auto& entry : all) ledger.add(wire::read_event(entry.fields, pointers), entry.id, now);
        });
    place = wire::print_entry_id(entries.place());
  }
  co_return entries.at_end();
}

}  // namespace qw::probes
