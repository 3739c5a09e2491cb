#include "daemon/web/pages/heat.hpp"

#include <cmath>

#include <utility>

#include "daemon/core/base/duration.hpp"

namespace qw::status {

std::string_view heat_of(const std::optional<double>& seconds) {
  if (!seconds) return "number heat none";
  constexpr std::pair<double, std::string_view> kSteps[] = {{0.0005, "number heat h0"},
                                                            {0.002, "number heat h1"},
                                                            {0.01, "number heat h2"},
                                                            {0.05, "number heat h3"},
                                                            {0.15, "number heat h4"}};
  for (const auto& [below, name] : kSteps) {
    if (*seconds < below) return name;
  }
  return "number heat h5";
}

std::string_view heat_of_loss(const std::optional<double>& ratio) {
  if (!ratio) return "number heat none";
  if (*ratio <= 0) return "number heat h0";
  return *ratio < 0.01 ? "number heat h2" : *ratio < 0.1 ? "number heat h4" : "number heat h5";
}

std::string rounded_time(const std::optional<double>& seconds) {
  if (!seconds) return "no reply";
  return spoken_duration(*seconds < 0.01 ? *seconds : std::round(*seconds * 1e3) / 1e3);
}

void write_heat_legend(Html& html) {
  const auto legend = html.in("p", {{"class", "legend soft"}});
  html.text("RTT: ");
  const std::pair<std::string_view, std::string_view> steps[] = {
      {"heat h0", "< 0.5ms"}, {"heat h1", "< 2ms"},   {"heat h2", "< 10ms"},
      {"heat h3", "< 50ms"},  {"heat h4", "< 150ms"}, {"heat h5", "more"}};
  for (const auto& [name, text] : steps) html.leaf("span", {{"class", name}}, text);
}

}  // namespace qw::status
