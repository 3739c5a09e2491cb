#include "daemon/app/commands/consumer_table.hpp"

#include <algorithm>

#include "daemon/core/base/prose.hpp"

namespace qw {
namespace {

using exporting::ConsumerLine;

Cell measurement_cell(const std::string& text) {
  return {text, text == ConsumerLine::kUnknown ? Tone::bad : Tone::plain};
}

}  // namespace

TextTable consumer_table(std::span<const ConsumerLine> lines) {
  // Names often differ only in their ends, so the limit is above that of every system.
  constexpr std::size_t kMaxNameBytes = 300;
  TextTable table({"GROUP", "TOPIC", "LAG", "BEHIND", "STATUS", "REASON"});
  for (const auto& line : lines) {
    const auto status = consumer_status(line.status);
    const bool is_healthy = status >= ConsumerStatus::parked;
    const auto tone_of_others = status ? Tone::bad : Tone::plain;
    table.add({shorten(line.group, kMaxNameBytes), shorten(line.topic, kMaxNameBytes),
               measurement_cell(line.backlog), measurement_cell(line.lag),
               Cell(line.status, is_healthy ? Tone::good : tone_of_others),
               Cell(line.reason, is_healthy ? Tone::faint : Tone::plain)});
  }
  return table;
}

std::vector<std::string> consumer_table_notes(std::span<const ConsumerLine> lines) {
  const auto is_lower_bound = [](const std::string& text) {
    return text.starts_with(ConsumerLine::kAtLeast);
  };
  std::vector<std::string> notes;
  if (std::ranges::any_of(lines, is_lower_bound, &ConsumerLine::backlog))
    notes.emplace_back(">= lag: some partitions could not be queried");
  if (std::ranges::any_of(lines, is_lower_bound, &ConsumerLine::lag))
    notes.emplace_back(">= behind: a lower bound, because the age of the oldest message is unknown");
  return notes;
}

}  // namespace qw
