#include "probes/systems/redis/redis_service.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"
#include "probes/signals/service/agreed_leader.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

void add_redis_processes(std::span<const RedisResponse> responses, Facts& into) {
  std::set<std::string_view> members;  // without the aliases of a server
  for (const auto& claim : into.claims) members.insert(claim.member);
  const auto add = [&](const auto& server, const std::string& run_id, std::optional<std::uint64_t> uptime) {
    if (!run_id.empty() && members.contains(server.member))
      into.processes.push_back({.member = server.member,
                                .asked = server.informed,
                                .run = run_id,
                                .uptime = uptime.transform(&wire::bounded_time<std::chrono::seconds>)});
  };
  for (const auto& response : responses) {
    if (const auto* node = std::get_if<RedisNodeState>(&response))
      add(*node, node->info.run_id, node->info.uptime_seconds);
    if (const auto* sentinel = std::get_if<RedisSentinelState>(&response))
      add(*sentinel, sentinel->run_id, sentinel->uptime_seconds);
  }
}

void add_redis_refusals(const RedisNodeState& master, Facts& into) {
  if (master.info.good_replicas != 0U) return;
  auto& result =
      into.service.emplace_back(reported_refusal(master.member, master.informed, Operation::write, true,
                                                 "no replica is in sync, and min-replicas-to-write is set"));
  // Replicas need some time to follow a new master.
  result.outcome = ServiceOutcome::unavailable;
}

std::vector<std::string> unlinked_replicas_of(const std::string& master, const Facts& facts) {
  std::vector<std::string> out;
  for (const auto& replica : facts.positions) {
    if (replica.link == Link::down && replica.source == master) out.push_back(replica.member);
  }
  return out;
}

}  // namespace

/// A replica needs one full synchronization. The master's counter does not say which replica began another.
void RedisService::add_resync_hints(const std::string& member, Master& master, Facts& into) {
  constexpr std::uint64_t kAttemptsOfLoop = 3;
  const auto replicas = unlinked_replicas_of(member, into);
  if (replicas.empty()) master.first_full_syncs = master.last_full_syncs = std::nullopt;
  if (!master.first_full_syncs ||
      master.last_full_syncs < *master.first_full_syncs + (kAttemptsOfLoop * replicas.size()))
    return;
  for (const auto& replica : replicas) {
    into.warnings.push_back(
        hint("its primary has begun a full synchronization again and again while the link was down: check "
             "the primary's log, client-output-buffer-limit and repl-timeout",
             replica));
  }
}

/// The replication ID and offset also start again when the data survives a restart. So the position is the
/// number of keys up to a cap, and it falls only when a master that is meant to keep data has started empty.
void RedisService::add_history(const RedisNodeState& node, const wire::RedisStorage& storage,
                               bool has_restarted, Master& master, Facts& into) {
  constexpr std::uint64_t kKeysOfData = 32;
  constexpr std::uint64_t kRecentStartSeconds = 600;
  if (storage.is_cache || !storage.loaded_keys) return;
  // Keys that expire would be gone anyway.
  const auto keys = storage.keys - std::min(storage.keys, storage.expiring_keys);
  const bool has_started_empty = storage.loaded_keys == 0U && node.info.replid2.empty() &&
                                 node.info.uptime_seconds.value_or(kRecentStartSeconds) < kRecentStartSeconds;
  // Clients may already have written again. Keys from an AOF do not count as loaded.
  const bool is_new_data = storage.has_aof ? storage.keys == 0 : has_restarted || keys < kKeysOfData;
  const bool keeps_data =
      storage.has_aof || storage.has_saved || storage.loaded_keys > 0U || !node.info.replicas.empty();
  const auto claim = std::ranges::find(into.claims, node.member, &LeadershipClaim::member);
  DataHistory history{.member = node.member, .scope = claim->scope, .position = 0};
  if (has_started_empty && is_new_data && !master.has_held_data) {
    into.histories.push_back(std::move(history));
  } else if (keeps_data && keys >= kKeysOfData) {
    history.position = kKeysOfData;
    into.histories.push_back(std::move(history));
  } else if (keeps_data && (master.has_held_data || storage.keys > 0) && keys == 0) {
    // The keys were consumed or will expire, so the master may start empty from now on.
    history.resettable = true;
    into.histories.push_back(std::move(history));
  }
  master.has_held_data = master.has_held_data || keys >= kKeysOfData;
}

Task<CheckResult> RedisService::query_storage(const Poll* poll, std::string member, SteadyTime deadline) {
  RedisPipeline pipeline;
  // Before Redis 7, INFO takes one section.
  for (const std::string_view section : {"clients", "memory", "persistence", "errorstats", "keyspace"})
    pipeline.add({"INFO", section});
  if (!unlinked_replicas_of(member, *poll->facts).empty()) pipeline.add({"INFO", "stats"});
  const auto exchange = co_await poll->connection_of(member).exchange(pipeline, deadline);
  if (!exchange) co_return CheckResult::skipped(exchange.error().message());
  std::string info;
  for (const auto& answer : exchange->answers) {
    if (answer.value.is_text()) info += answer.value.text + "\n";
  }

  const auto storage = wire::read_redis_storage(info);
  const auto& node = *poll->masters.at(member);
  auto& master = masters_[member];
  const bool has_restarted = !master.run_id.empty() && master.run_id != node.info.run_id;
  if (master.run_id != node.info.run_id) master = {.run_id = node.info.run_id};
  master.pauses.observe_summary(wire::read_redis_blocked_clients(info));
  add_history(node, storage, has_restarted, master, *poll->facts);
  master.last_full_syncs = storage.full_syncs;
  if (!master.first_full_syncs) master.first_full_syncs = storage.full_syncs;

  const auto clients = storage.clients + node.info.replicas.size();
  add_headroom(*poll->facts, member, "connections", clients, storage.max_clients);
  const auto errors_before = std::exchange(master.memory_errors, storage.memory_errors);
  const auto replica_errors_before = std::exchange(master.replica_errors, storage.replica_errors);
  master.counts_refusals = false;
  if (storage.aof_fails) co_return CheckResult::refused("MISCONF: the append-only file cannot be written");
  const bool is_full = storage.exceeds_maxmemory && !storage.evicts;
  master.counts_refusals = !is_full;
  if (is_full || storage.memory_errors > errors_before.value_or(storage.memory_errors))
    co_return CheckResult::refused("OOM: maxmemory is reached, and no key can be evicted");
  // INFO does not show how many replicas are required. add_redis_refusals() covers a master without any.
  if (node.info.good_replicas > 0U &&
      storage.replica_errors > replica_errors_before.value_or(storage.replica_errors))
    co_return CheckResult::refused("NOREPLICAS: fewer replicas than min-replicas-to-write are in sync");
  co_return CheckResult::succeeded();
}

/// The clients help a person to choose between two masters. Most of the round is left for confirming the
/// split.
Task<void> RedisService::count_clients(const Poll* poll, const RedisNodeState* node, SteadyTime deadline) {
  const auto now = clock_->steady();
  const auto allowed = (deadline - now) / 4;
  // A timeout would cost the connection.
  if (allowed < 4 * (node->informed.received - node->informed.sent)) co_return;
  RedisPipeline pipeline;
  pipeline.add({"INFO", "clients"});
  const auto exchange = co_await poll->connection_of(node->member).exchange(pipeline, now + allowed);
  if (!exchange || exchange->answers.empty() || !exchange->answers.front().value.is_text()) co_return;
  const auto storage = wire::read_redis_storage(exchange->answers.front().value.text);
  add_headroom(*poll->facts, node->member, "connections", storage.clients + node->info.replicas.size(),
               storage.max_clients);
}

Task<void> RedisService::add_facts(std::span<const RedisResponse> responses, ConnectionOf connection_of,
                                   Facts& into, SteadyTime deadline) {
  add_redis_processes(responses, into);
  into.service.push_back(not_verified(Operation::read, "the monitoring user can read no key"));

  std::set<std::string> agreed;
  for (const auto& claim : into.claims) {
    if (claim.claim == Claim::leader && signals::agreed_leader(into, claim.scope))
      agreed.insert(claim.member);
  }

  const bool is_split = agreed.empty() && std::ranges::count_if(into.claims, [](const auto& claim) {
                                            return claim.claim == Claim::leader && claim.scope.empty();
                                          }) == 2;

  Poll poll{.masters = {}, .connection_of = std::move(connection_of), .facts = &into};
  std::vector<ReadCheck::Member> with_info;
  for (const auto& response : responses) {
    const auto* node = std::get_if<RedisNodeState>(&response);
    if (node == nullptr) continue;
    const bool is_master = agreed.contains(node->member);
    // After a failover, the former master's error is still the evidence of its full disk.
    if (!node->disk_error.empty())
      into.service.push_back(
          reported_refusal(node->member, node->informed, Operation::write, is_master, node->disk_error));
    // Without a TIMEOUT, FAILOVER pauses writes for as long as no replica catches up.
    if (node->leads() && node->info.failing_over) {
      into.pending_work.push_back({.member = node->member,
                                   .asked = node->informed,
                                   .essential = true,
                                   .what = "writes are paused by an unfinished FAILOVER command",
                                   .waiting = 1});
    }
    if (is_split && node->leads() && !node->info_refused) co_await count_clients(&poll, node, deadline);
    if (!is_master) continue;
    add_redis_refusals(*node, into);
    poll.masters[node->member] = node;
    if (!node->info_refused) with_info.push_back({node->member, true});
  }

  constexpr std::size_t kMaxMasters = 4096;
  if (masters_.size() > kMaxMasters) masters_.clear();
  const auto earlier = into.service.size();
  co_await storage_.run(std::move(with_info), std::bind_front(&RedisService::query_storage, this, &poll),
                        into, deadline);
  for (auto& refusal : std::span(into.service).subspan(earlier)) {
    if (masters_[refusal.member].counts_refusals) refusal.ended_by = RedisPausedWrites::kWork;
  }
  std::size_t observed = 0;
  for (const auto& [member, node] : poll.masters) {
    const auto known = masters_.find(member);
    if (known == masters_.end() || node->info_refused) continue;
    add_resync_hints(member, known->second, into);
    auto& pauses = known->second.pauses;
    co_await pauses.add_facts(*node, poll.connection_of(member), into, deadline);
    if (pauses.is_observable()) ++observed;
  }
  into.traits.observes_writes = observed > 0 && observed == poll.masters.size();
  co_await refused_writes_.add_facts(responses, &poll.connection_of, into, deadline);
}

}  // namespace qw::probes
