#include "probes/systems/redis/redis_refused_writes.hpp"

#include <utility>
#include <vector>

#include "probes/systems/redis/wire/redis_storage.hpp"

namespace qw::probes {

Task<CheckResult> RedisRefusedWrites::query(const ConnectionOf* connection_of, std::string member,
                                            SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"INFO", "errorstats"});
  const auto exchange = co_await (*connection_of)(member).exchange(pipeline, deadline);
  auto& replica = replicas_[member];
  if (!exchange || exchange->answers.empty() || !exchange->answers.front().value.is_text()) {
    replica = {};
    co_return CheckResult::skipped("the error statistics are unavailable");
  }
  const auto count = wire::read_redis_storage(exchange->answers.front().value.text).read_only_errors;
  replica.rises = count > replica.count.value_or(count) ? replica.rises + 1 : 0;
  replica.count = count;
  co_return CheckResult::succeeded();
}

Task<void> RedisRefusedWrites::add_facts(std::span<const RedisResponse> responses,
                                         const ConnectionOf* connection_of, Facts& into,
                                         SteadyTime deadline) {
  auto before = std::exchange(replicas_, {});
  std::vector<ReadCheck::Member> members;
  for (const auto& response : responses) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    // The replicas of a Redis Cluster redirect their clients.
    if (node == nullptr || !node->follows() || node->info_refused || node->info.clustered) continue;
    replicas_[node->member] = before[node->member];
    members.push_back({.name = node->member});
  }
  co_await schedule_.run(std::move(members), std::bind_front(&RedisRefusedWrites::query, this, connection_of),
                         into, deadline);

  // Clients are refused a few times in every failover.
  constexpr unsigned kLastingRises = 2;
  for (const auto& [member, replica] : replicas_) {
    if (replica.count.value_or(0) == 0) continue;
    into.readings.push_back(
        {.family = &kRefusedWrites,
         .labels = {{"member", member}},
         .value = static_cast<double>(replica.count.value_or(0)),
         .detail = replica.rises >= kLastingRises
                       ? "clients keep writing to this replica, which refuses with READONLY"
                       : ""});
  }
}

}  // namespace qw::probes
