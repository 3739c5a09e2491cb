#include "probes/systems/cassandra/cassandra_ring.hpp"

#include <fmt/format.h>
#include "daemon/base/text.hpp"
#include "daemon/model/metric_names.hpp"
#include "probes/common/member_metrics.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kCassandraSchemas{"quorumwatch_cassandra_schema_versions", MetricType::gauge,
                                     "Number of distinct schema versions that members of the same release "
                                     "report. With several releases, the highest such number.",
                                     ""};
const MetricFamily kCassandraOddSchema{
    metric::kCassandraSchemaOdd, MetricType::gauge,
    "1 if another schema version is at least as common as the member's, among members of the same release.",
    "member"};
const MetricFamily kCassandraReleases{"quorumwatch_cassandra_releases", MetricType::gauge,
                                      "Number of distinct releases among the members, such as 4.1 and 5.0. "
                                      "Schemas are not compared across releases.",
                                      ""};
const MetricFamily kCassandraGhosts{
    "quorumwatch_cassandra_ghost_peers", MetricType::gauge,
    "Rows in the member's system.peers_v2 for nodes that have left, were replaced or changed their address.",
    "member"};
const MetricFamily kCassandraReplacements{
    metric::kCassandraFailedReplacements, MetricType::gauge,
    "Nodes that started to replace another node and then stopped responding, as seen by this member.",
    "member"};

namespace {

/// Cassandra's own detector takes 18 to 21 s with its default threshold.
constexpr Nanoseconds kConvictedAfter = std::chrono::seconds(20);

std::string_view release_line(const CassandraSaid& said) {
  const auto version = said.local["release_version"];
  return version.substr(0, version.find('.', version.find('.') + 1));
}

/// Rows of `peers` are copies, and of dead nodes old ones: they prove nothing.
void add_schemas(std::span<const Answer<CassandraSaid>> answers, Facts& into) {
  std::map<std::string_view, std::map<std::string_view, std::set<std::string_view>>>
      hosts;  // by release and schema
  for (const auto& one : answers)
    hosts[release_line(one.said)][one.said.local["schema_version"]].insert(one.said.local["host_id"]);
  std::size_t most = 0;
  for (const auto& one : answers) {
    const auto& schemas = hosts[release_line(one.said)];
    const auto own = one.said.local["schema_version"];
    const bool odd = std::ranges::any_of(schemas, [&](const auto& other) {
      return other.first != own && other.second.size() >= schemas.at(own).size();
    });
    Readings(into).of("member", one.member).add(kCassandraOddSchema, odd);
    most = std::max(most, schemas.size());
  }
  Readings(into).add(kCassandraSchemas, most);
  Readings(into).add(kCassandraReleases, hosts.size());
}

std::string gossip_address(std::string_view address, std::string_view port) {
  return sanitize(fmt::format("{}:{}", address, port));
}

}  // namespace

void CassandraRing::add(std::span<const Answer<CassandraSaid>> answers, Facts& into) {
  if (answers.empty()) return;
  add_schemas(answers, into);
  std::set<std::string_view> answering;
  for (const auto& one : answers) answering.insert(one.said.local["host_id"]);
  for (const auto& one : answers) add_view(one, answering, into);
}

void CassandraRing::add_view(const Answer<CassandraSaid>& answer, const std::set<std::string_view>& answering,
                             Facts& into) {
  if (!answer.said.gossip) return;
  const auto now = answer.asked.received;
  auto& view = views_[answer.member];
  auto before = std::exchange(view, {});
  std::map<std::string, std::string_view> peers;  // host ids, by address
  for (const auto& row : answer.said.peers)
    peers[gossip_address(row["peer"], row["peer_port"])] = row["host_id"];
  std::set<std::string_view> alive{answer.said.local["host_id"]};
  std::map<std::string_view, std::string> silent;
  std::vector<std::string> failed;
  bool knows = true;
  for (const auto& row : *answer.said.gossip) {
    const auto address = gossip_address(row["address"], row["port"]),
               value = fmt::format("{} {}", row["generation"], row["heartbeat"]);
    const auto known = before.find(address);
    const auto& beat = view[address] = known != before.end() && known->second.value == value
                                           ? known->second
                                           : Heartbeat{value, now, !before.empty()};
    const auto status = row["status_with_port"];
    const bool dead = now - beat.since >= kConvictedAfter || status.starts_with("shutdown");
    if (dead && (status.starts_with("hibernate") || status.starts_with("BOOT_REPLACE")))
      failed.push_back(address);
    const auto peer = peers.find(address);
    if (peer == peers.end() || status.starts_with("LEFT") || status.starts_with("remov")) continue;
    knows = knows && (dead || beat.moved);
    if (dead) {
      silent[peer->second] = address;
    } else {
      alive.insert(peer->second);
    }
  }
  if (!knows) return;
  std::vector<std::string> down, unseen;
  for (const auto& [host, address] : silent) {
    if (!alive.contains(host)) (answering.contains(host) ? unseen : down).push_back(address);
  }
  const auto out = Readings(into).of("member", answer.member);
  out.add(kMembersDown, down.size(), name_some(down));
  out.add(kMembersUnseen, unseen.size(), name_some(unseen));
  out.add(kCassandraReplacements, failed.size(), name_some(failed));
  out.add(kCassandraGhosts, peers.size() - (alive.size() - 1) - down.size() - unseen.size());
}

}  // namespace qw::probes
