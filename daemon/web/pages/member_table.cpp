#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/topology.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kMemberRows{.rows = 100, .bytes = 40'000};

struct MemberColumn {
  std::string_view name;
  std::string (*text)(const ClusterMember&);  ///< empty: it does not apply to the member, or is unknown
};

std::string describe_clock(const ClusterMember& member) {
  if (!member.clock_offset_seconds) return {};
  return fmt::format("{}{} \xC2\xB1 {}", *member.clock_offset_seconds < 0 ? "-" : "+",
                     duration(std::abs(*member.clock_offset_seconds)), duration(member.clock_bound_seconds));
}

constexpr MemberColumn kMemberColumns[] = {
    {.name = "host",
     .text =
         [](const ClusterMember& member) {
           return std::string(member.host == host_of(member.name) ? "" : member.host);
         }},
    {.name = "role", .text = [](const ClusterMember& member) { return std::string(member.role); }},
    {.name = "follows", .text = [](const ClusterMember& member) { return std::string(member.follows); }},
    {.name = "lag",
     .text =
         [](const ClusterMember& member) {
           return member.replica ? describe_replica_lag(*member.replica) : "";
         }},
    {.name = "epoch",
     .text = [](const ClusterMember& member) { return member.epoch ? std::to_string(*member.epoch) : ""; }},
    {.name = "response time",
     .text =
         [](const ClusterMember& member) { return member.rtt_seconds ? duration(member.rtt_seconds) : ""; }},
    {.name = "clock offset", .text = describe_clock},
};

void write_member_state(Html& html, const ClusterMember& member) {
  const auto cell = html.in("td", {{"data-n", "state"}});
  if (!member.is_up && member.problem().empty()) return html.leaf("span", {{"class", "soft"}}, "not probed");
  const auto problem = member.problem();
  html.leaf("span", {{"class", problem.empty() ? "good" : "bad"}},
            problem.empty() ? "\xE2\x9C\x93 up" : fmt::format("\xE2\x9C\x95 {}", problem));
  if (!member.error.empty()) html.leaf("p", {{"class", "soft"}}, member.error);
}

}  // namespace

void write_member_table(Html& html, const Cluster& cluster) {
  if (cluster.members.empty()) return;
  std::vector<const MemberColumn*> columns;
  for (const auto& column : kMemberColumns) {
    if (std::ranges::any_of(cluster.members,
                            [&column](const auto& member) { return !column.text(member).empty(); }))
      columns.push_back(&column);
  }
  // A server's response includes its work. The packets of `nodes` and `clocks` measure only the network.
  const auto name_of = [&cluster](const MemberColumn& column) -> std::string_view {
    return column.name == "response time" && !system_profile(cluster.system).is_cluster ? "round trip"
                                                                                        : column.name;
  };
  const auto section = begin_section(html, "members", "Members");
  TableLayout layout{.columns = {"member", "state"}, .limits = kMemberRows, .more = " members"};
  for (const auto* column : columns) layout.columns.push_back(name_of(*column));
  write_table(html, layout, cluster.members, [&](Html& row, const ClusterMember& member) {
    const auto line = row.in("tr");
    row.leaf("th", {{"scope", "row"}, {"class", "member"}}, member.name);
    write_member_state(row, member);
    for (const auto* column : columns)
      row.leaf("td", {{"data-n", name_of(*column)}, {"class", "number"}}, column->text(member));
  });
}

}  // namespace qw::status
