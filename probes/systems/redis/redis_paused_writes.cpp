#include "probes/systems/redis/redis_paused_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

namespace qw::probes {
namespace {

bool may_hold_writes(const wire::RedisBlockedClients& clients) {
  return clients.without_timeout > 0 && clients.is_paused.value_or(clients.awaited_keys.value_or(0) == 0);
}

}  // namespace

void RedisPausedWrites::observe_summary(const wire::RedisBlockedClients& clients) {
  is_suspected_ = may_hold_writes(clients);
  is_observable_ = clients.is_paused.has_value() || clients.all == 0;
}

std::uint64_t RedisPausedWrites::count_held(const wire::RedisBlockedClients& clients) {
  if (!may_hold_writes(clients)) return 0;
  if (clients.is_paused.has_value() || clients.awaited_keys.has_value()) return clients.without_timeout;

  // Each worker has made a blocking call. After CONFIG RESETSTAT, any client may be one.
  const auto calls = clients.blocking_calls + clients.module_calls;
  const auto most =
      calls < workers_.calls ? clients.without_timeout : workers_.count + calls - workers_.calls;
  workers_ = {.count = std::min(clients.without_timeout, most), .calls = calls};
  return clients.without_timeout - workers_.count;
}

Task<void> RedisPausedWrites::add_facts(const RedisNodeState& master, RedisConnection& connection,
                                        Facts& into, SteadyTime deadline) {
  // A snapshot lowers the number of changes, also during a pause.
  const auto before = std::exchange(changes_, master.info.changes);
  if (before && changes_ > before) ++rounds_with_writes_;
  if (!changes_) co_return;

  PendingWork work{.member = master.member,
                   .asked = master.informed,
                   .essential = true,
                   .what = std::string(kWork),
                   .may_be_routine = true,
                   .needs_progress = true};
  if (is_suspected_) co_await read_held(connection, work, deadline);
  work.progress = fmt::format("{} {}", rounds_with_writes_, module_calls_);
  into.pending_work.push_back(std::move(work));
}

Task<void> RedisPausedWrites::read_held(RedisConnection& connection, PendingWork& work, SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"INFO", "clients"});
  pipeline.add({"INFO", "commandstats"});
  const auto exchange = co_await connection.exchange(pipeline, deadline);
  if (!exchange || !exchange->value(0).is_text() || !exchange->value(1).is_text()) co_return;

  const auto clients =
      wire::read_redis_blocked_clients(exchange->value(0).text + "\n" + exchange->value(1).text);
  work.asked = exchange->asked(0);
  work.waiting = count_held(clients);
  is_suspected_ = work.waiting > 0;
  if (!is_suspected_) co_return;
  is_observable_ = true;
  if (!clients.is_paused) module_calls_ = clients.module_calls;
}

}  // namespace qw::probes
