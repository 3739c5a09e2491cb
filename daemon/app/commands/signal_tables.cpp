#include "daemon/app/commands/signal_tables.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "daemon/app/commands/text_table.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/member_rtts.hpp"
#include "daemon/core/model/unmeasured_signals.hpp"

namespace qw {

std::string print_member_rtts(const Round& round, bool color) {
  constexpr std::size_t kMaxPairs = 12;
  const auto rows = member_rtts_of(round.samples);
  if (rows.empty()) return {};
  TextTable table({"FROM", "TO", "RTT", "SOURCE"});
  for (const auto& row : std::span(rows).first(std::min(rows.size(), kMaxPairs)))
    table.add({sanitize(row.member), sanitize(row.peer), spoken_duration(row.seconds), sanitize(row.source)});
  auto out = table.print(color);
  if (rows.size() > kMaxPairs) out += fmt::format("  and {} faster pairs\n", rows.size() - kMaxPairs);
  return out;
}

std::string print_unmeasured_signals(const Round& round, const HostSet& with_clocks, bool color,
                                     std::vector<std::string>& notes) {
  constexpr std::size_t kMaxNoteBytes = 1000;
  std::vector<std::string_view> titles;
  for (const auto& signal : unmeasured_signals(round, with_clocks)) {
    titles.push_back(signal.title);
    auto note =
        sanitize(fmt::format("{} ({}): {}", signal.title, round.target.system, signal.advice), kMaxNoteBytes);
    if (std::ranges::count(notes, note) == 0) notes.push_back(std::move(note));
  }
  if (titles.empty()) return {};
  return fmt::format("  {}\n",
                     paint(fmt::format("not measured: {}", fmt::join(titles, ", ")), Tone::faint, color));
}

}  // namespace qw
