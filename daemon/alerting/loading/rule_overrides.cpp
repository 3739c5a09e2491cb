#include "daemon/alerting/loading/rule_overrides.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <utility>

#include "config/problems.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/alerting/notify/notifier.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/rules/fingerprint.hpp"
#include "daemon/alerting/rules/scraped_series.hpp"
#include "daemon/alerting/rules/shipped_rules.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

constexpr std::string_view kPrefix = "Quorumwatch";

/// Alerts of release 0.7.0, and the alerts that report their faults.
constexpr std::pair<std::string_view, std::string_view> kRemovedAlerts[] = {
    {"GossipViewsDiffer", "ViewsDiffer"},
    {"GroupSplit", "SplitBrain"},
    {"MetadataSplit", "SplitBrain"},
    {"NoMajority", "QuorumLost"},
    {"ReplicationHidden", "MonitoringIncomplete"}};

std::string explain_unknown_alert(const std::string& name, const std::vector<std::string_view>& known) {
  if (name == notify::kWatchdog || name == notify::kWatchdog.substr(kPrefix.size()))
    return fmt::format("{} is not a rule; use alerting.watchdog or alerting.relabel", name);
  if (known.empty()) return "no alerting rules are loaded; remove the override, or rules.builtin: false";
  // Compare without the common prefix. It is often omitted, and it would make all short names look alike.
  const auto stem = [](std::string_view alert) {
    return alert.starts_with(kPrefix) ? alert.substr(kPrefix.size()) : alert;
  };
  for (const auto& [removed, replacement] : kRemovedAlerts) {
    if (stem(name) != removed) continue;
    return fmt::format(
        "the alert {0}{1} was replaced by {0}{2}, which also covers other systems; remove the override, or "
        "move it to that alert",
        kPrefix, removed, replacement);
  }
  std::vector<std::string_view> stems(known.size());
  std::ranges::transform(known, stems.begin(), stem);
  auto near = nearest(stem(name), stems);
  if (near) {
    near = *std::ranges::find(known, *near, stem);
  } else if (!name.starts_with(kPrefix)) {
    near = nearest(name, known);
  }
  return fmt::format("unknown alert {}; {}", config::quote(name),
                     near ? fmt::format("did you mean '{}'?", *near)
                          : std::string("`quorumwatch rules` prints the built-in alerts"));
}

void set_expression(rules::Rule& rule, std::string text) {
  auto parsed = promql::parse(text);
  if (!parsed) return;
  rule.expr = std::move(*parsed);
  rule.text = std::move(text);
}

/// A page is folded only under a page, and a warning under any alert.
void fold_by_severity(rules::Rule& rule, std::string_view severity) {
  const bool is_page = severity == "critical";
  if (!is_page && severity != "warning" && severity != "info") return;
  const auto from = fmt::format("{}{}", metric::kFoldedPrefix, is_page ? "warning" : "critical");
  const auto to = fmt::format("{}{}", metric::kFoldedPrefix, is_page ? "critical" : "warning");
  set_expression(rule, boost::replace_all_copy(rule.text, from, to));
}

/// In the rules for Prometheus, the condition of a page is in a recording rule.
void fold_conditions(const rules::Rule& alert, std::string_view severity,
                     std::vector<rules::RulePtr>& group) {
  for (auto& rule : group) {
    if (!rule->name.starts_with(rules::kScrapedPrefix) || !alert.text.contains(rule->name)) continue;
    auto folded = std::make_shared<rules::Rule>(*rule);
    fold_by_severity(*folded, severity);
    rule = std::move(folded);
  }
}

/// The two levels of a cause or of a measurement become one alert if an override gives them the same labels.
/// As two, one could resolve the alert of the other.
void add_or_merge(std::vector<rules::RulePtr>& all, rules::RulePtr rule) {
  if (all.empty() || all.back()->name != rule->name || all.back()->codes.empty() || rule->codes.empty() ||
      health::code_of(rule->codes.front()).hold > 0 ||
      rules::print_labels_of(*all.back()) != rules::print_labels_of(*rule)) {
    all.push_back(std::move(rule));
    return;
  }
  const auto& page = *all.back();
  auto merged = std::make_shared<rules::Rule>(*rule);
  merged->codes.insert(merged->codes.begin(), page.codes.begin(), page.codes.end());
  // For Prometheus, the expression and the annotations select either problem.
  set_expression(*merged, fmt::format("{} or {}", page.text, rule->text));
  const auto own = health::code_of(rule->codes.front()).name;
  const auto both = fmt::format("code=~'{}|{}'", own, health::code_of(page.codes.front()).name);
  for (auto& annotation : merged->annotations) {
    const auto text = boost::replace_all_copy(annotation.text.text(), fmt::format("code='{}'", own), both);
    annotation.text = rules::Template::parse(text).value_or(annotation.text);
  }
  all.back() = std::move(merged);
}

rules::RulePtr with_override(const rules::Rule& rule, const config::RuleOverride& change,
                             std::vector<rules::RulePtr>& earlier) {
  auto out = std::make_shared<rules::Rule>(rule);
  if (change.hold) out->hold = std::chrono::duration_cast<std::chrono::milliseconds>(*change.hold).count();
  if (change.hold && !rule.codes.empty()) out->verdict_wait = std::exchange(out->hold, 0);
  for (const auto& [name, value] : change.labels) {
    if (name == "severity") {
      fold_by_severity(*out, value);
      fold_conditions(rule, value, earlier);
    }
    std::erase_if(out->labels, [&name](const auto& label) { return label.name == name; });
    // apply_overrides() reports invalid templates.
    out->labels.push_back({.name = name,
                           .text = rules::Template::parse(value).value_or(rules::Template()),
                           .place = rule.place});
  }
  std::ranges::sort(out->labels, {}, &rules::NamedTemplate::name);
  return out;
}

bool has_code_label(const config::TargetConfig& target) {
  const auto has_it = [](const auto& labelled) { return !labelled.labels.get("code").empty(); };
  const auto& tuning = target.common.tuning;
  return tuning && (has_it(*tuning) || std::ranges::any_of(tuning->consumers, has_it));
}

/// For Prometheus: the verdict's gauges rename a user's label `code`, by which Alertmanager may route.
void restore_code_label(rules::RuleGroup& group) {
  for (auto& rule : group.rules) {
    if (rule->codes.empty()) continue;
    auto restored = std::make_shared<rules::Rule>(*rule);
    set_expression(
        *restored,
        fmt::format(
            R"*(max without (exported_code) (label_replace({}, "code", "$1", "exported_code", "(.+)")))*",
            rule->text));
    rule = std::move(restored);
  }
}

std::vector<config::Problem> check_overrides(const config::Config& config,
                                             const std::vector<rules::RuleGroup>& groups) {
  const auto names = alert_names(groups);
  const std::vector<std::string_view> known(names->begin(), names->end());
  config::Problems problems(config.file);
  for (const auto& [name, change] : config.rules.overrides) {
    const config::Place place{.line = change.line, .column = change.column};
    const auto full = std::string(kPrefix) + name;
    if (!names->contains(name) && !names->contains(full))
      problems.add(place, "rules.overrides", explain_unknown_alert(name, known));
    if (!names->contains(name) && config.rules.overrides.contains(full))
      problems.add(place, "rules.overrides",
                   fmt::format("{} is the same alert as {}", config::quote(name), config::quote(full)));
    for (const auto& [label, value] : change.labels) {
      const auto parsed = rules::Template::parse(value);
      if (parsed) continue;
      problems.add(
          place, config::join_path("rules.overrides", name),
          fmt::format("label {}: invalid template: {}", config::quote(label), parsed.error().message));
    }
  }
  return problems.take();
}

}  // namespace

std::vector<config::Problem> apply_overrides(const config::Config& config,
                                             std::vector<rules::RuleGroup>& groups) {
  const auto& overrides = config.rules.overrides;
  const bool uses_code = std::ranges::any_of(config.targets, has_code_label) ||
                         std::ranges::any_of(config.templates, has_code_label);
  if (overrides.empty() && !uses_code) return {};
  auto problems = check_overrides(config, groups);
  const auto names = alert_names(groups);
  std::vector<rules::RuleGroup> kept;
  for (auto& group : groups) {
    const auto before = std::exchange(group.rules, {});
    for (const auto& rule : before) {
      auto found = rule->alerting ? overrides.find(rule->name) : overrides.end();
      // The prefix may be left out, unless another alert has that name.
      if (rule->alerting && found == overrides.end() && rule->name.starts_with(kPrefix)) {
        const auto stem = rule->name.substr(kPrefix.size());
        if (!names->contains(stem)) found = overrides.find(stem);
      }
      if (found == overrides.end()) {
        group.rules.push_back(rule);
      } else if (found->second.enabled) {
        add_or_merge(group.rules, with_override(*rule, found->second, group.rules));
      }
    }
    if (uses_code) restore_code_label(group);
    // A reload replaces only the groups whose fingerprint changed.
    group.fingerprint = rules::fingerprint_of(group);
    if (before.empty() || !group.rules.empty()) kept.push_back(std::move(group));
  }
  groups = std::move(kept);
  return problems;
}

}  // namespace qw
