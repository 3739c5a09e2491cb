#include "daemon/peers/handed_absences.hpp"

#include <chrono>

namespace qw {

rules::SavedRule pack_absences(const probes::Absences& absences, SteadyTime now) {
  rules::SavedRule out;
  for (const auto& [scope, since] : absences) {
    auto& one = out.alerts.emplace_back();
    one.labels = {{"alertname", "absence"}, {"scope", scope}};
    one.value = seconds(now - since);
  }
  return out;
}

probes::Absences unpack_absences(rules::SavedState& state, SteadyTime packed) {
  probes::Absences out;
  if (state.rules.empty() || !state.rules.back().rule.empty()) return out;
  for (const auto& one : state.rules.back().alerts) {
    const std::chrono::duration<double> lasted(one.value);
    if (one.value > 0 && lasted < std::chrono::years(10))
      out.emplace(one.labels.get("scope"), packed - std::chrono::duration_cast<Nanoseconds>(lasted));
  }
  state.rules.pop_back();
  return out;
}

}  // namespace qw
