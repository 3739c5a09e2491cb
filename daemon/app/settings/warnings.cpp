#include "daemon/app/settings/warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "config/standard_target.hpp"
#include "config/target_reader.hpp"
#include "config/values.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/app/settings/checks.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/model/effective_thresholds.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

using settings::Setting;

/// Of all files together. One mistake in a generated file may repeat for thousands of targets.
constexpr std::size_t kMaxSettingWarnings = 100;

void check_interval(const Setting& written, Nanoseconds interval) {
  const Nanoseconds lookback = std::chrono::milliseconds(promql::Options().lookback);
  if (interval <= lookback) return;
  written.warn(
      fmt::format("rules see a probe's results for only {0}, so an alert that must last longer may never "
                  "fire; use at most {0}",
                  format_duration(lookback)));
}

/// Finds the warnings in the files' text, which has their lines.
class SettingChecker {
 public:
  explicit SettingChecker(const config::Config& config) : config_(&config) {
    for (const auto* list : {&config.targets, &config.templates}) {
      for (const auto& target : *list) {
        loaded_[{target.definition->file, target.definition->path}] = &target;
        names_.insert(target.common.system + "/" + target.common.name);
      }
    }
  }

  /// `alerts` is null for a file of `target_files`.
  std::vector<config::Problem> check_file(const std::string& file, std::string_view text,
                                          const settings::AlertNames* alerts) {
    config::Document document;
    config::Problems ignored("");
    std::vector<config::Problem> out;
    if (!config::parse_document(text, document, ignored)) return out;
    const Setting root(document.root(), file, out);
    if (alerts != nullptr) settings::check_alerting(root, *config_, *alerts);
    check_interval(root["defaults"]["interval"], config_->default_interval);
    if (config_->default_tuning)
      check_thresholds(root["defaults"]["thresholds"], config_->default_tuning->thresholds, "",
                       config_->rules);
    for (const auto& typed : root["targets"].items()) {
      const auto loaded = loaded_.find({file, typed.path()});
      if (loaded == loaded_.end()) continue;
      const config::StandardTarget standard(typed.node(), config_kinds());
      check_target(typed.with(standard.node()), loaded->second->common);
    }

    // An alias shows the same place more than once.
    const auto key = [](const config::Problem& one) { return std::tie(one.line, one.column, one.text); };
    std::ranges::sort(out, {}, key);
    const auto repeated = std::ranges::unique(out, {}, key);
    out.erase(repeated.begin(), repeated.end());
    return out;
  }

 private:
  void check_target(const Setting& target, const config::TargetCommon& common) {
    if (common.tuning) {
      check_thresholds(target["thresholds"], common.tuning->thresholds, common.system, config_->rules);
      check_consumers(target["consumers"], *common.tuning, common.system, config_->rules);
    }
    if (common.system == "application") check_selected_measurements(target);
    check_interval(target["interval"], common.interval);
    check_patterns(target);
    check_members(target["members"], common);
    check_reference(target["follows"], "");
    check_reference(target["lock"]["target"], "");
    check_reference(target["zookeeper"], "zookeeper/");
    if (common.one_node && config_->placement.peers.empty())
      target["placement"].warn(
          "has no effect without placement.peers, so every daemon probes the target; list the daemons there");
  }

  /// An application has lag only if the target selects it.
  static void check_selected_measurements(const Setting& target) {
    const auto require = [&target](std::string_view selector, const Setting& setting) {
      if (!target[selector])
        setting.warn(fmt::format("has no effect without {0}; add {0}, or remove this setting", selector));
    };
    for (const auto* key : {"replication_lag", "replication_lag_critical"})
      require("replication", target["thresholds"][key]);
    for (const auto* key : {"consumer_lag", "consumer_lag_critical"})
      require("backlog", target["thresholds"][key]);
    require("backlog", target["consumers"]);
  }

  void check_members(const Setting& members, const config::TargetCommon& common) {
    // Only for replicated systems: one server may serve several DNS names, applications or Leases.
    if (common.system == "application" || !threshold_applies(Threshold::replication_lag, common.system))
      return;
    for (const auto& member : members.items()) {
      if (member.text().empty()) continue;
      const auto [first, is_new] =
          owners_.try_emplace({common.system, lower_case(member.text())}, common.name);
      if (is_new || first->second == common.name) continue;
      member.warn(
          fmt::format("{} is also a member of the target {}, so its faults alert twice, and a target that "
                      "mixes two clusters reports a split brain; list it once",
                      config::quote(member.text()), config::quote(first->second)));
    }
  }

  /// For a key that names another target. `prefix` makes "system/name" of its value.
  void check_reference(const Setting& reference, std::string_view prefix) const {
    const auto name = fmt::format("{}{}", prefix, reference.text());
    // Discovery may add the target later.
    if (reference.text().empty() || names_.contains(name) || !config_->templates.empty()) return;
    reference.warn(fmt::format("the configuration has no target {}; correct the name, or add that target",
                               config::quote(name)));
  }

  using TwoNames = std::pair<std::string, std::string>;
  const config::Config* config_;
  std::map<TwoNames, const config::TargetConfig*> loaded_;  ///< by file and path
  std::set<std::string> names_;                             ///< "system/name"
  std::map<TwoNames, std::string> owners_;                  ///< the first target, by system and member
};

}  // namespace

std::vector<config::Problem> setting_warnings(const config::Config& config,
                                              const std::vector<rules::RuleGroup>& rules) {
  if (!config.text) return {};
  SettingChecker checker(config);
  auto out = checker.check_file(config.file, *config.text, alert_names(rules).get());
  for (const auto& file : config.target_files)
    std::ranges::move(checker.check_file(file.path, *file.text, nullptr), std::back_inserter(out));
  if (const auto count = out.size(); count > kMaxSettingWarnings) {
    out.resize(kMaxSettingWarnings);
    out.push_back({.file = config.file,
                   .line = 0,
                   .column = 0,
                   .path = "",
                   .text = fmt::format("{} settings have warnings; only the first {} are listed", count,
                                       kMaxSettingWarnings)});
  }
  return out;
}

}  // namespace qw
