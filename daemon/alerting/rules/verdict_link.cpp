#include "daemon/alerting/rules/verdict_link.hpp"

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/levels.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

constexpr Millis kLongestPromptHold = 300'000;

template <class Visit>
void visit_verdict_rules(const RuleEngine& engine, const Visit& visit) {
  for (std::size_t i = 0; i < engine.size(); ++i) {
    const auto& group = engine.group(i);
    for (std::size_t number = 0; number < group.size(); ++number) {
      const auto& rule = *group.group().rules[number];
      if (const auto codes = codes_of(rule); !codes.empty()) visit(rule, codes, group, number);
    }
  }
}

/// The rules that wait aggregate some labels away, but keep the member and the scope.
health::Progress progress_of(const AlertStatesPtr& states, const health::Problem& problem) {
  auto out = health::Progress::absent;
  if (!states) return out;
  for (const auto& entry : states->all()) {
    const auto& alert = *entry.alert;
    const auto agrees = [&](std::string_view label) {
      const auto own = problem.labels.get(label), value = alert.labels.get(label);
      return own.empty() || value.empty() || own == value;
    };
    const bool is_of_other_target = !alert.target.empty() && (alert.target != problem.target.name ||
                                                              alert.system != problem.target.system);
    if (is_of_other_target || !agrees("member") || !agrees("scope")) continue;
    if (alert.state == AlertState::firing) return health::Progress::firing;
    if (alert.state == AlertState::pending) out = health::Progress::pending;
  }
  return out;
}

void add_levels(const AlertStates& states, std::map<TargetId, health::Levels>& into) {
  const auto impact_of_page = health::impact_of(states.rule().name, health::Severity::critical);
  for (const auto& entry : states.all()) {
    const auto& alert = *entry.alert;
    if (alert.state == AlertState::inactive || alert.target.empty()) continue;
    health::add_level(into[{alert.system, alert.target}], impact_of_page,
                      health::severity_of_label(alert.labels.get("severity")),
                      /*is_confirmed=*/alert.state == AlertState::firing);
  }
}

/// A user's rule may read quorumwatch_health, and would then keep itself firing.
std::map<TargetId, health::Levels> levels_of_alerts(const RuleEngine& engine) {
  std::map<TargetId, health::Levels> out;
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (std::size_t number = 0; number < engine.group(i).size(); ++number) {
      const auto& states = engine.group(i).alerts(number);
      if (!states || states->all().empty()) continue;
      const auto& rule = states->rule();
      if (health::is_built_in(rule.name) && !rule.text.contains(metric::kHealth) && codes_of(rule).empty())
        add_levels(*states, out);
    }
  }
  return out;
}

}  // namespace

std::vector<const health::Code*> codes_of(const Rule& rule) {
  std::vector<const health::Code*> out;
  if (!rule.alerting || !rule.text.contains(metric::kProblem)) return out;
  const auto selectors = selectors_of(*rule.expr);
  for (const auto& code : health::codes()) {
    if (code.alert != rule.name) continue;
    const Labels series{{std::string(kNameLabel), std::string(metric::kProblem)},
                        {"code", std::string(code.name)}};
    if (std::ranges::any_of(selectors, [&series](const auto& selector) { return selector.matches(series); }))
      out.push_back(&code);
  }
  return out;
}

void update_policy(RuleEngine& engine, const GroupSettings& settings) {
  auto& policy = engine.verdict().policy();
  policy.keep_without_data = settings.keep_without_data;
  policy.severities.clear();
  policy.plain_alerts.clear();
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (const auto& rule : engine.group(i).group().rules) {
      const auto label = std::ranges::find(rule->labels, "severity", &NamedTemplate::name);
      if (label == rule->labels.end()) continue;
      // A template may yield any severity.
      const std::string_view text = label->text.text();
      auto& highest = policy.severities[rule->name];
      highest = std::max(highest,
                         text.contains("{{") ? health::Severity::critical : health::severity_of_label(text));
      if (codes_of(*rule).empty())
        policy.plain_alerts[rule->name] = {.severity = std::string(text),
                                           .is_prompt = rule->hold <= kLongestPromptHold};
    }
  }
  policy.alerts.clear();
  visit_verdict_rules(engine, [&policy](const Rule& rule, const auto& codes, const ActiveGroup& group,
                                        std::size_t number) {
    const auto severity = std::ranges::find(rule.labels, "severity", &NamedTemplate::name);
    health::Policy::Alert alert{
        .severity = severity == rule.labels.end() ? "" : std::string(severity->text.text()),
        .is_prompt = static_cast<double>(rule.hold) / 1000 <=
                     (codes.front()->severity == health::Severity::warning ? health::kHoldOfWarnings : 0)};
    if (rule.verdict_wait) alert.wait = static_cast<double>(*rule.verdict_wait) / 1000;
    // The group lives until the next configuration, which replaces the policy too.
    if (rule.hold > 0)
      alert.progress = [&group, number](const auto& problem) {
        return progress_of(group.alerts(number), problem);
      };
    for (const auto* code : codes) policy.alerts.emplace(code, alert);
  });
}

void publish_verdict(RuleEngine& engine, store::Store& store, SteadyTime now) {
  engine.verdict().on_alerts(engine.transitions(), [&engine] { return levels_of_alerts(engine); });
  for (const auto& round : engine.verdict().take_series(now)) {
    store.publish(round);
    if (round->samples.empty() && round->number == 1) store.forget(round->target);
  }
}

std::vector<std::size_t> groups_of_verdict(const RuleEngine& engine) {
  return engine.groups_of({}, {std::string(metric::kProblem)});
}

}  // namespace qw::rules
