#include "daemon/peers/handed_absences.hpp"

#include <chrono>

namespace qw {

rules::SavedRule pack_absences(const probes::Absences& absences, SteadyTime now) {
  rules::SavedRule out;
  for (const auto& [scope, since] : absences) {
    auto& absence = out.alerts.emplace_back();
    absence.labels = {{"alertname", "absence"}, {"scope", scope}};
    absence.value = seconds(now - since);
  }
  return out;
}

probes::Absences unpack_absences(rules::SavedState& state, SteadyTime packed) {
  probes::Absences out;
  if (state.rules.empty() || !state.rules.back().rule.empty()) return out;
  for (const auto& absence : state.rules.back().alerts) {
    const std::chrono::duration<double> lasted(absence.value);
    if (absence.value > 0 && lasted < std::chrono::years(10))
      out.emplace(absence.labels.get("scope"), packed - std::chrono::duration_cast<Nanoseconds>(lasted));
  }
  state.rules.pop_back();
  return out;
}

}  // namespace qw
