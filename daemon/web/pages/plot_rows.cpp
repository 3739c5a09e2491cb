#include "daemon/web/pages/plot_rows.hpp"

#include <fmt/format.h>

#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

std::string lasted(std::ptrdiff_t slots, const TimeAxis& axis) {
  const auto length = axis.span / static_cast<std::int64_t>(axis.slots) * slots;
  // A long slot shows a short problem as if it had filled the slot.
  if (axis.is_coarse || axis.span > History::kSlot * History::kSlots)
    return "at most " + duration(seconds(length));
  return length < std::chrono::minutes(1) ? "under 1m"
                                          : "about " + age(std::chrono::round<std::chrono::minutes>(length));
}

void write_plot_row(Html& html, std::string_view name, std::string_view summary, std::string_view style,
                    const std::function<void(std::string_view description)>& draw) {
  const auto row = html.in("div", {{"class", "plot"}});
  html.leaf("span", name);
  html.leaf("span", {{"class", style}}, summary);
  draw(fmt::format("{}: {}", name, summary));
}

History::Slots<bool> leader_changes(const History::Slots<History::Leader>& slots) {
  History::Slots<bool> out{};
  const History::Leader* last = nullptr;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (slots[i].count != History::Leaders::one) continue;
    out[i] = last != nullptr && last->name != slots[i].name;
    last = &slots[i];
  }
  return out;
}

void write_leader_plot(Html& html, const Plot<History::Leader>& plot, const TimeAxis& axis) {
  using Leaders = History::Leaders;
  const bool shared = plot.target == nullptr;
  const auto changed = shared ? History::Slots<bool>() : leader_changes(plot.slots);

  History::Slots<Shade> shades;
  std::size_t changes = 0;
  for (std::size_t i = 0; i < shades.size(); ++i) {
    const auto leader = plot.slots[i];
    if (changed[i]) ++changes;
    if (leader.count == Leaders::none) shades[i] = {.style = "down", .text = "no leader"};
    if (leader.count == Leaders::several) shades[i] = {.style = "down", .text = "two leaders"};
    if (leader.count != Leaders::one) continue;
    shades[i].style = changes % 2 == 0 ? "up" : "next";
    if (shared) {
      shades[i].tip = "one leader each";
    } else {
      const std::string_view member = plot.target->leader_names[leader.name];
      const auto host = configured_host(plot.tuning, member);
      shades[i].text = host.empty() ? member : host;
      shades[i].tip = member;
    }
  }

  const auto several = std::ranges::count(plot.slots, Leaders::several, &History::Leader::count);
  const auto none = std::ranges::count(plot.slots, Leaders::none, &History::Leader::count);
  std::string summary = several > 0 ? "two leaders for " + lasted(several, axis)
                        : none > 0  ? "no leader for " + lasted(none, axis)
                                    : "";
  // One slot can hold many elections.
  const auto total = std::max(changes, plot.elections);
  if (total > 0) summary += (summary.empty() ? "" : ", ") + count(total, "change");
  if (summary.empty()) summary = plot.interest > 0 ? "leaders changed" : "no change seen";
  write_plot_row(html, plot.name, summary, several + none > 0 ? "bad" : "soft",
                 [&](std::string_view description) { write_strip(html, axis, shades, description); });
}

}  // namespace qw::status
