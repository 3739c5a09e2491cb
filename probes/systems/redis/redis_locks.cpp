#include "probes/systems/redis/redis_locks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "probes/systems/redis/redis_database.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

/// Fails if any reply is an error.
Task<Result<RedisExchange>> query_master(RedisLocks::Master master, std::uint64_t number,
                                         RedisPipeline pipeline, SteadyTime deadline) {
  if (!master.connection)
    co_return fail(ErrorKind::unreachable, "the key has no reachable master, or more than one");
  const RedisDatabase database(*master.connection, number);
  auto exchange = co_await database.exchange(pipeline, deadline);
  if (!exchange) co_return exchange;
  for (const auto& answer : exchange->answers) {
    const auto code = wire::error_code(answer.value);
    if (code == "NOPERM")
      co_return fail(ErrorKind::rejected,
                     fmt::format("the user lacks {} on this key", fmt::join(pipeline.rights(), " ")), code);
    if (answer.value.is(wire::RespValue::Kind::error))
      co_return fail(ErrorKind::protocol, wire::describe_redis_error(answer.value), code);
  }
  co_return exchange;
}

}  // namespace

Task<Result<Grant>> RedisLocks::read(std::string name, SteadyTime deadline) {
  const auto master = master_of_(name);
  RedisPipeline kind;
  kind.add({"TYPE", name});
  const auto type = co_await query_master(master, database_, std::move(kind), deadline);
  if (!type) co_return std::unexpected(type.error());
  Grant grant{.scope = {}, .member = master.name, .asked = type->asked(0)};
  if (type->value(0).text == "none") co_return grant;
  RedisPipeline pipeline;
  pipeline.add({type->value(0).text == "hash" ? "HKEYS" : "GET", name});
  pipeline.add({"PTTL", name});
  const auto replies = co_await query_master(master, database_, std::move(pipeline), deadline);
  if (!replies) co_return std::unexpected(replies.error());
  grant.asked = replies->asked(1);
  const auto& holder = replies->value(0).items.empty() ? replies->value(0) : replies->value(0).items.back();
  if (!holder.is_text()) co_return grant;
  grant.holder = grant.tenure = holder.text.empty() ? "unnamed" : short_hash(holder.text);
  grant.value = lock_value(holder.text);
  if (const auto left = replies->value(1).integer; left >= 0)
    grant.left = wire::bounded_time<std::chrono::milliseconds>(static_cast<std::uint64_t>(left));
  co_return grant;
}

Task<Result<void>> RedisLocks::take_and_release(std::string name, SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"SET", name, "quorumwatch", "NX", "PX", "10000"});
  pipeline.add({"DEL", name});
  const auto replies = co_await query_master(master_of_(name), 0, std::move(pipeline), deadline);
  if (!replies) co_return std::unexpected(replies.error());
  if (replies->value(1).integer != 1)
    co_return fail(ErrorKind::protocol, "the lock disappeared before it was released");
  co_return Result<void>();
}

}  // namespace qw::probes
