#include "daemon/alerting/rules/state_migration.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "daemon/alerting/rules/saved_consumers.hpp"
#include "daemon/alerting/rules/saved_problems.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

/// A problem that had its own code and alert up to 0.7.0.
struct RemovedCode {
  std::string_view name, alert;
  ProblemCode successor;
};
constexpr RemovedCode kRemovedCodes[] = {
    {"no_majority", "QuorumwatchNoMajority", ProblemCode::quorum_lost},
    {"group_split", "QuorumwatchGroupSplit", ProblemCode::split_brain},
    {"metadata_split", "QuorumwatchMetadataSplit", ProblemCode::split_brain},
};

void give_successor(ActiveAlert& record, ProblemCode successor) {
  const bool is_split = successor == ProblemCode::split_brain;
  record.labels.set("alertname", health::code_of(successor).name);
  if (is_split) record.labels.set("kind", "unfenced");
  record.annotations.set("metric", is_split ? metric::kSplitBrain : metric::kQuorumFailuresTolerated);
}

void replace_removed_codes(SavedRule& problems) {
  for (auto& record : problems.alerts) {
    const auto* const removed =
        std::ranges::find(kRemovedCodes, record.labels.get("alertname"), &RemovedCode::name);
    if (removed != std::end(kRemovedCodes)) give_successor(record, removed->successor);
  }
}

/// Up to 0.7.0, the alerts of these pages also had a warning level, with a code of its own.
struct RemovedWarning {
  std::string_view name;
  ProblemCode page;
};
constexpr RemovedWarning kRemovedWarnings[] = {{"consumer_inactive", ProblemCode::consumer_stopped},
                                               {"consumer_stalled", ProblemCode::consumer_hung}};

/// The stored problem waits again, and is reported once a probe finds that the consumer is late.
void continue_as_lag_warning(ActiveAlert& record) {
  std::vector<Labels::Pair> labels(record.labels.begin(), record.labels.end());
  std::erase_if(labels, [](const Labels::Pair& label) { return label.first == "status"; });
  record.labels = Labels(std::move(labels));
  record.labels.set("alertname", health::code_of(ProblemCode::consumer_lagging).name);
  record.annotations.set("reported", "");
  record.annotations.set("metric", metric::kConsumerLagSeconds);
}

bool is_page(const ActiveAlert& alert) {
  return health::severity_of_label(alert.labels.get("severity")) == health::Severity::critical;
}

/// A warning that an override has made a page continues as that page.
void replace_removed_warning(const RemovedWarning& removed, const SavedState& state, SavedRule& problems) {
  const auto& page = health::code_of(removed.page);
  const auto consumer_of = [](const ActiveAlert& alert) {
    return std::tuple(alert.system, alert.target,
                      consumer_key(alert.labels.get("consumer_group"), alert.labels.get("topic")));
  };
  std::set<std::tuple<std::string, std::string, std::uint64_t>> raised;
  for (const auto& saved : state.rules) {
    if (saved.rule != page.alert) continue;
    for (const auto& alert : saved.alerts) {
      if (alert.state == AlertState::firing && is_page(alert)) raised.insert(consumer_of(alert));
    }
  }
  for (const auto& record : problems.alerts) {
    if (record.labels.get("alertname") == page.name) raised.erase(consumer_of(record));
  }
  for (auto& record : problems.alerts) {
    if (record.labels.get("alertname") != removed.name) continue;
    if (raised.contains(consumer_of(record))) {
      record.labels.set("alertname", page.name);
    } else {
      continue_as_lag_warning(record);
    }
  }
}

/// Up to 0.7.0, the alert had two rules, to which an override gave the same labels.
void merge_link_faults(SavedState& state) {
  SavedRule* first = nullptr;
  for (auto& saved : state.rules) {
    if (saved.rule != "QuorumwatchLinkFault") continue;
    if (first == nullptr) {
      first = &saved;
    } else if (saved.labels == first->labels) {
      std::ranges::move(std::exchange(saved.alerts, {}), std::back_inserter(first->alerts));
      // Of two alerts with the same labels, the last is restored.
      std::ranges::stable_sort(first->alerts, {}, [](const ActiveAlert& alert) { return alert.state; });
    }
  }
}

/// The loaded rule that continues the saved one, or null. A rule that is alone with its name may have another
/// severity.
const Rule* find_loaded_rule(const RuleEngine& engine, std::string_view name, std::string_view labels) {
  std::vector<const Rule*> named;
  for (std::size_t i = 0; i < engine.size(); ++i) {
    for (const auto& rule : engine.group(i).group().rules) {
      if (rule->name != name) continue;
      if (print_labels_of(*rule) == labels) return rule.get();
      named.push_back(rule.get());
    }
  }
  return named.size() == 1 ? named.front() : nullptr;
}

/// Releases up to 0.3.0 saved only alerts, and 0.4.0 and 0.5.0 did so for lag, consumers, clocks and loss.
void add_problems_of_alerts(const SavedState& state, const RuleEngine& engine, const GroupSettings& settings,
                            bool has_problems, SavedRule& problems) {
  std::set<std::string, std::less<>> saved_codes;
  for (const auto& record : problems.alerts) saved_codes.emplace(record.labels.get("alertname"));

  for (const auto& saved : state.rules) {
    const auto* const removed = std::ranges::find(kRemovedCodes, saved.rule, &RemovedCode::alert);
    const bool is_removed = removed != std::end(kRemovedCodes);
    const auto name = is_removed ? health::code_of(removed->successor).alert : std::string_view(saved.rule);
    const auto* const rule = find_loaded_rule(engine, name, saved.labels);
    if (rule == nullptr) continue;
    auto added = settings.scrape_labels ? *settings.scrape_labels : Labels();
    for (const auto& label : rule->labels) added.set(label.name, label.text.text());

    // An alert does not state its code. The first round ends those that do not apply.
    for (const auto id : rule->codes) {
      const auto* const code = &health::code_of(id);
      const bool is_saved = has_problems && (!code->is_measured() || saved_codes.contains(code->name));
      if (is_saved || (is_removed && code->id != removed->successor)) continue;
      const bool may_be_removed_warning =
          print_labels_of(*rule) != saved.labels &&
          std::ranges::count(kRemovedWarnings, code->id, &RemovedWarning::page) > 0;
      for (const auto& alert : saved.alerts) {
        if (alert.state == AlertState::inactive) continue;
        problems.alerts.push_back(pack_problem_of(alert, *code, added, state.at));
        if (is_removed) give_successor(problems.alerts.back(), code->id);
        if (may_be_removed_warning && !is_page(alert)) continue_as_lag_warning(problems.alerts.back());
      }
    }
  }
}

/// Up to 0.7.0, the rule of a warning about a member had the hold, so only its alert shows that it has
/// passed.
void restart_holds(const SavedState& state, SavedRule& problems) {
  const auto key_of = [](std::string_view name, const ActiveAlert& alert) {
    return std::tuple(name, alert.system, alert.target, alert.labels.get("member"));
  };
  std::set<decltype(key_of("", {}))> firing;
  for (const auto& saved : state.rules) {
    for (const auto& alert : saved.alerts) {
      if (alert.state == AlertState::firing) firing.insert(key_of(saved.rule, alert));
    }
  }
  for (auto& record : problems.alerts) {
    const auto* const code = health::find_code(record.labels.get("alertname"));
    if (code != nullptr && code->hold > 0 && record.annotations.get("pending").empty() &&
        !record.annotations.get("reported").empty() && !firing.contains(key_of(code->alert, record)))
      record.annotations.set("pending", "0");
  }
}

/// Releases up to 0.6.0 saved no history of consumers. One whose lost messages page counts as in use, so that
/// the page stays.
void add_histories_of_pages(const SavedState& state, SavedRule& problems) {
  std::map<TargetId, std::vector<health::ConsumerHistory>> paging;
  for (const auto& saved : state.rules) {
    if (saved.rule != "QuorumwatchMessagesLost") continue;
    for (const auto& alert : saved.alerts) {
      if (alert.state != AlertState::firing || alert.labels.get("severity") != "critical") continue;
      auto& history = paging[{alert.system, alert.target}].emplace_back();
      history.key = consumer_key(alert.labels.get("consumer_group"), alert.labels.get("topic"));
      history.has_recurred = true;
    }
  }
  for (const auto& record : problems.alerts) {
    if (record.labels.get("alertname") == kHistoryRecord) paging.erase({record.system, record.target});
  }
  for (auto& [target, histories] : paging)
    pack_consumers({{target, health::merge_histories(nullptr, std::move(histories))}}, state.at, problems);
}

}  // namespace

void migrate_state(SavedState& state, const RuleEngine& engine, const GroupSettings& settings) {
  merge_link_faults(state);
  const bool has_problems = std::ranges::count(state.rules, kProblemsRule, &SavedRule::rule) > 0;
  if (!has_problems) state.rules.push_back(pack_problems({}, state.at));
  auto& problems = *std::ranges::find(state.rules, kProblemsRule, &SavedRule::rule);

  replace_removed_codes(problems);
  for (const auto& removed : kRemovedWarnings) replace_removed_warning(removed, state, problems);
  add_problems_of_alerts(state, engine, settings, has_problems, problems);
  restart_holds(state, problems);
  add_histories_of_pages(state, problems);
}

}  // namespace qw::rules
