#include "probes/systems/cassandra/cassandra_ring.hpp"

#include <fmt/format.h>
#include <map>
#include <set>
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kCassandraSchemas{"quorumwatch_cassandra_schema_versions", MetricType::gauge,
                                     "Number of distinct schema versions that members of the same release "
                                     "report. With several releases, the highest such number.",
                                     ""};
const MetricFamily kCassandraOddSchema{
    metric::kCassandraSchemaOdd,
    MetricType::gauge,
    "1 if another schema version is at least as common as the member's, among members of the same release.",
    "member",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchSchemaDisagreement",
     .what = "odd_schema",
     .text = "node's schema version differs from the majority"}};
const MetricFamily kCassandraReleases{"quorumwatch_cassandra_releases", MetricType::gauge,
                                      "Number of distinct releases among the members, such as 4.1 and 5.0. "
                                      "Schemas are not compared across releases.",
                                      ""};
const MetricFamily kCassandraGhosts{
    "quorumwatch_cassandra_ghost_peers", MetricType::gauge,
    "Rows in the member's system.peers_v2 for nodes that have left, were replaced or changed their address.",
    "member"};

namespace {

/// Cassandra's own detector takes 18 to 21 s with its default threshold.
constexpr Nanoseconds kConvictedAfter = std::chrono::seconds(20);

std::string_view release_line(const CassandraState& state) {
  const auto version = state.local["release_version"];
  return version.substr(0, version.find('.', version.find('.') + 1));
}

/// Uses each node's own schema version, because the copies in system.peers_v2 may be outdated.
void add_schemas(std::span<const Answer<CassandraState>> answers, Facts& into) {
  std::map<std::string_view, std::map<std::string_view, std::set<std::string_view>>>
      hosts;  // by release and schema
  for (const auto& answer : answers)
    hosts[release_line(answer.state)][answer.state.local["schema_version"]].insert(
        answer.state.local["host_id"]);
  std::size_t most = 0;
  for (const auto& answer : answers) {
    const auto& schemas = hosts[release_line(answer.state)];
    const auto own = answer.state.local["schema_version"];
    const auto usual = std::ranges::find_if(schemas, [&](const auto& other) {
      return other.first != own && other.second.size() >= schemas.at(own).size();
    });
    Reading odd{&kCassandraOddSchema, {{"member", answer.member}}, 0};
    if (usual != schemas.end()) {
      odd.value = 1;
      odd.detail = "this node has schema " + sanitize(own) + ", but others have " + sanitize(usual->first);
    }
    into.readings.push_back(std::move(odd));
    most = std::max(most, schemas.size());
  }
  Readings(into).add(kCassandraSchemas, most);
  Readings(into).add(kCassandraReleases, hosts.size());
}

std::string gossip_address(std::string_view address, std::string_view port) {
  return sanitize(fmt::format("{}:{}", address, port));
}

void add_gossip_view(const Answer<CassandraState>& answer, Facts& into) {
  const auto& state = answer.state;
  auto& view = into.views.emplace_back(ClusterView{.member = answer.member,
                                                   .asked = answer.times,
                                                   .source = "cassandra",
                                                   .node = sanitize(state.local["host_id"]),
                                                   .sharded = true});
  if (!state.gossip) return;
  view.lists_peers = true;
  view.heartbeat_timeout = kConvictedAfter;
  std::map<std::string, std::string> peers;  // host IDs, by address
  for (const auto& row : state.peers)
    peers[gossip_address(row["peer"], row["peer_port"])] = sanitize(row["host_id"]);
  std::set<std::string> hosts{view.node};
  for (const auto& row : *state.gossip) {
    const auto status = row["status_with_port"];
    PeerView peer{.node = {},
                  .state = status.starts_with("shutdown") ? PeerState::dead : PeerState::unknown,
                  .address = gossip_address(row["address"], row["port"]),
                  .heartbeat = sanitize(fmt::format("{} {}", row["generation"], row["heartbeat"])),
                  .replacing = status.starts_with("hibernate") || status.starts_with("BOOT_REPLACE")};
    const auto known = peers.find(peer.address);
    if (known != peers.end() && !status.starts_with("LEFT") && !status.starts_with("remov"))
      peer.node = known->second;
    if (!peer.node.empty()) hosts.insert(peer.node);
    view.peers.push_back(std::move(peer));
  }
  view.nodes = static_cast<unsigned>(hosts.size());
  Readings(into).of("member", answer.member).add(kCassandraGhosts, peers.size() - (hosts.size() - 1));
}

}  // namespace

void add_cassandra_ring(std::span<const Answer<CassandraState>> answers, Facts& into) {
  if (answers.empty()) return;
  add_schemas(answers, into);
  for (const auto& answer : answers) add_gossip_view(answer, into);
}

}  // namespace qw::probes
