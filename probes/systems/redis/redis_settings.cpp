#include "probes/systems/redis/redis_settings.hpp"

#include "daemon/core/base/text.hpp"

namespace qw::probes {

Task<void> RedisSettings::refresh(RedisConnection& connection, const RedisPipeline& pipeline, SteadyTime now,
                                  SteadyTime deadline) {
  auto exchange = co_await connection.exchange(pipeline, deadline);
  replies_ = exchange ? std::move(exchange->answers) : std::vector<RedisAnswer>();
  // Managed services remove CONFIG, so that it is an unknown command.
  const auto code = replies_.empty() ? "" : wire::error_code(replies_.front().value);
  schedule_.observe(now, code == "NOPERM" || code == "ERR");
}

Task<void> RedisSettings::query(RedisConnection& connection, const Question& question, RedisNodeState& into,
                                SteadyTime deadline) {
  const bool may_restart_empty = into.leads() && !into.info.has_aof && !into.info.replicas.empty();
  if (!into.info.good_replicas && !may_restart_empty) co_return;
  RedisPipeline pipeline;
  pipeline.add({"CONFIG", "GET", "min-replicas-to-write"});
  pipeline.add({"CONFIG", "GET", "save"});
  const auto now = into.informed.received;
  if (schedule_.is_due(question, now)) co_await refresh(connection, pipeline, now, deadline);

  for (const auto& reply : replies_) {
    const auto& pair = reply.value.items;
    if (pair.size() != 2) continue;
    if (pair[0].text == "min-replicas-to-write") into.min_replicas = parse_uint64(pair[1].text);
    if (pair[0].text == "save") into.saves = !pair[1].text.empty();
  }
}

Task<void> RedisSettings::query(RedisConnection& connection, const Question& question,
                                RedisSentinelState& into, SteadyTime deadline) {
  if (!into.master) co_return;
  RedisPipeline pipeline;
  pipeline.add({"SENTINEL", "REPLICAS", into.master->name});
  const auto now = into.informed.received;
  if (schedule_.is_due(question, now)) co_await refresh(connection, pipeline, now, deadline);
  if (replies_.empty()) co_return;
  if (auto replicas = wire::read_sentinel_masters(replies_.front().value))
    into.replicas = std::move(*replicas);
}

}  // namespace qw::probes
