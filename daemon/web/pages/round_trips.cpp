#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/wires.hpp"
#include "daemon/web/pages/heat.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kRows{.rows = 48, .bytes = 7'000};

struct Way {
  const Round* round;
  WireRow row;
};

std::vector<Way> find_ways(const Round& round) {
  std::vector<Way> out;
  for (auto& row : wires_of(round.samples)) out.push_back({&round, std::move(row)});
  std::ranges::sort(out, {}, [](const Way& way) {
    return std::tuple<bool, std::string, const std::string&>(!in_trouble(way.row),
                                                             numeric_order(way.row.member), way.row.method);
  });
  return out;
}

/// Packets that are lost in an unknown direction, as all are when the peer is down, may belong to either one.
void write_direction(Html& html, std::string_view name, const WireRow& row, std::optional<double> ratio) {
  constexpr double kRounding = 1e-9;
  const double attributed = row.loss_forward_ratio.value_or(0) + row.loss_backward_ratio.value_or(0);
  if (ratio == 0.0 && row.loss_ratio.value_or(0) > attributed + kRounding) ratio.reset();
  html.leaf("td", {{"data-n", name}, {"class", heat_of_loss(ratio)}}, percent(ratio));
}

void write_way(Html& html, const Way& way) {
  const auto& row = way.row;
  const auto line = html.in("tr");
  {
    const auto cell = html.in("th", {{"scope", "row"}});
    html.leaf("strong", with_host_names(way.round->tuning.get(), row.member));
    html.leaf("div", {{"class", "soft"}}, "via " + row.method);
  }
  html.leaf("td", {{"data-n", "RTT"}, {"class", heat_of(row.seconds)}}, rounded_time(row.seconds));
  html.leaf("td", {{"data-n", "loss"}, {"class", heat_of_loss(row.loss_ratio)}},
            row.loss_ratio ? percent(row.loss_ratio) : "unknown");
  write_direction(html, "forward loss", row, row.loss_forward_ratio);
  write_direction(html, "return loss", row, row.loss_backward_ratio);
  const auto cell = html.in("td", {{"data-n", "state"}});
  const auto words = describe(row);
  const bool bad = in_trouble(row);
  html.leaf("span",
            {{"class", bad             ? "bad"
                       : words.empty() ? "good"
                                       : "soft"}},
            words.empty() ? "\xE2\x9C\x93" : words);
}

}  // namespace

void write_target_paths(const Round& round, Html& html) {
  const auto ways = find_ways(round);
  if (ways.empty()) return;
  const auto unhealthy = std::ranges::count_if(ways, [](const Way& way) { return in_trouble(way.row); });
  const auto section = begin_folded(html, "round-trips", "Paths from this daemon",
                                    fmt::format("{} of {} unhealthy.", unhealthy, count(ways.size(), "path")),
                                    unhealthy == 0 ? LineStyle::neutral : LineStyle::problem);
  html.leaf("p", {{"class", "soft"}},
            "Round-trip time (RTT) from this host to each peer, and packet loss in the last minute.");
  const TableLayout layout{.columns = {"peer", "RTT", "loss", "forward loss", "return loss", "state"},
                           .limits = kRows,
                           .more = " paths (unhealthy ones are listed first)",
                           .css_class = "matrix"};
  write_table(html, layout, ways, write_way);
  write_heat_legend(html);
}

}  // namespace qw::status
