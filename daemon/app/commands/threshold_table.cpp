#include "daemon/app/commands/threshold_table.hpp"

#include <fmt/format.h>

#include "daemon/app/commands/text_table.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/effective_thresholds.hpp"

namespace qw {

std::string print_threshold_table(const Round& round, bool color) {
  if (!round.tuning || (round.tuning->thresholds.empty() && round.tuning->consumers.empty())) return {};
  const auto thresholds = thresholds_in(round);
  TextTable table({"THRESHOLD", "VALUE", "ORIGIN", "APPLIES TO"});
  for (const auto& row : thresholds.rows)
    table.add(
        {row.key, row.value, row.origin, row.consumers.empty() ? "the target" : name_some(row.consumers)});
  auto out = table.size() == 0 ? "" : table.print(color);
  for (const auto& text : thresholds.unused_entries)
    out += fmt::format("  {}\n", paint(text, Tone::bad, color));
  return out;
}

}  // namespace qw
