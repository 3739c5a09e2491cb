#include "daemon/history/changes/finders.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw::journal {

void find_all(const Round& round, Picker& picker, Memory& memory, Findings& findings) {
  memory.counters.begin();
  const auto picked = picker.pick(round);
  find_warnings(round, findings);
  find_another_cluster(round, memory, findings);
  find_leadership(picked, memory, findings);
  find_locks(picked, findings);
  find_consumers(round, picked, memory, findings);
  find_wires(picked, findings);
  find_clocks(picked, memory, findings);
  find_states(round, picked, memory, findings);
}

void apply_severities(const health::Policy& policy, Findings& findings) {
  for (auto& event : findings.events) {
    if (!event.alert.empty()) event.severity = std::min(event.severity, policy.severity_of(event.alert));
  }
  for (auto& note : findings.notes) {
    // Without the shipped rules, nothing else would show what Prometheus alerts on.
    if (!policy.alerts.empty() || policy.severities.contains(note.alert)) note.severity = Severity::info;
  }
}

bool is_of_verdict(std::string_view what) {
  return std::ranges::count(health::codes(), what, &health::Code::what) > 0;
}

}  // namespace qw::journal
