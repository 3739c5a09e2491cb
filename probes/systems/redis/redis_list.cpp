#include "probes/systems/redis/redis_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/systems/redis/wire/redis_list.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"
#include "probes/systems/redis/wire/redis_stream.hpp"

namespace qw::probes {
namespace {

enum ListReply : std::uint8_t { kListLength, kListLeft, kListRight, kListTime };

Result<void> check_list_replies(const RedisExchange& replies) {
  for (const auto reply : {kListLength, kListLeft, kListRight}) {
    const auto& value = replies.value(reply);
    const auto code = wire::error_code(value);
    if (code == "NOPERM")
      return fail(ErrorKind::rejected, "the user lacks +llen +lindex on this key: grant both, and %R~KEY",
                  code);
    if (code == "WRONGTYPE") return fail(ErrorKind::protocol, "the key is not a list", code);
    if (value.is(wire::RespValue::Kind::error))
      return fail(ErrorKind::protocol, wire::describe_redis_error(value), code);
  }
  const auto& length = replies.value(kListLength);
  if (!length.is(wire::RespValue::Kind::integer) || length.integer < 0)
    return fail(ErrorKind::protocol, "LLEN: unexpected reply format");
  return {};
}

}  // namespace

RedisList::RedisList(const ProbeContext& context, RedisKey key, QueueOptions options)
    : key_(std::move(key)), options_(std::move(options)), bookmarks_(context, "list " + key_.name()) {}

Task<void> RedisList::query(std::string member, RedisConnection& master, Facts& into, SteadyTime deadline) {
  into.traits.consumers = options_.detail;
  const bool just_loaded = co_await bookmarks_.load();
  if (just_loaded) restore();
  RedisPipeline pipeline;
  pipeline.add({"LLEN", key_.key});
  pipeline.add({"LINDEX", key_.key, "0"});
  pipeline.add({"LINDEX", key_.key, "-1"});
  pipeline.add({"TIME"});
  const RedisDatabase database(master, key_.database);
  const auto replies = co_await database.exchange(pipeline, deadline);
  auto backlog = replies ? read(*replies) : std::unexpected(replies.error());
  if (!backlog) {
    into.warnings.push_back(
        gap(GapPart::queues, gap_reason(backlog.error()),
            fmt::format("the list {} is not monitored: {}", key_.name(), backlog.error().message())));
    co_return;
  }
  has_existed_ = has_existed_ || backlog->waiting > 0;
  // Redis deletes an empty list, so the key may be misspelt. Fast workers also keep a list from appearing.
  if (!has_existed_) {
    into.warnings.push_back(hint(fmt::format(
        "the backlog of the list {} is unknown, because its key has not existed at any probe: check the "
        "name and the database, unless workers take every job at once",
        key_.name())));
    co_return;
  }
  backlog->member = std::move(member);
  if (!options_.worked.wants(backlog->topic)) {
    backlog->use = QueueUse::parking;
    backlog->basis = UseBasis::listed;
  }
  store(backlog->unmoved);
  into.backlogs.push_back(std::move(*backlog));
  bookmarks_.save(into);
}

Result<Backlog> RedisList::read(const RedisExchange& replies) {
  if (const auto checked = check_list_replies(replies); !checked) return std::unexpected(checked.error());
  Backlog backlog{.topic = key_.name(),
                  .asked = replies.asked(kListRight),
                  .waiting = static_cast<std::uint64_t>(replies.value(kListLength).integer),
                  .oldest = Nanoseconds{}};
  const auto before = std::exchange(last_, {.length = backlog.waiting, .at = replies.sent_wall});
  if (last_.length == 0) return backlog;

  const auto since = [this](WallTime time) { return std::max(Nanoseconds{}, last_.at - time); };
  bool both_changed = true;
  std::optional<Nanoseconds> by_timestamp;
  for (std::size_t i = 0; i < last_.ends.size(); ++i) {
    const auto element = wire::read_list_element(replies.value(kListLeft + i).text);
    last_.ends.at(i) = element.hash;
    const bool changed = before.length == 0 || before.ends.at(i) != element.hash;
    if (changed) ends_since_.at(i) = last_.at;
    both_changed = both_changed && changed;
    // The oldest element is at least as old as either end.
    backlog.oldest = std::max(*backlog.oldest, since(ends_since_.at(i)));
    if (element.enqueued_ms)
      by_timestamp = std::max(by_timestamp, wire::age_at(*element.enqueued_ms, replies.value(kListTime)));
  }
  backlog.oldest_exact = by_timestamp.has_value();
  backlog.oldest = std::max(backlog.oldest, by_timestamp);
  if (both_changed || last_.length < before.length) moved_ = last_;
  backlog.floor = std::rotl(moved_.ends[0], 1) + moved_.ends[1] + moved_.length;
  backlog.unmoved = since(moved_.at);
  return backlog;
}

void RedisList::restore() {
  const auto& stored = bookmarks_.values();
  has_existed_ = has_existed_ || !stored.empty();
  const auto number = [&stored](const std::string& key) {
    return stored.contains(key) ? parse_uint64(stored.at(key)).value_or(0) : 0;
  };
  constexpr std::uint64_t kYear2200 = 7'258'118'400;
  if (number("since") == 0 || number("since") > kYear2200) return;
  last_ = moved_ = {.length = number("length"),
                    .ends = {number("left"), number("right")},
                    .at = WallTime(std::chrono::seconds(number("since")))};
  ends_since_.fill(moved_.at);
}

/// The elements are stored only for a list that has stopped, so that a busy one causes no writes.
void RedisList::store(Nanoseconds unmoved) {
  constexpr Nanoseconds kStoreAfter = std::chrono::seconds(30);
  auto& stored = bookmarks_.values();
  stored = {{"existed", "1"}};
  if (unmoved < std::min(kStoreAfter, options_.detail.window)) return;
  const auto since = std::chrono::ceil<std::chrono::seconds>(moved_.at.time_since_epoch());
  stored = {{"length", std::to_string(moved_.length)},
            {"left", std::to_string(moved_.ends[0])},
            {"right", std::to_string(moved_.ends[1])},
            {"since", std::to_string(since.count())}};
}

}  // namespace qw::probes
