#include "daemon/alerting/rules/pace.hpp"

namespace qw::rules {

std::optional<Millis> next_time_up(const ActiveGroup& group, Millis now) {
  std::optional<Millis> first;
  const auto ends = [&](Millis since, Millis length) {
    const auto left = length - (now - since);
    if (left > 0 && left <= first.value_or(group.interval())) first = left;
  };
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (!group.alerts(i)) continue;
    const auto& rule = *group.group().rules[i];
    for (const auto& entry : group.alerts(i)->all()) {
      const auto& alert = *entry.alert;
      if (alert.state == AlertState::pending) ends(alert.active_at, rule.hold);
      if (alert.keep_firing_since) ends(*alert.keep_firing_since, rule.keep_firing);
    }
  }
  return first;
}

}  // namespace qw::rules
