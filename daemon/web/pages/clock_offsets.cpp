#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "daemon/web/pages/clock_strip.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

constexpr std::size_t kMostClocksOfTarget = 20;
constexpr std::string_view kClockLegend =
    "Clock offset from this host. The line is the error bound; the band is the allowed range.";

void write_member(Html& html, const ClockRow& row, const ClocksRow& all) {
  const auto item = html.in("li");
  html.leaf("strong", row.member);
  html.text(" ");
  html.leaf("span", {{"class", class_of_proof(row.proof)}}, words_of(row.proof));
  html.text(": " + describe(row, all));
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
  {
    const auto list = html.in("ol", {{"class", "plain"}});
    for (const auto& row : clocks->members | std::views::take(kMostClocksOfTarget)) {
      if (!describe(row, *clocks).empty()) write_member(html, row, *clocks);
    }
  }
  if (known > kMostClocksOfTarget)
    html.leaf("p", {{"class", "more"}},
              fmt::format("and {} more (skewed clocks are shown first)", known - kMostClocksOfTarget));
}

}  // namespace qw::status
