// The alerts of the verdict join those of the plain rules, so that the outbox and every view have one list.
#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/levels.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/alert_texts.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

constexpr Millis kLongestPromptHold = 300'000;
/// The value of quorumwatch_problem, which the same alert has in Prometheus.
constexpr double kValueOfProblem = 2;

std::map<TargetId, health::PlainAlerts> find_plain_alerts(const RuleEngine& engine) {
  std::map<TargetId, health::PlainAlerts> out;
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (std::size_t number = 0; number < engine.group(i).size(); ++number) {
      const auto& states = engine.group(i).alerts(number);
      if (!states || states->all().empty()) continue;
      const auto& rule = states->rule();
      // A user's rule may read quorumwatch_health, and would then keep itself firing.
      if (!health::is_built_in(rule.name) || rule.text.contains(metric::kHealth) || !rule.codes.empty())
        continue;
      const auto impact = health::impact_of(rule.name, health::Severity::critical);
      for (const auto& entry : states->all()) {
        const auto& alert = *entry.alert;
        if (alert.state == AlertState::inactive || alert.target.empty()) continue;
        auto& of_target = out[{alert.system, alert.target}];
        health::add_level(of_target.levels, impact, health::severity_of_label(alert.labels.get("severity")),
                          /*is_confirmed=*/alert.state == AlertState::firing);
        if (rule.name == "QuorumwatchRebalanceStorm")
          of_target.rebalancing_groups.emplace(alert.labels.get("consumer_group"));
      }
    }
  }
  return out;
}

/// " This was observed from mon-1.", unless the daemon is only known by a loopback address.
std::string describe_observer(const Labels& labels, std::string_view url) {
  auto host = labels.get(labels.get("node").empty() ? "instance" : "node");
  if (host.empty()) host = url;
  if (const auto scheme = host.find("://"); scheme != std::string_view::npos) host.remove_prefix(scheme + 3);
  host = host.substr(0, host.find('/'));
  if (!host.ends_with(']')) host = host.substr(0, host.rfind(':'));
  if (host.empty() || host == "localhost" || host == "[::1]" || host.starts_with("127.")) return "";
  return " This was observed from " + std::string(host) + ".";
}

/// The labels and the annotations of an alert, with what the configuration adds to them.
std::pair<Labels, Labels> complete_alert(health::ProblemAlert alert, const Rule& rule,
                                         const GroupSettings& settings) {
  const auto& row = health::find_alert(alert.code->alert, alert.code->severity);
  for (const auto& [name, value] : settings.scrape_labels ? *settings.scrape_labels : Labels())
    alert.labels.set(name, value);
  std::vector<Labels::Pair> own(alert.labels.begin(), alert.labels.end());
  std::erase_if(own, [&row](const Labels::Pair& label) {
    return !row.is_per_daemon && (label.first == "instance" || label.first == "node" || label.first == "pod");
  });
  const auto data =
      std::make_shared<const TemplateData>(TemplateData{.labels = Labels(std::move(own)),
                                                        .value = kValueOfProblem,
                                                        .external_labels = settings.external_labels,
                                                        .external_url = settings.external_url});
  const auto expanded = [&](const Template& text) {
    return text.expand(data, {.alert = rule.name, .at = 0, .query = nullptr}).value_or("");
  };
  // The summary and the link to the runbook. The other annotations fetch the verdict's texts for Prometheus.
  for (const auto& annotation : rule.annotations) {
    if (!annotation.text.queries()) alert.annotations.set(annotation.name, expanded(annotation.text));
  }
  if (row.names_observer) {
    alert.annotations.set("description", std::string(alert.annotations.get("description")) +
                                             describe_observer(data->labels, settings.external_url));
  }
  name_own_machine(settings.machine, rule.name, data->labels, alert.annotations);
  return {alert_labels(rule, data->labels, expanded), std::move(alert.annotations)};
}

bool is_of_target(const ActiveAlert& alert, const TargetId& target) {
  return alert.target == target.name && alert.system == target.system;
}

}  // namespace

void AlertStates::record(const TargetId& target, std::map<Labels, Labels> firing, Millis at,
                         const DataHealth& health) {
  if (alerts_.empty()) paused_.reset();
  discount_pause(health.paused);
  std::vector<ActiveAlert> begun;
  for (auto& entry : alerts_) {
    if (!is_of_target(*entry.alert, target) || entry.alert->state != AlertState::firing) continue;
    auto alert = *entry.alert;
    if (auto found = firing.extract(alert.labels)) {
      alert.annotations = std::move(found.mapped());
      alert.is_expired = false;
      alert.unknown_since.reset();
    } else if (alert.is_expired && at - health.since < kLeastWatched) {
      // It keeps its start while the verdict confirms the problem again.
      alert.unknown_since = alert.unknown_since.value_or(at);
    } else {
      alert.state = AlertState::inactive;
      alert.resolved_at = at;
      alert.unknown_since.reset();
    }
    const auto stage_of = [](const ActiveAlert& one) {
      return std::tuple(one.state, one.is_expired, one.unknown_since);
    };
    if (stage_of(alert) != stage_of(*entry.alert)) ++transitions_;
    if (alert != *entry.alert) entry.alert = std::make_shared<const ActiveAlert>(std::move(alert));
  }
  for (auto& [labels, annotations] : firing) {
    auto& alert = begun.emplace_back();
    alert.labels = labels;
    alert.annotations = std::move(annotations);
    alert.value = kValueOfProblem;
    alert.state = AlertState::firing;
    alert.fired_at = alert.active_at = at;
    alert.system = target.system;
    alert.target = target.name;
  }
  if (begun.empty()) return;
  restore(std::move(begun));
  paused_ = health.paused;
  ++transitions_;
}

/// Up to 0.7.0, the warnings about members were also saved while they were pending.
void AlertStates::forget_resolved(Millis at) {
  const auto erased = std::erase_if(alerts_, [at](const Entry& entry) {
    return entry.alert->state == AlertState::pending ||
           at - entry.alert->resolved_at.value_or(at) > kResolvedRetention;
  });
  if (erased > 0) ++transitions_;
}

void RuleEngine::update_policy() {
  auto& policy = verdict_->policy();
  policy.keep_without_data = settings_.keep_without_data;
  policy.alerts.clear();
  policy.severities.clear();
  policy.plain_alerts.clear();
  of_verdict_.clear();
  for (const auto& group : groups_) {
    for (std::size_t number = 0; number < group->size(); ++number) {
      const auto& rule = *group->group().rules[number];
      const auto label = std::ranges::find(rule.labels, "severity", &NamedTemplate::name);
      if (label == rule.labels.end()) continue;
      const auto& severity = label->text.text();
      // A template may yield any severity.
      auto& highest = policy.severities[rule.name];
      highest = std::max(highest, severity.contains("{{") ? health::Severity::critical
                                                          : health::severity_of_label(severity));
      if (rule.codes.empty()) {
        policy.plain_alerts[rule.name] = {.severity = severity, .is_prompt = rule.hold <= kLongestPromptHold};
        continue;
      }
      of_verdict_.emplace_back(group.get(), number);
      health::Policy::Alert alert{.severity = severity};
      if (rule.verdict_wait) alert.wait = static_cast<double>(*rule.verdict_wait) / 1000;
      for (const auto id : rule.codes) policy.alerts.emplace(&health::code_of(id), alert);
    }
  }
}

void RuleEngine::record_alerts(const TargetId& target, Millis at, const DataHealth& health) {
  const auto alerts = verdict_->alerts_of(target);
  for (const auto& [group, number] : of_verdict_) {
    const auto& states = *group->alerts(number);
    std::map<Labels, Labels> firing;
    for (const auto& alert : alerts) {
      if (std::ranges::count(states.rule().codes, alert.code->id) > 0)
        firing.insert(complete_alert(alert, states.rule(), settings_));
    }
    const auto fires = [&target](const AlertStates::Entry& entry) {
      return entry.alert->state == AlertState::firing && is_of_target(*entry.alert, target);
    };
    if (!firing.empty() || std::ranges::any_of(states.all(), fires))
      group->record_alerts(number, target, std::move(firing), at, health);
  }
}

void RuleEngine::publish_verdict(store::Store& store, SteadyTime now, Millis at, const DataHealth& health) {
  verdict_->on_alerts(transitions(), [this] { return find_plain_alerts(*this); });
  std::set<TargetId> targets;
  if (std::exchange(has_inherited_alerts_, false)) {
    verdict_->renew();
    for (const auto& [group, number] : of_verdict_) {
      for (const auto& entry : group->alerts(number)->all())
        targets.insert({entry.alert->system, entry.alert->target});
    }
  }
  targets.insert(verdict_->changed().begin(), verdict_->changed().end());
  for (const auto& target : targets) record_alerts(target, at, health);
  for (const auto& round : verdict_->take_series(now)) {
    store.publish(round);
    if (round->samples.empty() && round->number == 1) store.forget(round->target);
  }
}

}  // namespace qw::rules
