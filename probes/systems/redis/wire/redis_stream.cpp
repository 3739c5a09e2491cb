#include "probes/systems/redis/wire/redis_stream.hpp"

#include <fmt/format.h>
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::wire {
namespace {

/// The value after this name; nil where there is none.
const RespValue& named_in(const RespValue& pairs, std::string_view name) {
  static const RespValue kNil;
  for (std::size_t i = 1; i < pairs.items.size(); i += 2) {
    if (pairs.items[i - 1].text == name) return pairs.items[i];
  }
  return kNil;
}

std::optional<std::uint64_t> as_count(const RespValue& value) {
  if (!value.is(RespValue::Kind::integer) || value.integer < 0) return std::nullopt;
  return value.integer;
}

std::optional<EntryId> leading_id(const RespValue& entry) {
  return entry.items.empty() ? std::nullopt : parse_entry_id(entry.items.front().text);
}

std::unexpected<Error> no_reply_to(std::string_view command, const RespValue& reply) {
  auto kind = ErrorKind::protocol;
  if (error_code(reply) == "NOPERM") kind = ErrorKind::rejected;
  if (reply.is(RespValue::Kind::error) && reply.text.contains("no such key")) kind = ErrorKind::config;
  return fail(
      kind,
      fmt::format("{}: {}", command,
                  reply.is(RespValue::Kind::error) ? describe_redis_error(reply) : "unexpected reply format"),
      error_code(reply));
}

}  // namespace

std::optional<EntryId> parse_entry_id(std::string_view text) {
  const auto dash = text.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const auto time = parse_uint64(text.substr(0, dash)), number = parse_uint64(text.substr(dash + 1));
  if (!time || !number) return std::nullopt;
  return EntryId(*time, *number);
}

std::string print_entry_id(EntryId id) {
  return fmt::format("{}-{}", id.first, id.second);
}

std::string entry_id_after(EntryId id) {
  if (++id.second == 0) ++id.first;
  return print_entry_id(id);
}

std::optional<Nanoseconds> age_at(std::uint64_t milliseconds, const RespValue& time) {
  constexpr std::uint64_t kYear2017 = 1'483'228'800'000, kDay = 86'400'000;
  if (time.items.size() != 2) return std::nullopt;
  const auto now = parse_uint64(time.items[0].text).value_or(0) * 1000 +
                   parse_uint64(time.items[1].text).value_or(0) / 1000;
  if (milliseconds < kYear2017 || milliseconds > now + kDay) return std::nullopt;
  return bounded_time<std::chrono::milliseconds>(now - std::min(now, milliseconds));
}

Result<StreamInfo> read_stream_info(const RespValue& reply) {
  const auto length = as_count(named_in(reply, "length"));
  const auto last = parse_entry_id(named_in(reply, "last-generated-id").text);
  if (!length || !last) return no_reply_to("XINFO STREAM", reply);
  return StreamInfo{*length, leading_id(named_in(reply, "first-entry")), *last,
                    as_count(named_in(reply, "entries-added")),
                    parse_entry_id(named_in(reply, "max-deleted-entry-id").text)};
}

Result<std::vector<StreamGroup>> read_stream_groups(const RespValue& reply) {
  if (!reply.is(RespValue::Kind::array)) return no_reply_to("XINFO GROUPS", reply);
  std::vector<StreamGroup> out;
  for (const auto& group : reply.items) {
    const auto consumers = as_count(named_in(group, "consumers")),
               pending = as_count(named_in(group, "pending"));
    const auto delivered = parse_entry_id(named_in(group, "last-delivered-id").text);
    if (!consumers || !pending || !delivered) return no_reply_to("XINFO GROUPS", reply);
    out.push_back({named_in(group, "name").text, *consumers, *pending, *delivered,
                   as_count(named_in(group, "entries-read"))});
  }
  return out;
}

std::optional<StreamConsumers> count_stream_consumers(const RespValue& reply, Nanoseconds within) {
  if (!reply.is(RespValue::Kind::array)) return std::nullopt;
  StreamConsumers out;
  for (const auto& consumer : reply.items) {
    if (bounded_time<std::chrono::milliseconds>(as_count(named_in(consumer, "idle")).value_or(0)) >= within)
      continue;
    ++out.active;
    if (as_count(named_in(consumer, "pending")) == 0U) ++out.free;
  }
  return out;
}

Result<std::vector<PendingEntry>> read_pending_entries(const RespValue& reply) {
  if (!reply.is(RespValue::Kind::array)) return no_reply_to("XPENDING", reply);
  std::vector<PendingEntry> out;
  for (const auto& entry : reply.items) {
    const auto id = leading_id(entry);
    if (!id || entry.items.size() < 4) return no_reply_to("XPENDING", reply);
    // XNACK leaves an entry without a holder, and with the idle time -1.
    const auto deliveries = as_count(entry.items[3]).value_or(0);
    const bool is_rejected = deliveries == static_cast<std::uint64_t>(INT64_MAX);
    out.push_back({*id, shown_name(entry.items[1].text, 200),
                   bounded_time<std::chrono::milliseconds>(as_count(entry.items[2]).value_or(0)),
                   is_rejected ? 0 : deliveries, is_rejected});
  }
  return out;
}

Result<StreamPage> read_stream_page(RespValue reply) {
  constexpr std::size_t kAroundEntry = 30, kAroundText = 7;
  if (!reply.is(RespValue::Kind::array)) return no_reply_to("XRANGE", reply);
  StreamPage out;
  for (auto& entry : reply.items) {
    const auto id = leading_id(entry);
    if (!id || entry.items.size() != 2) return no_reply_to("XRANGE", reply);
    out.bytes += kAroundEntry;
    for (const auto& text : entry.items[1].items) out.bytes += kAroundText + text.text.size();
    out.entries.push_back({*id, std::move(entry.items[1].items)});
  }
  return out;
}

}  // namespace qw::wire
