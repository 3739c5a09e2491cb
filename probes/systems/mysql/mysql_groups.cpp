#include "probes/systems/mysql/mysql_groups.hpp"

#include <fmt/format.h>
#include <set>
#include "daemon/base/text.hpp"
#include "daemon/model/metric_names.hpp"
#include "probes/common/member_metrics.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kMysqlGroupSize{"quorumwatch_mysql_group_size", MetricType::gauge,
                                   "Number of Galera or Group Replication nodes that the member can reach, "
                                   "including itself and arbitrators.",
                                   "member"};
const MetricFamily kMysqlComponents{
    metric::kMysqlPrimaryComponents, MetricType::gauge,
    "Number of components of a multi-primary cluster that report having a majority. 1 is healthy.", ""};
const MetricFamily kGaleraState{
    "quorumwatch_galera_state", MetricType::gauge,
    "1 for the current state of the Galera node: joining, donor, joined, synced or unknown.", "member state"};
const MetricFamily kGaleraPaused{"quorumwatch_galera_flow_control_paused_seconds_total", MetricType::counter,
                                 "Total time for which flow control has paused writes on the Galera node.",
                                 "member"};
const MetricFamily kGaleraQueue{"quorumwatch_galera_receive_queue_length", MetricType::gauge,
                                "Write sets that the Galera node has received but not applied. The node with "
                                "the longest queue slows down the others.",
                                "member"};

namespace {

/// Each returns what tells its part of the cluster from others; empty: it has no majority.
std::string add_galera(const MysqlSaid& said, const Readings& out) {
  constexpr std::string_view kGaleraStates[] = {"unknown", "joining", "donor", "joined", "synced"};
  const auto& values = said.values;
  const auto number = parse_uint64(values["wsrep_local_state"]).value_or(0);
  const auto state = kGaleraStates[number < std::size(kGaleraStates) ? number : 0];
  const bool primary = values["wsrep_cluster_status"] == "Primary";
  out.add(kMemberServing, primary && said.is_on("wsrep_ready"),
          primary ? fmt::format("its state is {}", state) : "it is in a minority");
  out.of("state", state).add(kGaleraState, 1);
  out.add(kMysqlGroupSize, parse_uint64(values["wsrep_cluster_size"]));
  out.add(kGaleraQueue, parse_uint64(values["wsrep_local_recv_queue"]));
  out.add(kGaleraPaused, parse_uint64(values["wsrep_flow_control_paused_ns"]).transform([](std::uint64_t ns) {
    return static_cast<double>(ns) / 1e9;
  }));
  // Two parts that were made primary by force have the same uuid, and may have the same number.
  return primary ? fmt::format("{} {} {}", values["wsrep_cluster_state_uuid"], values["wsrep_cluster_size"],
                               values["wsrep_incoming_addresses"])
                 : "";
}

std::string add_grouped(const wire::SqlRows& members, std::string_view self, const Readings& out) {
  const auto view = view_of_group(members, self);
  const bool majority = view.reached > view.size / 2, online = view.state == "ONLINE";
  out.add(kMemberServing, online && majority,
          online && !majority ? "it is in a minority" : "its state is " + view.state);
  out.add(kMysqlGroupSize, view.reached);
  if (!online || !majority) return "";
  return std::string(std::ranges::min_element(members, {}, [](const wire::SqlRow& row) {
                       return row["member_id"];
                     })->operator[]("member_id"));
}

}  // namespace

MysqlGroupView view_of_group(const wire::SqlRows& members, std::string_view self) {
  MysqlGroupView out;
  for (const auto& row : members) {
    const auto state = row["member_state"];
    ++out.size;
    if (state == "ONLINE" || state == "RECOVERING") ++out.reached;
    if (row["member_id"] == self) out.state = sanitize(state);
    if (state != "ONLINE" || row["member_role"] != "PRIMARY") continue;
    out.primary = sanitize(row["member_id"]);
    out.primary_address = sanitize(fmt::format("{}:{}", row["member_host"], row["member_port"]));
  }
  return out;
}

void add_mysql_groups(std::span<const MysqlAnswer> answers, std::size_t members, Facts& into) {
  std::set<std::string> parts;
  std::size_t told = 0;
  bool hidden = false;
  for (const auto& [member, asked, said] : answers) {
    hidden = hidden || (said.is_grouped() && !said.group);
    if (!said.is_galera() && !said.group) continue;
    const auto out = Readings(into).of("member", member);
    const auto part = said.is_galera() ? add_galera(said, out) : add_grouped(*said.group, said.origin(), out);
    if (!said.has_no_leader()) continue;
    ++told;
    if (!part.empty()) parts.insert(part);
  }
  // The usual outage is that most nodes have crashed, so those that answer decide.
  if (parts.empty() && (told == 0 || hidden)) return;
  const auto silent = parts.empty() ? members - answers.size() : 0;
  Readings(into).add(
      kMysqlComponents, parts.size(),
      silent > 0
          ? fmt::format("{} of {} members are unreachable; if they are running, they may have a majority",
                        silent, members)
          : "");
}

}  // namespace qw::probes
