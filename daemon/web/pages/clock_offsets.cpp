#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <tuple>

#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/stable_sort.hpp"
#include "daemon/web/pages/clock_strip.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr RowList::Limits kTargets{.rows = 12, .bytes = 7'000};
constexpr std::size_t kMostMembers = 12, kMostClocksOfTarget = 20;
constexpr std::string_view kClockLegend =
    "Clock offset from this host. The line is the error bound; the band is the allowed range.";

struct Clocks {
  const Round* round;
  ClocksRow row;
  std::size_t wrong = 0;
};

/// A clock that is unreadable, or readable only to the second, is not known to be wrong.
bool is_wrong(const ClockRow& row) {
  return row.proof == ClockProof::proved_skewed || row.outlier == 1.0 || row.slewing == 1.0 ||
         row.synchronised == 0.0;
}

std::vector<Clocks> find_clocks(const View& view) {
  std::vector<Clocks> out;
  for (const auto& round : view.snapshot->rounds) {
    auto row = clocks_of(round->samples);
    if (!row) continue;
    sort_stably(row->members,
                [](const ClockRow& clock) { return std::pair(clock.proof, numeric_order(clock.member)); });
    const auto wrong = std::ranges::count_if(row->members, is_wrong);
    out.push_back({round.get(), std::move(*row), static_cast<std::size_t>(wrong)});
  }
  std::ranges::sort(out, {}, [](const Clocks& clocks) {
    return std::tuple<bool, const TargetId&>(clocks.wrong == 0, clocks.round->target);
  });
  return out;
}

void write_member(Html& html, const ClockRow& row, const ClocksRow& all) {
  const auto item = html.in("li");
  html.leaf("strong", row.member);
  html.text(" ");
  html.leaf("span", {{"class", class_of_proof(row.proof)}}, words_of(row.proof));
  const auto wrong = describe(row, all);
  if (!wrong.empty()) {
    html.text(": " + wrong);
  } else if (row.offset_seconds) {
    html.text(fmt::format(": {} by {} \xC2\xB1 {}", *row.offset_seconds < 0 ? "behind" : "ahead",
                          duration(row.offset_seconds), duration(row.bound_seconds)));
  }
}

void write_clocks(Html& html, const Clocks& clocks) {
  const auto figure = html.in("div", {{"class", "clocks"}});
  {
    const auto heading = html.in("h3");
    write_target(html, clocks.round->target);
    if (clocks.row.limit_seconds) {
      html.leaf("span", {{"class", "soft"}},
                fmt::format(" tolerance {}", duration(clocks.row.limit_seconds)));
    }
  }
  write_clock_strip(html, clocks.row, kMostMembers);
  const auto list = html.in("ol", {{"class", "plain"}});
  for (std::size_t i = 0; i < std::min(kMostMembers, clocks.row.members.size()); ++i) {
    write_member(html, clocks.row.members[i], clocks.row);
  }
  if (clocks.row.members.size() > kMostMembers) {
    html.leaf("li", {{"class", "more"}},
              fmt::format("and {} more", clocks.row.members.size() - kMostMembers));
  }
}

struct Verdicts {
  std::size_t in_sync = 0, unverified = 0;
};

Verdicts count_verdicts(std::span<const Clocks> targets) {
  Verdicts out;
  for (const auto& clocks : targets) {
    for (const auto& row : clocks.row.members)
      ++(row.proof == ClockProof::proved_in_sync ? out.in_sync : out.unverified);
  }
  return out;
}

std::string line_of(const Verdicts& verdicts) {
  if (verdicts.unverified == 0) return fmt::format("In sync on {}.", count(verdicts.in_sync, "member"));
  return fmt::format("In sync on {}, not verified on {}.", count(verdicts.in_sync, "member"),
                     verdicts.unverified);
}

}  // namespace

void write_target_clocks(const Round& round, Html& html) {
  const auto clocks = clocks_of(round.samples);
  if (!clocks) return;
  const auto known = static_cast<std::size_t>(
      std::ranges::count_if(clocks->members, [](const auto& one) { return one.offset_seconds.has_value(); }));
  if (known == 0) return;
  const auto section = begin_section(html, "clocks", "Clocks");
  html.leaf("p", {{"class", "soft"}}, kClockLegend);
  write_clock_strip(html, *clocks, kMostClocksOfTarget);
  if (known > kMostClocksOfTarget)
    html.leaf("p", {{"class", "more"}},
              fmt::format("and {} more (skewed clocks are shown first)", known - kMostClocksOfTarget));
}

void write_clock_offsets(const View& view, Html& html) {
  const auto found = find_clocks(view);
  if (found.empty()) return;
  const std::span all(found);
  const auto wrong = static_cast<std::size_t>(
      std::ranges::count_if(found, [](const Clocks& clocks) { return clocks.wrong > 0; }));
  const auto others = count_verdicts(all.subspan(wrong));
  const auto section = begin_folded(html, "clocks", "Clocks", wrong == 0 ? line_of(others) : "",
                                    others.unverified == 0 ? LineStyle::healthy : LineStyle::neutral);
  html.leaf("p", {{"class", "soft"}}, kClockLegend);
  const auto shown = wrong == 0 ? all : all.first(wrong);
  RowList targets(html, kTargets);
  {
    const auto grid = html.in("div", {{"class", "clock-grid"}});
    for (const auto& clocks : shown) {
      const auto write = [&](Html& row) { write_clocks(row, clocks); };
      if (!targets.add(write)) break;
    }
  }
  targets.finish(html, shown.size(), wrong == 0 ? " targets with clocks" : " targets with clock problems");
  if (shown.size() < all.size()) html.leaf("p", {{"class", "more"}}, "Other targets: " + line_of(others));
}

}  // namespace qw::status
