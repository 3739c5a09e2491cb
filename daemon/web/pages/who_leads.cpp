#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kRows{.rows = 40, .bytes = 8'000};

struct Cluster {
  const Round* round;
  LeadershipRow row;
  std::string wrong;
  const journal::Event* last_change = nullptr;
  std::string silent = {};  ///< the members that did not respond, in words
};

/// A member that does not respond may be a second leader. A lock has one holder, whichever server reports it.
std::string silent_members(const Round& round, const LeadershipRow& row) {
  if (row.held) return {};
  std::set<std::string_view> members;
  for (const auto& one : round.facts->unanswered) {
    if (one.scope.empty() || one.scope == row.scope) members.insert(one.member);
  }
  if (members.empty()) return {};
  return members.size() == 1 ? with_host_names(round.tuning.get(), *members.begin())
                             : count(members.size(), "member");
}

bool is_healthy(const Cluster& cluster) {
  return cluster.wrong.empty() && cluster.silent.empty();
}

std::vector<Cluster> find_clusters(const View& view, const Round& round) {
  std::map<std::string_view, const journal::Event*> last;
  if (view.events) {
    for (const auto& event : *view.events) {
      // Not that members disagreed, or that nobody led for a while: an election.
      const bool elected = event.kind == journal::Kind::election &&
                           event.change == journal::Change::happened && event.what != "no_leader";
      if (elected && event.target == round.target) last[journal::evidence_named(event, "scope")] = &event;
    }
  }
  std::vector<Cluster> out;
  for (auto& row : leaderships_of(round.samples)) {
    const auto change = last.find(row.scope);
    auto wrong = describe(row);
    out.push_back(
        {&round, std::move(row), std::move(wrong), change == last.end() ? nullptr : change->second});
    out.back().silent = silent_members(round, out.back().row);
  }
  std::ranges::sort(out, {}, [](const Cluster& cluster) {
    return std::tuple<bool, bool, const std::string&>(cluster.wrong.empty(), cluster.silent.empty(),
                                                      cluster.row.scope);
  });
  return out;
}

std::string elections_of(const LeadershipRow& row) {
  const std::pair<std::optional<double>, std::string_view> causes[] = {
      {row.planned, "planned"},
      {row.unplanned, "unplanned"},
      {row.unknown_cause, "of unknown cause"},
      {row.failed, "failed"}};
  std::string out;
  for (const auto& [number_of, cause] : causes) {
    if (number_of.value_or(0) == 0) continue;
    out += fmt::format("{}{:.0f} {}", out.empty() ? "" : ", ", *number_of, cause);
  }
  return out.empty() ? "none" : out;
}

std::string overlap_of(const LeadershipRow& row) {
  if (!row.overlap_lower_seconds) return {};
  const bool lasted = *row.overlap_lower_seconds > 0;
  std::string out = "two leaders overlapped";
  if (lasted) out += fmt::format(" for at least {}", duration(row.overlap_lower_seconds));
  if (row.overlap_upper_seconds)
    out += fmt::format(" {} at most {}", lasted ? "and" : "for", duration(row.overlap_upper_seconds));
  if (row.diverged_bytes.value_or(0) > 0)
    out += fmt::format("; {} diverged", print_bytes(*row.diverged_bytes));
  return out;
}

void write_state(Html& html, const Cluster& cluster) {
  const auto cell = html.in("td", {{"data-n", "state"}});
  if (is_healthy(cluster)) {
    html.leaf("span", {{"class", "good"}}, fmt::format("\xE2\x9C\x93 {}", describe_well(cluster.row)));
    if (cluster.row.leaders != 1.0 && !cluster.row.held) html.text(" as far as is known");
  } else if (cluster.wrong.empty()) {
    html.leaf("span", {{"class", "part"}}, "not verified");
  } else {
    html.leaf("span", {{"class", "bad"}}, cluster.wrong);
  }
  if (!cluster.silent.empty())
    html.leaf("p", {{"class", "soft"}}, cluster.silent + " did not respond and may be acting as leader");
  const auto overlap = overlap_of(cluster.row);
  if (!overlap.empty()) html.leaf("p", {{"class", "soft"}}, overlap);
}

void write_change(Html& html, const Cluster& cluster, WallTime now) {
  const auto cell = html.in("td", {{"data-n", "last election"}});
  if (cluster.last_change == nullptr) {
    html.leaf("span", {{"class", "soft"}}, "none observed");
    return;
  }
  write_time(html, cluster.last_change->at, now);
  html.leaf("p", {{"class", "soft"}}, cluster.last_change->text);
}

void write_cluster(Html& html, const Cluster& cluster, WallTime now) {
  const auto& row = cluster.row;
  const auto line = html.in("tr");
  html.leaf("th", {{"scope", "row"}, {"class", "member"}}, row.scope.empty() ? "the cluster" : row.scope);
  html.leaf("td", {{"data-n", "leader"}}, with_host_names(cluster.round->tuning.get(), name_leaders(row)));
  html.leaf("td", {{"data-n", "epoch"}, {"class", "number"}}, number(row.epoch));
  write_state(html, cluster);
  write_change(html, cluster, now);
  html.leaf("td", {{"data-n", "elections"}}, elections_of(row));
}

}  // namespace

void write_target_leaders(const View& view, const Round& round, Html& html) {
  const auto clusters = find_clusters(view, round);
  if (clusters.empty()) return;
  const auto section =
      begin_folded(html, "leaders", "Elections", "Epochs, and the causes of elections.", LineStyle::neutral);
  const TableLayout layout{.columns = {"scope", "leader", "epoch", "state", "last election", "elections"},
                           .limits = kRows,
                           .more = " scopes (unhealthy ones are listed first)"};
  write_table(html, layout, clusters,
              [&](Html& row, const auto& cluster) { write_cluster(row, cluster, view.wall); });
}

}  // namespace qw::status
