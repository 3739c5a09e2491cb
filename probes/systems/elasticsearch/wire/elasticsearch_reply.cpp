#include "probes/systems/elasticsearch/wire/elasticsearch_reply.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <utility>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire::elasticsearch {
namespace {

constexpr std::size_t kMaxClusterNodes = 10'000;
constexpr std::size_t kMaxNodeShards = 100'000;
constexpr std::uint64_t kMaxIndexShards = 1 << 20;
/// The year 2200. Later times would overflow as nanoseconds.
constexpr std::uint64_t kMaxTimestamp = 7'258'118'400'000;

void read_blocks(const JsonReader& blocks, State& into) {
  const auto global = blocks.if_inner("global");
  into.recovered = !global.has("1");
  into.read_only = global.has("6") || global.has("13");
  into.blocks_new_indices = global.has("10");
  const auto indices = blocks.if_inner("indices");
  for (const auto& index : indices.keys()) {
    if (indices.if_inner(index).has("12")) into.flooded.push_back(shown_name(index, kMaxNameBytes));
  }
}

/// Sequence numbers start at 0, so -1 means no operations. Lower values mean unknown.
std::optional<std::uint64_t> count_operations(JsonReader& copy, std::string_view key) {
  const auto* const numbers = copy.has("seq_no") ? copy.object("seq_no") : nullptr;
  if (numbers == nullptr) return std::nullopt;
  const auto* const value = numbers->if_contains(json::string_view(key.data(), key.size()));
  if (value == nullptr || !value->is_int64() || value->get_int64() < -1) return std::nullopt;
  return static_cast<std::uint64_t>(value->get_int64()) + 1;
}

void read_copy(JsonReader copy, std::string name, Shards& into) {
  auto routing = copy.inner("routing");
  const auto state = routing.text("state");
  if (state != "STARTED" && state != "RELOCATING") return;
  const bool primary = routing.flag("primary");
  if (const auto operations = count_operations(copy, primary ? "max_seq_no" : "local_checkpoint"))
    (primary ? into.primaries : into.replicas)[std::move(name)] = *operations;
}

bool deprecates_local(std::string_view version) {
  const auto parts = split(version, '.');
  return parts.size() >= 2 &&
         std::pair(parse_uint64(parts[0]).value_or(0), parse_uint64(parts[1]).value_or(0)) >=
             std::pair<std::uint64_t, std::uint64_t>(9, 2);
}

std::optional<std::uint64_t> count_pressure_rejections(const JsonReader& node) {
  const auto totals = node.if_inner("indexing_pressure").if_inner("memory").if_inner("total");
  const auto coordinating = totals.if_count("coordinating_rejections");
  if (!coordinating) return std::nullopt;
  // A rejection by a replica is retried, so it fails no client.
  return *coordinating + totals.if_count("primary_rejections").value_or(0);
}

/// A number and its unit, such as "95%" or "1.5gb".
std::optional<std::pair<double, std::string>> split_quantity(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || !std::isfinite(number) || number < 0) return std::nullopt;
  return std::pair(number, lower_case(trim(text.substr(static_cast<std::size_t>(end - text.data())))));
}

std::optional<double> parse_byte_size(std::string_view text) {
  constexpr std::string_view kPrefixes = "bkmgtp";
  const auto quantity = split_quantity(text);
  if (!quantity || quantity->second.empty()) return std::nullopt;
  const auto power = kPrefixes.find(quantity->second.front());
  if (power == std::string_view::npos) return std::nullopt;
  return std::ldexp(quantity->first, 10 * static_cast<int>(power));
}

void add_affected(const std::string& index, std::uint64_t shards, std::uint64_t served,
                  AffectedShards& into) {
  if (served >= shards) return;
  into.count += shards - served;
  into.indices.push_back(shown_name(index, kMaxNameBytes));
}

}  // namespace

std::string state_path_without_local() {
  constexpr std::string_view kLocal = "local=true&";
  return std::string(kStatePath).erase(kStatePath.find(kLocal), kLocal.size());
}

std::string node_path_without_indexing_pressure() {
  constexpr std::string_view kMetric = ",indexing_pressure";
  return std::string(kNodePath).erase(kNodePath.find(kMetric), kMetric.size());
}

Result<State> parse_state(std::string_view body) {
  auto reply = JsonReader::of(body, kMaxJsonListBytes);
  State state;
  state.cluster_uuid = reply.name("cluster_uuid");
  if (state.cluster_uuid.empty()) reply.complain("cluster_uuid", "a string");
  if (state.cluster_uuid == "_na_") state.cluster_uuid.clear();
  state.version = reply.plain("version");
  if (!reply.good()) return reply.error();
  if (!reply.if_inner("metadata").has("cluster_coordination"))
    return malformed("the cluster state has no term; Elasticsearch 6 and older are not supported");
  auto coordination = reply.inner("metadata").inner("cluster_coordination");
  state.term = coordination.plain("term");
  for (auto& id : coordination.names("last_committed_config")) state.voters.insert(std::move(id));
  for (auto& node : coordination.list("voting_config_exclusions"))
    state.exclusions[node.name("node_id")] = node.name("node_name");
  state.master = reply.name("master_node");
  const auto nodes = reply.if_inner("nodes");
  const auto ids = nodes.keys();
  if (ids.size() > kMaxClusterNodes) return fail(ErrorKind::too_large, "the cluster has over 10,000 nodes");
  for (const auto& id : ids) state.nodes[shown_name(id, kMaxNameBytes)] = nodes.if_inner(id).name("name");
  state.deprecates_local = !ids.empty() && std::ranges::all_of(ids, [&nodes](const auto& id) {
    return deprecates_local(nodes.if_inner(id).name("version"));
  });
  read_blocks(reply.if_inner("blocks"), state);
  return reply.finish(std::move(state));
}

Result<Node> parse_node(std::string_view body) {
  auto reply = JsonReader::of(body);
  auto nodes = reply.inner("nodes");
  const auto ids = nodes.keys();
  if (ids.size() != 1 || ids.front().empty()) reply.complain("nodes", "exactly one node");
  if (!reply.good()) return reply.error();
  auto fields = nodes.inner(ids.front());
  Node node;
  node.id = shown_name(ids.front(), kMaxNameBytes);
  bool has_local_shards = false;
  for (const auto& role : fields.names("roles")) {
    node.master_eligible |= role == "master" || role == "cluster_manager";
    node.voting_only |= role == "voting_only";
    node.holds_data |= role == "data" || role.starts_with("data_");
    has_local_shards |= role.starts_with("data") && role != "data_frozen";
  }
  if (const auto time = fields.if_count("timestamp"); time && *time < kMaxTimestamp)
    node.time = WallTime(std::chrono::milliseconds(*time));
  if (const auto uptime = fields.if_inner("jvm").if_count("uptime_in_millis");
      uptime && *uptime < kMaxTimestamp)
    node.uptime = std::chrono::milliseconds(*uptime);
  const auto thread_pool = [pools = fields.if_inner("thread_pool")](std::string_view name) {
    const auto pool = pools.if_inner(name);
    return ThreadPool{pool.if_count("queue").value_or(0), pool.if_count("completed").value_or(0),
                      pool.if_count("rejected").value_or(0)};
  };
  node.writes = thread_pool("write");
  node.searches = thread_pool("search");
  node.pressure_rejections = count_pressure_rejections(fields);
  node.breaker_trips = fields.if_inner("breakers").if_inner("parent").if_count("tripped");
  const auto disk = fields.if_inner("fs").if_inner("total");
  // A dedicated frozen node fills 90% of its disk with a cache by design.
  if (const auto available = disk.if_count("available_in_bytes");
      available && (has_local_shards || !node.holds_data)) {
    node.disk_size = disk.if_count("total_in_bytes").value_or(0);
    node.disk_used = node.disk_size - std::min(*available, node.disk_size);
  }
  return reply.finish(std::move(node));
}

Result<Health> parse_health(std::string_view body) {
  auto reply = JsonReader::of(body);
  const auto status = reply.text("status");
  if (status != "green" && status != "yellow" && status != "red")
    reply.complain("status", "green, yellow or red");
  return reply.finish(Health{.red = status == "red",
                             .data_nodes = reply.if_count("number_of_data_nodes"),
                             .unassigned = reply.if_count("unassigned_shards"),
                             .delayed = reply.if_count("delayed_unassigned_shards").value_or(0),
                             .initializing = reply.if_count("initializing_shards").value_or(0)});
}

Result<IndexHealth> parse_index_health(std::string_view body) {
  const auto reply = JsonReader::of(body, kMaxJsonListBytes);
  auto indices = reply.if_inner("indices");
  IndexHealth health;
  for (const auto& name : indices.keys()) {
    auto index = indices.inner(name);
    const auto status = index.text("status");
    if (status != "red" && status != "yellow") continue;
    const auto shards = std::min(index.plain("number_of_shards"), kMaxIndexShards);
    const auto primaries = std::min(index.plain("active_primary_shards"), shards);
    if (status == "red") add_affected(name, shards, primaries, health.without_primary);
    const auto active = index.if_count("active_shards");
    if (!active || index.if_count("number_of_replicas").value_or(0) == 0) continue;
    const auto copies = *active + index.if_count("initializing_shards").value_or(0);
    add_affected(name, primaries, copies - std::min(copies, primaries), health.without_replica);
  }
  std::ranges::sort(health.without_primary.indices);
  std::ranges::sort(health.without_replica.indices);
  return reply.finish(std::move(health));
}

double FloodStage::limit_of(double disk_size) const {
  return std::max(used_ratio * disk_size, disk_size - free_bytes.value_or(disk_size));
}

Result<FloodStage> parse_flood_stage(std::string_view body) {
  const auto reply = JsonReader::of(body);
  if (!reply.good()) return reply.error();
  const auto setting = [&reply](std::string_view name) {
    const auto key = fmt::format("cluster.routing.allocation.disk.{}", name);
    for (const auto* const level : {"transient", "persistent", "defaults"}) {
      if (auto value = reply.if_inner(level).if_name(key)) return std::move(*value);
    }
    return std::string();
  };
  if (setting("threshold_enabled") == "false") return FloodStage();
  const auto stage = setting("watermark.flood_stage");
  if (const auto bytes = parse_byte_size(stage)) return FloodStage{.used_ratio = 0, .free_bytes = bytes};
  const auto quantity = split_quantity(stage);
  const auto ratio = quantity ? quantity->first / (quantity->second == "%" ? 100 : 1) : 2;
  if (ratio > 1) return malformed("the flood-stage watermark is neither a percentage nor a size");
  return FloodStage{.used_ratio = ratio,
                    .free_bytes = parse_byte_size(setting("watermark.flood_stage.max_headroom"))};
}

Result<Shards> parse_shards(std::string_view body) {
  const auto reply = JsonReader::of(body, kMaxJsonListBytes);
  const auto nodes = reply.if_inner("nodes");
  Shards shards;
  for (const auto& id : nodes.keys()) {
    auto indices = nodes.if_inner(id).if_inner("indices").if_inner("shards");
    for (const auto& index : indices.keys()) {
      for (auto& copy : indices.list(index)) {
        for (const auto& number : copy.keys())
          read_copy(copy.inner(number), shown_name(fmt::format("{}[{}]", index, number), 2 * kMaxNameBytes),
                    shards);
      }
      if (shards.primaries.size() + shards.replicas.size() > kMaxNodeShards)
        return fail(ErrorKind::too_large, "the node has over 100,000 shards");
    }
  }
  return reply.finish(std::move(shards));
}

std::optional<std::string> parse_error_reason(std::string_view body) {
  constexpr std::size_t kMaxErrorBytes = 64 << 10;
  auto error = JsonReader::of(body, kMaxErrorBytes).if_inner("error");
  const auto reason = error.text("reason");
  return reason.empty() ? std::nullopt : std::optional(std::string(reason));
}

}  // namespace qw::wire::elasticsearch
