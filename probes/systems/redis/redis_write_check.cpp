#include "probes/systems/redis/redis_write_check.hpp"

#include <fmt/format.h>

#include "daemon/core/base/text.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"

namespace qw::probes {
namespace {

CheckResult redis_write_failure(const wire::RespValue& reply) {
  const auto code = wire::error_code(reply);
  auto text = wire::describe_redis_error(reply);
  if (code == "NOPERM" || code == "NOAUTH")
    return CheckResult::impossible(GapReason::permission,
                                   "grant the user +set on ~quorumwatch:write-check:*");
  if (code == "OOM" || code == "MISCONF") return CheckResult::refused(std::move(text));
  // The master has just been demoted.
  if (code == "READONLY" || code == "UNBLOCKED") return CheckResult::skipped(std::move(text));
  if (code == "ERR") return CheckResult::impossible(GapReason::unsupported, std::move(text));
  return CheckResult::unavailable(std::move(text));
}

}  // namespace

Task<CheckResult> check_redis_write(std::shared_ptr<RedisConnection> connection,
                                    std::shared_ptr<RedisWrites> node, SteadyTime deadline) {
  constexpr int kMaxKeysTried = 64;
  for (int tried = 0; tried < kMaxKeysTried; ++tried) {
    RedisPipeline pipeline;
    const bool changes = node->has_aof;
    if (changes) {
      pipeline.add({"SET", fmt::format("quorumwatch:write-check:{}", node->key_number), "1", "EX", "3600"});
    } else {
      pipeline.add({"SET", fmt::format("quorumwatch:write-check:absent:{}", node->key_number), "1", "XX"});
    }
    const auto exchange = co_await connection->exchange(pipeline, deadline);
    if (!exchange) co_return CheckResult::from(exchange.error());

    const auto& reply = exchange->value(0);
    const auto code = wire::error_code(reply);
    if (code.empty()) {
      if (changes) ++node->changes;
      co_return CheckResult::succeeded();
    }
    if (code != "MOVED" && code != "ASK") co_return redis_write_failure(reply);
    ++node->key_number;
  }
  co_return CheckResult::skipped("no key has been found yet that is in one of the master's slots");
}

}  // namespace qw::probes
