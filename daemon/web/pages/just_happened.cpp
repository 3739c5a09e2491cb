#include <fmt/format.h>

#include "daemon/web/pages/recent_events.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

void write_just_happened(const View& view, Html& html) {
  constexpr std::size_t kMost = 3;
  const auto lines = recent_events(view, kMost);
  if (lines.empty()) return;
  html.leaf("h3", {{"class", "soft"}}, fmt::format("Last {} minutes", kRecentPeriod.count()));
  const auto list = html.in("ul", {{"class", "just"}});
  for (const auto& line : lines) {
    const auto item = html.in("li");
    if (!line.event->target.name.empty()) {
      write_target(html, line.event->target);
      html.text(" ");
    }
    html.text(line.text + " ");
    const auto since = html.in("span", {{"class", "since"}});
    write_time(html, line.event->at, view.wall);
  }
}

}  // namespace qw::status
