#include "probes/systems/mysql/mysql_groups.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <set>
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kMysqlGroupSize{metric::kMysqlGroupSize, MetricType::gauge,
                                   "Number of Galera or Group Replication nodes that the member can reach, "
                                   "including itself and arbitrators.",
                                   "member"};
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

/// `expected`: the number of members that may be nodes of the cluster.
void add_galera(const MysqlState& server, unsigned expected, ClusterView& view, const Readings& out) {
  constexpr std::string_view kGaleraStates[] = {"unknown", "joining", "donor", "joined", "synced"};
  const auto& values = server.values;
  const auto number = parse_uint64(values["wsrep_local_state"]).value_or(0);
  const auto state = kGaleraStates[number < std::size(kGaleraStates) ? number : 0];
  const bool primary = values["wsrep_cluster_status"] == "Primary";
  out.of("state", state).add(kGaleraState, 1);
  out.add(kMysqlGroupSize, parse_uint64(values["wsrep_cluster_size"]));
  out.add(kGaleraQueue, parse_uint64(values["wsrep_local_recv_queue"]));
  out.add(kGaleraPaused, parse_uint64(values["wsrep_flow_control_paused_ns"]).transform([](std::uint64_t ns) {
    return static_cast<double>(ns) / 1e9;
  }));

  const auto size = static_cast<unsigned>(parse_uint64(values["wsrep_cluster_size"]).value_or(0));
  view.source = "galera";
  view.alive = size;
  // The primary component is its own electorate. One that has shrunk below three has lost its redundancy.
  view.nodes = std::max(size, primary ? std::min(expected, 3U) : expected);
  view.needs_majority = true;
  view.serving = primary && server.is_on("wsrep_ready");
  view.reason = primary ? fmt::format("its state is {}", state) : "it is in a minority";
  view.accepts_writes = primary;
  view.committed = parse_uint64(values["wsrep_last_committed"]);
  // Two components that were made primary by force have the same UUID, and may have the same conf_id.
  if (primary)
    view.side = fmt::format("{:016x}", stable_hash(fmt::format("{} {} {}", values["wsrep_cluster_state_uuid"],
                                                               size, values["wsrep_incoming_addresses"])));
}

void add_grouped(const MysqlState& server, unsigned expected, ClusterView& view, const Readings& out) {
  view.source = "group_replication";
  // In single-primary mode, the leadership claims describe the quorum.
  view.needs_majority = server.has_no_leader();
  if (!server.group) return;
  const auto group = view_of_group(*server.group, server.origin());
  const bool majority = group.reached > group.size / 2, online = group.state == "ONLINE";
  out.add(kMysqlGroupSize, group.reached);
  view.alive = group.reached;
  view.serving = online && majority;
  view.reason = online && !majority ? "it is in a minority" : "its state is " + group.state;
  if (!view.needs_majority) return;
  view.accepts_writes = view.serving;
  // A group expels a failed member. One that has shrunk below three has lost its redundancy.
  view.nodes = std::max(group.size, online && majority ? std::min(expected, 3U) : expected);
  if (!online || !majority) return;
  const auto id = [](const wire::SqlRow& row) { return row["member_id"]; };
  view.side = sanitize(id(*std::ranges::min_element(*server.group, {}, id)));
}

/// A server in a Galera target that neither belongs to the cluster nor replicates from it.
void describe_outsider(const MysqlState& server, ClusterView& view) {
  view.source = "galera";
  view.serving = false;
  view.reason = "it is neither a Galera node nor a replica: check wsrep_provider and wsrep_on";
  // Galera nodes often have no binary log, so GTIDs would not show the writes.
  std::optional<std::uint64_t> statements;
  for (const auto* name : {"com_insert", "com_insert_select", "com_update", "com_update_multi", "com_delete",
                           "com_delete_multi", "com_replace", "com_load"}) {
    if (const auto count = parse_uint64(server.values[name])) statements = statements.value_or(0) + *count;
  }
  if (statements && server.is_writable()) view.own_writes = fmt::to_string(*statements);
}

}  // namespace

void add_unlisted_mysql_voters(std::span<const MysqlAnswer> answers, std::size_t members, Facts& into) {
  for (const auto& [member, times, server] : answers) {
    std::vector<std::string> unmatched;
    auto unidentified = members - answers.size();
    if (server.group) {
      for (const auto& row : *server.group) {
        const auto is_row = [&row](const auto& other) { return other.state.origin() == row["member_id"]; };
        if (!row["member_id"].empty() && std::ranges::none_of(answers, is_row))
          unmatched.push_back(sanitize(fmt::format("{}:{}", row["member_host"], row["member_port"])));
      }
    } else if (server.is_galera()) {
      // A node may be listed under another address. An arbitrator has none, and cannot be probed.
      unidentified = members;
      for (const auto address : split(server.values["wsrep_incoming_addresses"], ',')) {
        if (!address.empty()) unmatched.push_back(sanitize(address));
      }
      if (std::ranges::count(unmatched, "AUTO") > 0)
        return report_unlisted_count(unmatched.size(), members, into.warnings);
    }
    if (report_unlisted_voters(std::move(unmatched), unidentified, into.warnings)) return;
  }
}

bool has_two_mysql_groups(const Facts& facts) {
  std::set<std::string_view> sides;
  for (const auto& view : facts.views) {
    if (!view.side.empty()) sides.insert(view.side);
  }
  return sides.size() > 1;
}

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
  const auto is_galera = [](const MysqlAnswer& answer) { return answer.state.is_galera(); };
  const auto is_other = [](const MysqlAnswer& answer) {
    return !answer.state.is_galera() && !answer.state.is_grouped();
  };
  const bool galera = std::ranges::any_of(answers, is_galera);
  const auto expected =
      static_cast<unsigned>(members) - static_cast<unsigned>(std::ranges::count_if(answers, is_other));

  for (const auto& [member, times, server] : answers) {
    ClusterView view{.member = member, .asked = times};
    const auto out = Readings(into).of("member", member);
    if (server.is_galera()) {
      add_galera(server, expected, view, out);
    } else if (server.is_grouped() || server.group) {
      add_grouped(server, expected, view, out);
    } else if (galera && server.channels && server.channels->empty()) {
      describe_outsider(server, view);
    } else {
      continue;
    }
    into.views.push_back(std::move(view));
  }

  // A single-primary group expels failed members too, and its claims then count fewer voters.
  const auto has_one_primary = [](const MysqlAnswer& answer) {
    return answer.state.is_grouped() && !answer.state.has_no_leader();
  };
  if (std::ranges::any_of(answers, has_one_primary)) Readings(into).add(kQuorumExpectedMembers, expected);
}

}  // namespace qw::probes
