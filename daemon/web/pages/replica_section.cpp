#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <tuple>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/web/pages/drawings.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/lag_cells.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kReplicas{.rows = 20, .bytes = 5'000};

struct Replica {
  const Round* round;
  ReplicaRow row;
  std::string wrong;
};
struct Replicas {
  std::vector<Replica> behind;
  std::size_t all = 0, unknown = 0;
};

Replicas find_replicas(const store::Snapshot& snapshot) {
  Replicas out;
  for (const auto& round : snapshot.rounds) {
    for (auto& row : replicas_of(round->samples)) {
      ++out.all;
      auto wrong = describe(row);
      if (wrong.empty() && !row.seconds && !row.bytes && !row.entries) ++out.unknown;
      if (!wrong.empty())
        out.behind.push_back({.round = round.get(), .row = std::move(row), .wrong = std::move(wrong)});
    }
  }
  std::ranges::sort(out.behind, {}, [](const Replica& replica) {
    return std::tuple<bool, double, const TargetId&, std::string>(
        replica.row.link_up != 0.0, -replica.row.seconds.value_or(0), replica.round->target,
        numeric_order(replica.row.member));
  });
  return out;
}

SeriesPtr series_of(const Replica& replica) {
  return find_series(*replica.round, metric::kReplicationLagSeconds,
                     {{"member", replica.row.member}, {"scope", replica.row.scope}});
}

void write_replica(Html& html, const Replica& replica, const View& view) {
  const auto line = html.in("tr");
  {
    const auto cell = html.in("th", {{"scope", "row"}});
    write_target(html, replica.round->target);
    html.leaf(
        "div", {{"class", "member"}},
        name_in_scope(with_host_names(replica.round->tuning.get(), replica.row.member), replica.row.scope));
  }
  html.leaf("td", {{"data-n", "lag"}, {"class", "number"}},
            describe_lag(replica.row.seconds, replica.row.lower_bound == 1.0));
  const auto* trend = trend_of(view, series_of(replica));
  write_trend(html, trend);
  write_catch_up(html, trend ? seconds_to_zero(*trend) : std::nullopt);
  const auto cell = html.in("td", {{"data-n", "reason"}});
  html.leaf("span", {{"class", "bad"}}, replica.wrong);
}

}  // namespace

void write_replicas(const View& view, Html& html) {
  const auto found = find_replicas(*view.snapshot);
  if (found.all == 0) return;
  const auto keeping_up = found.all - found.behind.size() - found.unknown;
  const auto summary =
      fmt::format("{}{} keeping up.{}", keeping_up == found.all ? "" : fmt::format("{} of ", keeping_up),
                  count(found.all, "replica"),
                  found.unknown == 0 ? "" : fmt::format(" The lag of {} is unknown.", found.unknown));
  if (found.behind.empty()) return write_healthy_section(html, "replicas", "Replication lag", summary);
  const auto section = begin_folded(html, "replicas", "Replication lag", summary, LineStyle::problem);
  const TableLayout layout{.columns = {"replica", "lag", "trend", "time to catch up", "reason"},
                           .limits = kReplicas,
                           .more = " lagging replicas"};
  write_table(html, layout, found.behind,
              [&](Html& row, const auto& replica) { write_replica(row, replica, view); });
}

std::string replicas_behind(const View& view) {
  auto behind = find_replicas(*view.snapshot).behind;
  // A replica with a warning or a critical condition already has a card.
  std::erase_if(behind, [&](const Replica& replica) {
    return std::ranges::any_of(view.conditions, [&](const journal::Condition& condition) {
      return condition.kind == journal::Kind::replication && condition.severity != journal::Severity::info &&
             condition.target == replica.round->target && condition.subject == replica.row.member;
    });
  });
  if (behind.empty()) return {};
  const auto& worst = behind.front();
  const auto& target = worst.round->target;
  // An informational condition can explain the lag, for example a paused replay.
  const auto reason = std::ranges::find_if(view.conditions, [&](const journal::Condition& condition) {
    return condition.kind == journal::Kind::replication && condition.severity == journal::Severity::info &&
           condition.target == target && condition.subject == worst.row.member;
  });
  return fmt::format("{} {} lagging: {} {} {}{}{}.", count(behind.size(), "replica"),
                     behind.size() == 1 ? "is" : "are", target.system, target.name,
                     with_host_names(worst.round->tuning.get(), worst.row.member),
                     behind.size() == 1 ? "" : " is furthest behind",
                     reason == view.conditions.end() ? "" : ": " + reason->text);
}

std::vector<SeriesPtr> wanted_replica_trends(const store::Snapshot& snapshot) {
  const auto behind = find_replicas(snapshot).behind;
  std::vector<SeriesPtr> out;
  for (const auto& replica : behind | std::views::take(kReplicas.rows)) {
    if (auto series = series_of(replica)) out.push_back(std::move(series));
  }
  return out;
}

}  // namespace qw::status
