#include "daemon/alerting/rules/verdict_link.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/levels.hpp"
#include "daemon/alerting/rules/saved_consumers.hpp"
#include "daemon/alerting/rules/saved_lag.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

constexpr std::string_view kProblemsRule = "quorumwatch problems";
constexpr Millis kLongestPromptHold = 300'000;
/// Later times would overflow a WallTime.
constexpr Millis kLatestStart = 1LL << 43;

WallTime stored_time(Millis time) {
  return WallTime(std::chrono::milliseconds(std::clamp<Millis>(time, 0, kLatestStart)));
}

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

ActiveAlert pack_problem(const health::Episode& episode, const health::Problem& problem, Millis now) {
  const auto millis = [](double seconds) { return std::to_string(std::llround(seconds * 1000)); };
  ActiveAlert out;
  out.labels = problem.labels;
  out.labels.set("alertname", problem.code->name);
  out.active_at = now;
  out.value = problem.value.value_or(-1);
  out.system = problem.target.system;
  out.target = problem.target.name;
  out.annotations = {{"description", problem.text},
                     {"first_step", problem.first_step},
                     {"sides", problem.sides},
                     {"subject", problem.subject},
                     {"metric", problem.metric},
                     {"witnesses", fmt::to_string(fmt::join(problem.witnesses, "\n"))},
                     {"impact", std::string(name(problem.impact))},
                     {"reported", problem.is_headline                        ? "headline"
                                  : problem.stage == health::Stage::reported ? "detail"
                                                                             : ""},
                     {"since", millis(seconds(problem.since.time_since_epoch()))},
                     {"last_observed", millis(seconds(problem.last_observed.time_since_epoch()))},
                     {"lasted", millis(problem.lasted)},
                     {"failing", millis(episode.failing)},
                     {"blind", millis(episode.blind)},
                     {"longest_gap", millis(episode.longest_gap)},
                     {"stay", millis(episode.stay)},
                     {"unconfirmed", millis(problem.unconfirmed)},
                     {"precision", problem.precision},
                     {"partial", problem.is_partial ? "1" : ""},
                     {"worsened", fmt::to_string(fmt::join(problem.notified.alerts, ","))},
                     {"notified_extent", millis(problem.notified.extent)},
                     {"notified_ago", millis(problem.notified.ago)},
                     {"backlog", problem.backlog ? fmt::format("{:.0f}", *problem.backlog) : ""}};
  return out;
}

/// What a packed problem and a real alert have in common. `added` names the labels that are not the
/// problem's.
health::Problem problem_from(const ActiveAlert& alert, const health::Code& code, Millis since,
                             const Labels& added) {
  health::Problem out;
  out.code = &code;
  out.target = {.system = alert.system, .name = alert.target};
  for (const auto& [name, value] : alert.labels) {
    if (name != "alertname" && added.get(name).empty()) out.labels.set(name, value);
  }
  out.text = alert.annotations.get("description");
  out.first_step = alert.annotations.get("first_step");
  out.sides = alert.annotations.get("sides");
  out.impact = code.impact;
  out.wait = code.wait;
  out.since = stored_time(since);
  return out;
}

health::Episode unpack_problem(const ActiveAlert& alert) {
  const auto* const code = health::find_code(alert.labels.get("alertname"));
  if (code == nullptr) return {};
  const auto& fields = alert.annotations;
  const auto millis = [&fields](std::string_view name) { return parse_int64(fields.get(name)).value_or(0); };
  const auto duration = [&](std::string_view name) {
    return static_cast<double>(std::max<Millis>(millis(name), 0)) / 1000;
  };

  auto problem = problem_from(alert, *code, millis("since"), {});
  // Release 0.4.0 stored only when the problem was saved.
  problem.last_observed = stored_time(parse_int64(fields.get("last_observed")).value_or(alert.active_at));
  problem.subject = fields.get("subject");
  problem.metric = fields.get("metric");
  for (const auto witness : split(fields.get("witnesses"), '\n')) {
    if (!witness.empty()) problem.witnesses.emplace(witness);
  }
  if (alert.value >= 0) problem.value = alert.value;
  if (fields.get("impact") == name(health::Impact::blind)) problem.impact = health::Impact::blind;
  if (!fields.get("reported").empty()) problem.stage = health::Stage::reported;
  problem.is_headline = fields.get("reported") == "headline";
  problem.lasted = duration("lasted");
  problem.unconfirmed = duration("unconfirmed");
  problem.precision = fields.get("precision");
  problem.is_partial = !fields.get("partial").empty();
  problem.notified = {.extent = duration("notified_extent"), .ago = duration("notified_ago")};
  if (const auto alerts = split(fields.get("worsened"), ','); !alerts.empty())
    problem.notified.alerts.assign(alerts.begin(), alerts.end());
  if (const auto backlog = parse_int64(fields.get("backlog")))
    problem.backlog = static_cast<double>(*backlog);
  return {.problems = {std::move(problem)},
          .failing = duration("failing"),
          .blind = duration("blind"),
          .longest_gap = duration("longest_gap"),
          .stay = duration("stay")};
}

health::Episode episode_of_alert(const ActiveAlert& alert, const health::Code& code, const Labels& added,
                                 Millis now) {
  auto problem = problem_from(alert, code, alert.active_at, added);
  // The rule adds the name of the target again.
  if (const auto colon = problem.text.find(": "); !alert.target.empty() && colon != std::string::npos)
    problem.text.erase(0, colon + 2);
  problem.lasted = static_cast<double>(std::max<Millis>(now - alert.active_at, 0)) / 1000;
  problem.last_observed = stored_time(alert.unknown_since.value_or(now));
  problem.is_headline = alert.state == AlertState::firing;
  if (problem.is_headline) problem.stage = health::Stage::reported;
  if (code.is_measured()) {
    problem.subject = health::journal_subject(problem.labels);
    problem.precision = "at least";
    // The value of these rules was a flag, so only the stored text has the measurement.
    const bool is_flag = code.metric == metric::kConsumerStatus || code.metric == metric::kRttLossConfirmed ||
                         code.metric.starts_with(metric::kClockPrefix);
    problem.value = is_flag ? 0 : alert.value;
  }
  return {.problems = {std::move(problem)}};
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
  policy.explain = settings.explain;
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

SavedRule pack_problems(std::span<const std::shared_ptr<const health::Episodes>> state, Millis now) {
  SavedRule out{.group = "", .rule = std::string(kProblemsRule), .labels = "", .alerts = {}};
  for (const auto& episodes : state) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (!problem.code->alert.empty()) out.alerts.push_back(pack_problem(episode, problem, now));
      }
    }
  }
  return out;
}

void restore_problems(RuleEngine& engine, const SavedState& state, const GroupSettings& settings) {
  std::vector<health::Episode> episodes;
  const auto add = [&](health::Episode episode, const ActiveAlert& stored) {
    if (stored.is_expired) health::expire(episode, engine.verdict().policy());
    episodes.push_back(std::move(episode));
  };
  const auto packed = std::ranges::find(state.rules, kProblemsRule, &SavedRule::rule);
  std::set<std::string_view> packed_codes;
  if (packed != state.rules.end()) {
    for (const auto& alert : packed->alerts) {
      add(unpack_problem(alert), alert);
      packed_codes.insert(alert.labels.get("alertname"));
    }
    unpack_lag(*packed, engine.verdict().lag_bounds());
    unpack_consumers(*packed, engine.verdict());
  }
  keep_pages_of_lost_messages(state, engine.verdict());
  // Up to 0.5.0, lag, consumers, clocks and packet loss had alerts, but no problems.
  const auto stands_for_problem = [&](const health::Code& code) {
    return packed == state.rules.end() || (code.is_measured() && !packed_codes.contains(code.name));
  };
  visit_verdict_rules(engine, [&](const Rule& rule, const auto& codes, const auto&... /*place*/) {
    auto added = settings.scrape_labels ? *settings.scrape_labels : Labels();
    for (const auto& label : rule.labels) added.set(label.name, label.text.text());
    for (const auto& saved : state.rules) {
      if (saved.rule != rule.name || saved.labels != print_labels_of(rule)) continue;
      for (const auto& alert : saved.alerts) {
        if (alert.state == AlertState::inactive) continue;
        // An alert does not state its code. The first round ends those that do not apply.
        for (const auto* code : codes) {
          if (stands_for_problem(*code)) add(episode_of_alert(alert, *code, added, state.at), alert);
        }
      }
    }
  });
  engine.verdict().restore(std::move(episodes));
}

}  // namespace qw::rules
