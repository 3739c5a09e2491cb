#include "probes/systems/elasticsearch/elasticsearch_shards.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <map>
#include <string_view>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/elasticsearch/elasticsearch_request.hpp"

namespace qw::probes::elasticsearch {

const MetricFamily kShardsLeaderless{
    .name = metric::kShardsLeaderless,
    .type = MetricType::gauge,
    .help =
        "Shards without an active primary, which cannot be read or written. Indices that are being created "
        "or restored do not count. Absent if no member has a master.",
    .labels = "",
    .fault = {.when = journal::FaultWhen::not_zero,
              .kind = journal::Kind::election,
              .severity = journal::Severity::critical,
              .alert = "QuorumwatchPartitionsLeaderless",
              .what = "shards_leaderless",
              .text = "shards are offline because they have no active primary"}};
const MetricFamily kShardsUnassigned{
    .name = "quorumwatch_shards_unassigned",
    .type = MetricType::gauge,
    .help = "Primary and replica shards that are not assigned to a node. Absent if no member has a master.",
    .labels = ""};
const MetricFamily kShardsWithoutReplica{
    .name = "quorumwatch_shards_without_replica",
    .type = MetricType::gauge,
    .help =
        "At least this many shards have no active or recovering replica, although their index should have "
        "one. "
        "It is 0 on a single data node, and does not start to count while the cluster waits for a node or "
        "recovers shards. Absent if no member has a master.",
    .labels = ""};

namespace {

using wire::elasticsearch::Shards;

/// Each rejected request is a line in the server's audit log.
constexpr auto kRejectedPause = std::chrono::seconds(15);
constexpr auto kDiskInterval = std::chrono::minutes(1), kDiskDeniedPause = std::chrono::minutes(60);
/// The server builds a list of all its settings for this request.
constexpr auto kWatermarkInterval = std::chrono::minutes(10);
/// The default of cluster.max_shards_per_node.
constexpr std::size_t kMaxBehind = 1000;

/// Nothing if none of the member's replicas has a primary among the members.
std::optional<std::vector<ShardReplica>> find_behind(
    const Shards& shards, const std::map<std::string_view, std::uint64_t>& primaries) {
  std::optional<std::vector<ShardReplica>> behind;
  for (const auto& [shard, position] : shards.replicas) {
    const auto primary = primaries.find(shard);
    if (primary == primaries.end()) continue;
    if (!behind) behind.emplace();
    if (position < primary->second) behind->push_back({position, primary->second, shard});
  }
  return behind;
}

}  // namespace

Task<void> ShardHealth::poll(HttpMember& member, const Answer<Status>& status, SteadyTime deadline) {
  const auto& state = status.state.cluster;
  const Version version{state.cluster_uuid, state.term, state.version};
  if (error_ ? status.times.sent < retry_ : version_ == version) co_return;
  auto health = co_await request(member, wire::elasticsearch::kHealthPath, &wire::elasticsearch::parse_health,
                                 deadline);
  error_.reset();
  if (!health) {
    error_ = health.error();
  } else {
    version_ = version;
    health_ = health->value;
  }
  const bool counts_replicas = may_lack_replicas();
  if (health && (health_.red || counts_replicas)) {
    auto indices = co_await request(member, wire::elasticsearch::kIndicesPath,
                                    &wire::elasticsearch::parse_index_health, deadline);
    if (indices) indices_ = std::move(indices->value);
    if (!indices) error_ = indices.error();
    if (!counts_replicas) indices_.without_replica = {};
  } else if (health) {
    indices_ = {};
  }
  retry_ = status.times.sent;
  if (error_ && error_->kind() == ErrorKind::rejected) retry_ += kRejectedPause;
}

/// Recoveries are throttled, so after a restart most replicas wait for their turn.
bool ShardHealth::may_lack_replicas() const {
  if (health_.data_nodes.value_or(0) < 2 || health_.unassigned.value_or(0) == 0) return false;
  return indices_.without_replica.count > 0 || (health_.delayed == 0 && health_.initializing == 0);
}

void ShardHealth::add_readings(Facts& facts) const {
  if (error_) {
    facts.warnings.push_back(gap(GapPart::partitions, gap_reason(*error_),
                                 "shards without a primary cannot be counted: " + error_->message()));
    return;
  }
  const auto& [without_primary, without_replica] = indices_;
  Readings(facts).add(kShardsLeaderless, without_primary.count, name_some(without_primary.indices));
  Readings(facts).add(kShardsWithoutReplica, without_replica.count, name_some(without_replica.indices));
  Readings(facts).add(kShardsUnassigned, health_.unassigned);
}

void ShardHealth::complete_claims(Facts& facts) const {
  if (!version_ || !health_.data_nodes) return;
  const auto count = std::min<std::uint64_t>(*health_.data_nodes, std::numeric_limits<unsigned>::max());
  for (auto& claim : facts.claims) {
    if (claim.claim == Claim::leader && claim.tenure.lineage == std::get<0>(*version_))
      claim.shard_stores = static_cast<unsigned>(count);
  }
}

Task<void> ShardPositions::poll(std::vector<HttpMember*> data_nodes, HeldRequests& held, SteadyTime now,
                                SteadyTime deadline) {
  if (interval_ == Nanoseconds{} || (polled_ && now - *polled_ < interval_)) co_return;
  replicas_.clear();
  gaps_.clear();
  // A replica is never on the same node as its primary.
  if (data_nodes.size() < 2) co_return;
  polled_ = now;
  std::vector<Task<Result<Reply<Shards>>>> tasks;
  tasks.reserve(data_nodes.size());
  for (auto* const member : data_nodes)
    tasks.push_back(request(*member, wire::elasticsearch::kShardsPath, &wire::elasticsearch::parse_shards,
                            deadline, &held));
  const auto replies = co_await async::all(std::move(tasks));

  // A primary that is relocating is on two nodes.
  std::map<std::string_view, std::uint64_t> primaries;
  for (const auto& reply : replies) {
    if (!reply) continue;
    for (const auto& [shard, position] : reply->value.primaries)
      primaries[shard] = std::max(primaries[shard], position);
  }
  for (std::size_t i = 0; i < replies.size(); ++i) {
    const auto& member = data_nodes[i]->name();
    if (!replies[i]) {
      gaps_.push_back(gap(GapPart::replication, gap_reason(replies[i].error()),
                          "the lag of replica shards is unknown: " + replies[i].error().message(), member));
      continue;
    }
    auto behind = find_behind(replies[i]->value, primaries);
    if (!behind) continue;
    if (behind->size() > kMaxBehind) {
      behind->resize(kMaxBehind);
      gaps_.push_back(gap(GapPart::replication, GapReason::limit,
                          "over 1,000 replica shards are behind, and only the first 1,000 are measured",
                          member));
    }
    replicas_.push_back({.member = member, .asked = replies[i]->times, .behind = std::move(*behind)});
  }
}

void ShardPositions::add_facts(const std::vector<HttpMember*>& data_nodes, Facts& facts) const {
  const auto is_present = [&data_nodes](const std::string& member) {
    return std::ranges::any_of(data_nodes,
                               [&member](const HttpMember* node) { return node->name() == member; });
  };
  for (const auto& replicas : replicas_) {
    if (is_present(replicas.member)) facts.shard_replicas.push_back(replicas);
  }
  for (const auto& warning : gaps_) {
    if (is_present(warning.member)) facts.warnings.push_back(warning);
  }
}

Task<void> ShardDisks::poll(std::vector<HttpMember*> data_nodes, HeldRequests& held, SteadyTime now,
                            SteadyTime deadline) {
  namespace es = wire::elasticsearch;
  if (now < next_poll_) co_return;
  std::vector<Task<Result<Reply<es::Node>>>> tasks;
  tasks.reserve(data_nodes.size());
  for (auto* const member : data_nodes)
    tasks.push_back(request(*member, es::kDiskPath, &es::parse_node, deadline, &held));
  const auto replies = co_await async::all(std::move(tasks));

  nodes_.clear();
  polled_.clear();
  bool is_denied = false;
  for (std::size_t i = 0; i < replies.size(); ++i) {
    requests_.observe(polled_.emplace_back(data_nodes[i]->name()), replies[i]);
    if (replies[i]) {
      nodes_.emplace_back(data_nodes[i]->name(), replies[i]->value);
    } else if (gap_reason(replies[i].error()) == GapReason::permission) {
      is_denied = true;
    }
  }
  next_poll_ = now + (is_denied && nodes_.empty() ? kDiskDeniedPause : kDiskInterval);
  if (!nodes_.empty()) co_await poll_watermark(*data_nodes.front(), held, now, deadline);
}

Task<void> ShardDisks::poll_watermark(HttpMember& member, HeldRequests& held, SteadyTime now,
                                      SteadyTime deadline) {
  namespace es = wire::elasticsearch;
  if (now < next_watermark_) co_return;
  const auto stage = co_await request(member, es::kWatermarkPath, &es::parse_flood_stage, deadline, &held);
  denied_watermark_.reset();
  if (!stage && gap_reason(stage.error()) == GapReason::permission)
    denied_watermark_ = missing_permission("the flood-stage watermark", "cluster:monitor/settings", "");
  if (stage) {
    flood_stage_ = stage->value;
    next_watermark_ = now + kWatermarkInterval;
  } else if (stage.error().kind() != ErrorKind::timeout) {
    next_watermark_ = now + kDiskDeniedPause;
  }
}

void ShardDisks::add_facts(Facts& facts) const {
  for (const auto& [member, node] : nodes_) {
    if (node.disk_size == 0) continue;
    // A watermark that requires more free space than the disk has leaves none.
    const auto limit = std::max(1.0, flood_stage_.limit_of(static_cast<double>(node.disk_size)));
    add_headroom(facts, member, "disk", node.disk_used, static_cast<std::uint64_t>(limit));
  }
  for (const auto& member : polled_) requests_.add_gap(member, facts.warnings);
  if (denied_watermark_) facts.warnings.push_back(*denied_watermark_);
}

}  // namespace qw::probes::elasticsearch
