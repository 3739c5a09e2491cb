#include "daemon/history/replay/tunings.hpp"

#include "config/target_template.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw::replay {

Tunings tunings_of(const config::Config& config) {
  Tunings out{.by_target = {}, .others = config.default_tuning};
  for (const auto& target : config.targets) out.by_target.emplace(id_of(target), target.common.tuning);
  return out;
}

Tunings with_threshold(Tunings tunings, Threshold which, double value) {
  Thresholds tried;
  tried[which] = value;
  const auto apply = [&](TuningPtr& tuning) {
    auto changed = tuning ? *tuning : Tuning();
    changed.thresholds = tried.over(changed.thresholds, ThresholdLevel::target);
    for (auto& consumer : changed.consumers) consumer.thresholds[which].reset();
    tuning = std::make_shared<const Tuning>(std::move(changed));
  };
  for (auto& [id, tuning] : tunings.by_target) apply(tuning);
  apply(tunings.others);
  return tunings;
}

Tunings tunings_without_discovery(const config::Config& config) {
  auto out = tunings_of(config);
  if (config.templates.empty()) return out;
  out.of_discovered = std::make_shared<const Tunings::Lookup>(
      [templates = config.templates](const TargetId& id) -> std::optional<TuningPtr> {
        // "shop-orders" fits both `shop-$(group)` and a name without a placeholder; the former says more.
        const config::TargetConfig* best = nullptr;
        std::string value;
        for (const auto& entry : templates) {
          const auto group =
              entry.common.system == id.system ? config::group_named(entry, id.name) : std::nullopt;
          if (!group || (best != nullptr && group->size() >= value.size())) continue;
          best = &entry;
          value = *group;
        }
        const auto target = best != nullptr ? config::read_group(*best, value).target : std::nullopt;
        return target ? std::optional(target->common.tuning) : std::nullopt;
      });
  return out;
}

}  // namespace qw::replay
