#include "probes/systems/cassandra/wire/cassandra_topology.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <string_view>

#include "daemon/core/base/text.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMinReplicationFactor = 3, kMaxReplicationFactor = 16;
constexpr std::size_t kMaxReplications = 32;
/// Bounds the walk along a ring in which one rack has hardly any tokens.
constexpr std::size_t kMaxPlacementSteps = 5'000'000;

std::optional<std::int64_t> parse_token(std::string_view text) {
  std::int64_t token = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), token);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(token) : std::nullopt;
}

}  // namespace

CassandraTopology::CassandraTopology(const SqlRows& nodes, const SqlRows& keyspaces) {
  for (const auto& row : nodes) {
    // A node that is joining has no tokens yet.
    for (const auto& text : JsonReader::of(row["tokens"]).names("")) {
      const auto token = parse_token(text);
      if (!token) {
        tokens_.clear();
        return;
      }
      tokens_.push_back({.value = *token, .node = nodes_.size()});
    }
    nodes_.push_back({.id = sanitize(row["host_id"]),
                      .data_center = shown_name(row["data_center"], kMaxNameBytes),
                      .rack = std::string(row["rack"])});
  }
  std::ranges::sort(tokens_, {}, &Token::value);
  for (const auto& keyspace : keyspaces) add_keyspace(keyspace);
}

void CassandraTopology::add_keyspace(const SqlRow& keyspace) {
  const auto name = keyspace["keyspace_name"];
  if (name.starts_with("system_") || name == "quorumwatch") return;
  const auto options = JsonReader::of(keyspace["replication"]);
  const auto strategy = options.if_name("class").value_or("");
  const bool is_simple = strategy.ends_with("SimpleStrategy");
  if (!is_simple && !strategy.ends_with("NetworkTopologyStrategy")) return;
  for (const auto& key : options.keys()) {
    const auto factor = parse_uint64(options.if_name(key).value_or("")).value_or(0);
    if (factor < kMinReplicationFactor || factor > kMaxReplicationFactor) continue;
    if (replications_.size() < kMaxReplications)
      replications_.insert(
          {.data_center = is_simple ? "" : shown_name(key, kMaxNameBytes), .factor = factor});
  }
}

bool CassandraTopology::lacks_quorum(const std::set<std::string>& down) const {
  return std::ranges::any_of(replications_, [&](const auto& one) { return lacks_quorum(one, down); });
}

/// Cassandra walks the ring from each token, and skips a rack that already has a replica unless there are
/// fewer racks than replicas.
bool CassandraTopology::lacks_quorum(const Replication& replication,
                                     const std::set<std::string>& down) const {
  const bool is_simple = replication.data_center.empty();
  const auto rack_of = [is_simple](const Node* node) {
    return is_simple ? std::string_view() : std::string_view(node->rack);
  };
  std::vector<const Node*> ring;
  std::set<std::string_view> racks;
  for (const auto& token : tokens_) {
    const auto& node = nodes_[token.node];
    if (!is_simple && node.data_center != replication.data_center) continue;
    ring.push_back(&node);
    racks.insert(rack_of(&node));
  }
  const auto wanted = std::min(replication.factor, std::set(ring.begin(), ring.end()).size());

  std::size_t steps = 0;
  std::vector<const Node*> replicas;
  for (std::size_t start = 0; start < ring.size() && steps < kMaxPlacementSteps; ++start) {
    replicas.clear();
    auto repeats = replication.factor - std::min(replication.factor, racks.size());
    for (std::size_t i = 0; i < ring.size() && replicas.size() < wanted; ++i, ++steps) {
      const auto* node = ring[(start + i) % ring.size()];
      if (std::ranges::count(replicas, node) > 0) continue;
      const bool repeats_rack = std::ranges::count(replicas, rack_of(node), rack_of) > 0;
      if (repeats_rack && repeats == 0) continue;
      if (repeats_rack) --repeats;
      replicas.push_back(node);
    }
    const auto dead = static_cast<std::size_t>(
        std::ranges::count_if(replicas, [&down](const Node* node) { return down.contains(node->id); }));
    if (dead > 0 && replicas.size() - dead <= replication.factor / 2) return true;
  }
  return false;
}

}  // namespace qw::wire
