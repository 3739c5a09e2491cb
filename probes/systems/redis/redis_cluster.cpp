#include "probes/systems/redis/redis_cluster.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kSlotsUnserved{metric::kSlotsUnserved,
                                  MetricType::gauge,
                                  "Redis Cluster hash slots whose master is missing or unreachable, "
                                  "according to at least half of the responding nodes.",
                                  "",
                                  {.when = journal::FaultWhen::not_zero,
                                   .kind = journal::Kind::election,
                                   .severity = journal::Severity::critical,
                                   .alert = "QuorumwatchSlotsUnserved",
                                   .what = "slots_unserved",
                                   .text = "hash slots are unavailable because no live master serves them"}};
const MetricFamily kRedisFailedNodes{"quorumwatch_redis_failed_nodes", MetricType::gauge,
                                     "Number of Redis Cluster nodes that CLUSTER NODES flags as failed.", ""};
const MetricFamily kRedisShardReplicas{"quorumwatch_redis_shard_replicas", MetricType::gauge,
                                       "Number of the shard's replicas that are not flagged as failed. "
                                       "Absent while the shard's master is flagged as failed.",
                                       "scope"};

namespace {

// Each node lists all nodes, so the total size grows with the square of the cluster's size. A list is fetched
// after a change, and otherwise at this interval.
constexpr Nanoseconds kListAgain = std::chrono::seconds(30);
// While nothing changes, only this many nodes are queried at that interval, and the others rarely.
constexpr unsigned kMaxListsAgain = 16;
constexpr Nanoseconds kListAgainAtLatest = std::chrono::minutes(10);
// Each refusal is a line in the ACL LOG.
constexpr Nanoseconds kTryRefusedAgain = std::chrono::minutes(1);

Task<Result<std::string>> query_cluster_command(std::string_view what, RedisConnection& connection,
                                                SteadyTime deadline) {
  RedisPipeline pipeline;
  pipeline.add({"CLUSTER", what});
  const auto exchange = co_await connection.exchange(pipeline, deadline);
  if (!exchange) co_return std::unexpected(exchange.error());
  const auto& reply = exchange->value(0);
  if (reply.is_text()) co_return reply.text;
  if (wire::error_code(reply) == "NOPERM")
    co_return fail(ErrorKind::rejected, "the user lacks +cluster|info +cluster|nodes", "NOPERM");
  co_return fail(ErrorKind::protocol, sanitize(reply.text), wire::error_code(reply));
}

}  // namespace

Task<void> RedisCluster::query(RedisConnection& connection, RedisNodeState& state, SteadyTime deadline) {
  if (const auto known = reports_.find(state.member); known != reports_.end()) known->second.current = false;
  if (!state.info.clustered || state.loading) co_return;
  if (!whole_ && state.informed.sent < next_try_) co_return;
  const auto outcome = co_await query_node(connection, state, deadline);
  if (outcome) reports_.at(state.member).current = true;
  if (outcome) describe_voter(reports_.at(state.member), state);
  if (!outcome && outcome.error().kind() == ErrorKind::rejected) {
    refusal_ = outcome.error();
    next_try_ = state.informed.received + kTryRefusedAgain;
  }
  // A role and an epoch from different moments would suggest an election that never happened.
  if (whole_ && (!outcome || reports_.at(state.member).self.replica == state.leads())) state.role.reset();
}

void RedisCluster::describe_voter(const Report& report, RedisNodeState& into) const {
  into.cluster_primaries = report.info.masters;
  const auto listed = directory_.find(report.self.id);
  if (listed == directory_.end()) return;
  into.no_failover = report.self.no_failover || listed->second.no_failover;
  into.in_cluster_contact =
      report.info.serves && report.info.slots_ok >= informant_.info.slots_ok && !listed->second.failed;
}

Task<Result<void>> RedisCluster::query_node(RedisConnection& connection, const RedisNodeState& state,
                                            SteadyTime deadline) {
  const auto summary = co_await query_cluster_command("INFO", connection, deadline);
  if (!summary) co_return std::unexpected(summary.error());
  const auto info = wire::parse_cluster_info(*summary);
  if (!info) co_return std::unexpected(info.error());
  const auto now = state.informed.received;
  const auto history = state.info.run_id + state.info.replid;
  if (const auto known = reports_.find(state.member); known != reports_.end()) {
    const auto& report = known->second;
    const bool same =
        report.info == *info && report.history == history && report.self.replica != state.leads();
    if (same && now - report.listed < kListAgain && report.listed >= fresh_since_) co_return Result<void>();
    if (now - listing_since_ >= kListAgain || listing_since_ < fresh_since_) {
      listing_since_ = now;
      lists_again_ = 0;
    }
    if (same && ++lists_again_ > kMaxListsAgain && now - report.listed < kListAgainAtLatest)
      co_return Result<void>();
  }
  const auto list = co_await query_cluster_command("NODES", connection, deadline);
  if (!list) co_return std::unexpected(list.error());
  auto nodes = wire::parse_cluster_nodes(*list);
  if (!nodes) co_return std::unexpected(nodes.error());
  Report report{.self = *std::ranges::find_if(*nodes, &wire::RedisClusterNode::myself),
                .info = *info,
                .history = history,
                .listed = now};
  observe_list(state.member, std::move(report), std::move(*nodes));
  co_return Result<void>();
}

/// A node that is cut off, or new, knows less than the others: its list counts only when there is no better.
void RedisCluster::observe_list(const std::string& member, Report report,
                                std::vector<wire::RedisClusterNode> nodes) {
  const auto rank = [](const Report& candidate) {
    return std::tuple(candidate.info.current_epoch, candidate.info.slots_ok);
  };
  auto& known = reports_[member];
  if (given_.contains(member) && known.self.id != report.self.id) {
    const auto before = std::ranges::find(nodes, known.self.id, &wire::RedisClusterNode::id);
    if (before != nodes.end() && !before->failed && !before->host.empty()) entrances_.insert(member);
  }
  if (rank(report) >= rank(informant_) || report.listed - informant_.listed > 2 * kListAgain) {
    informant_ = report;
    directory_.clear();
    for (auto& node : nodes) directory_.emplace(node.id, node);
  }
  known = std::move(report);
}

void RedisCluster::recall(std::set<net::HostPort> nodes) {
  if (has_listing() || shards_ == Shards::given) return;
  found_ = std::move(nodes);
  // Nodes are discovered only for a whole cluster.
  stays_whole_ = !found_.empty();
}

void RedisCluster::learn(std::span<const RedisResponse> responses, SteadyTime now) {
  if (now >= next_try_) refusal_.reset();
  if (directory_.empty()) return;
  std::set<std::string> unreachable;
  for (const auto& response : responses) {
    if (const auto* const none = std::get_if<Unanswered>(&response)) unreachable.insert(none->member);
  }
  // A node's own report overrides what others report about it. The last report of an unreachable master keeps
  // it in its shard while its successor has the slots.
  auto nodes = directory_;
  for (const auto& [member, report] : reports_) {
    const auto node = nodes.find(report.self.id);
    if (node == nodes.end() || (unreachable.contains(member) && node->second.epoch > report.self.epoch))
      continue;
    auto own = report.self;
    std::tie(own.host, own.ip, own.port) = std::tie(node->second.host, node->second.ip, node->second.port);
    node->second = std::move(own);
  }
  slots_.learn(nodes, now);
  find_members(nodes);
  count_replicas(nodes);
  stays_whole_ = stays_whole_ || shards_ == Shards::all || (shards_ == Shards::automatic && !is_one_shard());
  // Without slots there are no shards, so the members are not one shard and none of them is a leader.
  whole_ = stays_whole_ || !slots_.any_assigned();
  if (!whole_ || shards_ == Shards::given) found_.clear();
  std::erase_if(reports_, [this](const auto& report) {
    return !ids_.contains(report.first) && !given_.contains(report.first);
  });
}

void RedisCluster::find_members(const RedisSlots::Nodes& nodes) {
  ids_.clear();
  found_.clear();
  announced_ips_.clear();
  std::set<std::string> named;
  for (const auto& [member, report] : reports_) {
    if (!given_.contains(member) || is_entrance(member)) continue;
    ids_[member] = report.self.id;
    named.insert(report.self.id);
  }
  for (const auto& [id, node] : nodes) {
    // A failed node without slots stays in the list until CLUSTER FORGET is run.
    if (named.contains(id) || node.host.empty() || (node.failed && slots_.shard_of(id).empty())) continue;
    const net::HostPort address{node.host, node.port};
    if (given_.contains(address.print())) {
      entrances_.erase(address.print());  // it is the address of a node after all
    } else {
      found_.insert(address);
      if (node.ip != node.host && !node.ip.empty()) announced_ips_.emplace(address.print(), node.ip);
    }
    ids_.emplace(address.print(), id);
  }
}

void RedisCluster::count_replicas(const RedisSlots::Nodes& nodes) {
  // A node never flags itself as failed, so the flag comes from the directory.
  const auto is_live = [this](const auto& id) { return !directory_.at(id).failed; };
  replicas_.clear();
  for (const auto& [id, node] : nodes) {
    if (!node.replica && is_live(id) && !slots_.is_deposed(id)) replicas_.emplace(slots_.shard_of(id), 0);
  }
  replicas_.erase("");
  for (const auto& [id, node] : nodes) {
    const auto shard = replicas_.find(slots_.shard_of(id));
    if (node.replica && is_live(id) && shard != replicas_.end()) ++shard->second;
  }
}

/// A single member is only an entry point to the cluster, unless it is the only node of its shard.
bool RedisCluster::is_one_shard() const {
  std::set<std::string> shards;
  for (const auto& member : given_) shards.insert(shard_of(member));
  shards.erase("");
  if (shards.size() != 1) return shards.empty();
  return given_.size() > 1 || std::ranges::none_of(found_, [&](const auto& node) {
           return shards.contains(shard_of(node.print()));
         });
}

std::string RedisCluster::shard_of(const std::string& member) const {
  const auto id = ids_.find(member);
  return id == ids_.end() ? "" : slots_.shard_of(id->second);
}

std::string RedisCluster::shard_with(std::string_view key) const {
  return whole_ ? slots_.shard_of(slots_.master_of(wire::slot_of(key))) : "";
}

void RedisCluster::amend(Facts& facts, bool is_confirmation) const {
  if (refusal_ && (whole_ || shards_ == Shards::all))
    facts.warnings.push_back(
        gap(GapPart::scopes, GapReason::permission, "shards cannot be monitored: " + refusal_->message()));
  if (!is_confirmation && add_unserved_slots(facts)) add_redundancy(facts);
  if (whole_) assign_shards(facts);
}

bool RedisCluster::add_unserved_slots(Facts& facts) const {
  std::vector<std::uint64_t> served;
  for (const auto& claim : facts.claims) {
    const auto known = reports_.find(claim.member);
    if (known == reports_.end() || claim.claim == Claim::unknown) continue;
    const auto& report = known->second;
    if (report.current && directory_.contains(report.self.id)) served.push_back(report.info.slots_ok);
  }
  if (served.empty()) return false;
  std::ranges::sort(served);
  std::set<std::string> failed;
  for (const auto& [id, node] : directory_) {
    if (node.failed && !node.slots.empty() && !slots_.is_deposed(id)) failed.insert(slots_.shard_of(id));
  }
  Readings(facts).add(kSlotsUnserved, wire::kRedisSlots - served[(served.size() - 1) / 2], name_some(failed));
  if (!slots_.any_assigned())
    facts.warnings.push_back(
        hint("no hash slots are assigned: create the cluster with `redis-cli --cluster create`"));
  return true;
}

void RedisCluster::add_redundancy(Facts& facts) const {
  for (const auto& [shard, replicas] : replicas_) {
    const auto is_in_shard = [&](const auto& member) { return shard_of(member) == shard; };
    if (whole_ || std::ranges::any_of(given_, is_in_shard))
      Readings(facts).of("scope", shard).add(kRedisShardReplicas, replicas);
  }
  std::size_t failed = 0;
  std::vector<std::string> unprobed;
  for (const auto& [id, node] : directory_) {
    if (!node.failed) continue;
    ++failed;
    if (slots_.shard_of(id).empty())
      unprobed.push_back(node.host.empty() ? id : net::HostPort{node.host, node.port}.print());
  }
  Readings(facts).add(kRedisFailedNodes, failed);
  if (!unprobed.empty())
    facts.warnings.push_back(
        hint("the cluster lists failed nodes that belong to no shard (" + name_some(unprobed) +
             "): restart them, or use CLUSTER FORGET for those that are permanently gone"));
}

void RedisCluster::assign_shards(Facts& facts) const {
  facts.traits.shared_epochs = true;
  if (!slots_.any_assigned()) {
    facts.claims.clear();
    facts.positions.clear();
  }
  for (auto& claim : facts.claims) {
    claim.scope = shard_of(claim.member);
    const auto known = reports_.find(claim.member);
    if (known == reports_.end() || claim.claim == Claim::unknown) continue;
    const auto& report = known->second;
    if (!directory_.contains(report.self.id)) {
      facts.warnings.push_back(
          hint("this node is not part of the cluster that the other members form: add it to the cluster, or "
               "remove it from 'members'",
               claim.member));
      continue;
    }
    if (claim.claim != Claim::leader) continue;
    // A master that is cut off keeps its role, but refuses every write after cluster-node-timeout.
    if (!report.info.serves && slots_.is_deposed(report.self.id)) {
      claim.claim = Claim::not_leader;
    } else {
      claim.tenure.epoch = report.self.epoch;
    }
  }
  for (auto& position : facts.positions) position.scope = shard_of(position.reported_by);
  for (auto& none : facts.unanswered) none.scope = shard_of(none.member);
  const auto in_no_shard = [](const auto& fact) { return fact.scope.empty(); };
  std::erase_if(facts.claims, in_no_shard);
  std::erase_if(facts.positions, in_no_shard);
}

void RedisCluster::set_members(std::set<std::string> given) {
  given_ = std::move(given);
  next_try_ = {};
  std::erase_if(entrances_, [this](const auto& member) { return !given_.contains(member); });
  std::erase_if(found_, [this](const auto& node) { return given_.contains(node.print()); });
}

}  // namespace qw::probes
