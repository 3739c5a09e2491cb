#include <fmt/format.h>

#include <cmath>

#include "daemon/app/settings/checks.hpp"
#include "daemon/core/model/effective_thresholds.hpp"
#include "daemon/core/model/queue_facts.hpp"

namespace qw::settings {
namespace {

/// Null if there is none. The prefix of the alert's name may be left out.
const config::RuleOverride* override_of(const config::RulesOptions& rules, std::string_view alert) {
  for (const auto name : {alert, alert.substr(std::string_view("Quorumwatch").size())}) {
    if (const auto found = rules.overrides.find(std::string(name)); found != rules.overrides.end())
      return &found->second;
  }
  return nullptr;
}

}  // namespace

void check_thresholds(const Setting& written, const Thresholds& effective, std::string_view system,
                      const config::RulesOptions& rules) {
  const auto applies = [system](Threshold which) {
    return system.empty() || threshold_applies(which, system);
  };
  const auto is_disabled = [&rules](Threshold which) {
    const auto* const change = override_of(rules, spec_of(which).alert);
    return change != nullptr && !change->enabled;
  };
  for (const auto& spec : threshold_specs()) {
    const auto setting = written[spec.key];
    const auto* const change = override_of(rules, spec.alert);
    if (!applies(spec.threshold)) {
      setting.warn(fmt::format("the threshold {} has no effect on a target of the system {}; remove it",
                               spec.key, system));
    } else if (is_disabled(spec.threshold) && std::isfinite(effective.effective(spec.threshold))) {
      setting.warn(fmt::format("raises no alert, because rules.overrides disables {}; remove one of the two",
                               spec.alert));
    } else if (spec.threshold == Threshold::no_leader && change != nullptr && change->hold) {
      setting.warn(
          fmt::format("does not decide when {} pages, because its 'for' in rules.overrides replaces "
                      "this threshold; remove one of the two",
                      spec.alert));
    }
  }
}

void check_consumers(const Setting& consumers, const Tuning& tuning, std::string_view system,
                     const config::RulesOptions& rules) {
  if (tuning.consumers.empty()) return;
  if (!threshold_applies(Threshold::consumer_lag, system))
    return consumers.warn(
        fmt::format("has no effect, because the system {} has no consumers; remove it", system));
  for (std::size_t i = 0; const auto& written : consumers.items()) {
    const auto& entry = tuning.consumers.at(i++);
    check_thresholds(written["thresholds"],
                     entry.thresholds.over(tuning.thresholds, ThresholdLevel::consumer), system, rules);
    if (system != "kafka") continue;
    const std::string only_queues = "has no effect on Kafka, because it applies only to queues; remove it";
    if (entry.purpose != QueueUse::work) written["purpose"].warn(only_queues);
    if (entry.holds_messages) written["holds_messages"].warn(only_queues);
  }
}

}  // namespace qw::settings
