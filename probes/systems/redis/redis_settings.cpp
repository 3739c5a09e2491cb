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

  into.settings_pending = replies_.empty();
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
  into.settings_pending = replies_.empty();
  if (replies_.empty()) co_return;
  if (auto replicas = wire::read_sentinel_masters(replies_.front().value))
    into.replicas = std::move(*replicas);
}

Task<void> RedisSettings::check_commands(RedisConnection& connection, const Question& question,
                                         RedisNodeState& into, SteadyTime deadline) {
  if (!into.follows()) co_return;
  if (question.fresh_since && checked_run_id_ != into.info.run_id) {
    // Without arguments, the server rejects each command before it checks permissions or runs anything.
    static constexpr std::array<std::string_view, 3> kCommands{"CLIENT", "CONFIG", "SLAVEOF"};
    RedisPipeline pipeline;
    for (const auto command : kCommands) pipeline.add({command});
    const auto exchange = co_await connection.exchange(pipeline, deadline);
    disabled_command_.clear();
    for (std::size_t i = 0; exchange && i < kCommands.size(); ++i) {
      if (wire::is_unknown_command(exchange->value(i))) disabled_command_ = kCommands.at(i);
    }
    if (exchange) checked_run_id_ = into.info.run_id;
  }
  into.commands_pending = checked_run_id_ != into.info.run_id;
  if (!into.commands_pending) into.disabled_command = disabled_command_;
}

}  // namespace qw::probes
