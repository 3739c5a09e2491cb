#include "daemon/alerting/rules/explain_summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/health/consumer_limits.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/promql/printer.hpp"
#include "daemon/alerting/rules/comparison_text.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

std::string spoken_millis(Millis duration) {
  return spoken_duration(std::ceil(static_cast<double>(std::max<Millis>(duration, 0)) / 1000));
}

/// Whether two label sets agree on every label that both have.
bool is_same_subject(const Labels& one, const Labels& other) {
  return std::ranges::all_of(one, [&other](const Labels::Pair& pair) {
    const auto value = other.get(pair.first);
    return value.empty() || value == pair.second || pair.first == "severity";
  });
}

/// Greater for the series that is closer to raising the alert.
auto closeness_of(const Comparison& comparison) {
  const auto limit = comparison.limit.value_or(0);
  const auto distance =
      std::abs(comparison.value - limit) / std::max(std::abs(comparison.value), std::abs(limit));
  const bool is_comparable = comparison.limit && std::isfinite(distance);
  const bool is_met = comparison.is_met();
  const double excess = is_comparable ? (is_met ? distance : -distance) : 0;
  return std::tuple(is_met, comparison.removed_by == nullptr && comparison.limit, is_comparable,
                    comparison.limit.has_value(), excess);
}

/// Null if none is about the subject.
const Comparison* closest_comparison(const Comparisons& all, const Labels& subject) {
  const Comparison* best = nullptr;
  for (const auto& found : all.found) {
    if (is_same_subject(found.labels, subject) &&
        (best == nullptr || closeness_of(found) > closeness_of(*best)))
      best = &found;
  }
  return best;
}

/// The rule of one of the verdict's alerts compares no measurement. If the alert has a threshold in the
/// configuration, this expression makes the same comparison as the verdict. Otherwise null.
promql::ExprPtr threshold_expression(const Rule& rule) {
  const auto specs = threshold_specs();
  const auto spec = std::ranges::find(specs, std::string_view(rule.name), &ThresholdSpec::alert);
  if (spec == specs.end()) return nullptr;
  const auto* const op = spec->threshold == Threshold::retention_margin ? "<" : ">";
  auto text = fmt::format("{} {} {}", spec->metric, op, spec->family.name);
  if (spec->fallback)
    text += fmt::format(" or {} {} {} unless {}", spec->metric, op, *spec->fallback, spec->family.name);
  if (spec->threshold == Threshold::no_leader) {
    // The `for` of an override replaces this threshold.
    if (rule.verdict_wait) return nullptr;
    text = fmt::format("{} > {}", metric::kLeaderAbsentSeconds, spec->metric);
  }
  auto parsed = promql::parse(text);
  return parsed ? std::move(*parsed) : nullptr;
}

class AlertSummary {
 public:
  AlertSummary(const EngineSnapshot& of_alert, const promql::Source& source, const ExplainContext& context)
      : source_(&source), context_(&context), group_(&of_alert.front()), known_(&group_->rules.front()) {
    choose_alert(of_alert);
    choose_problem();
    if (alert_ != nullptr || problem_ == nullptr) return;
    for (const auto& group : of_alert) {
      for (const auto& known : group.rules) {
        if (std::ranges::count(known.rule->codes, problem_->code->id) > 0)
          std::tie(group_, known_) = std::pair(&group, &known);
      }
    }
  }

  std::string write() {
    if (rule().codes.empty()) {
      describe_rule(*rule().expr);
    } else if (problem_ != nullptr) {
      describe_problem();
    } else {
      describe_absent_problem();
    }
    if (!known_->health.error.empty()) {
      clauses_.emplace_back("the last evaluation of its rule failed");
    } else if (alert_ != nullptr) {
      clauses_.push_back(progress_of_alert());
    } else if (!outlook_.empty()) {
      clauses_.push_back(outlook_);
    }
    if (const auto note = suppression_note(suppression_); !note.empty())
      clauses_.push_back(fmt::format("it is {}", note));
    if (clauses_.size() > 1) clauses_.back().insert(0, "and ");
    return fmt::format("{} is {}: {}.", on_one_line(rule().name),
                       alert_ != nullptr ? name(alert_->state) : "not firing", fmt::join(clauses_, ", "));
  }

 private:
  const Rule& rule() const { return *known_->rule; }

  /// A firing alert before a pending one, and then the oldest.
  void choose_alert(const EngineSnapshot& of_alert) {
    const auto rank = [](const ActiveAlert& alert) { return std::pair(alert.state, -alert.active_at); };
    for (const auto& group : of_alert) {
      for (const auto& known : group.rules) {
        for (std::size_t i = 0; i < known.states->all().size(); ++i) {
          const auto& alert = *known.states->all()[i].alert;
          if (alert.state == AlertState::inactive || !context_->includes(alert.labels)) continue;
          if (alert_ != nullptr && rank(alert) <= rank(*alert_)) continue;
          std::tie(group_, known_, alert_) = std::tuple(&group, &known, &alert);
          suppression_ = known.suppressions.at(i);
        }
      }
    }
  }

  /// That of the alert, or else the one that is closest to being reported.
  void choose_problem() {
    const auto rank = [](const health::Problem& problem) {
      return std::tuple(problem.stage, problem.state == health::State::failing,
                        problem.lasted - problem.wait);
    };
    for (const auto* problem :
         health::problems_of_alert(context_->problems, rule().name, context_->target, context_->consumer)) {
      if (alert_ != nullptr && !is_same_subject(subject_of(*problem), alert_->labels)) continue;
      if (problem_ == nullptr || rank(*problem) > rank(*problem_)) problem_ = problem;
    }
  }

  static Labels subject_of(const health::Problem& problem) {
    if (problem.target.name.empty()) return problem.labels;
    auto labels = health::identity_of(problem);
    labels.set("system", problem.target.system);
    labels.set("target", problem.target.name);
    return labels;
  }

  const Tuning* tuning_of(const TargetId& target) const {
    for (const auto& round : context_->rounds) {
      if (round->target == target) return round->tuning.get();
    }
    return nullptr;
  }

  std::string for_target() const {
    if (!context_->consumer.empty()) return " for " + on_one_line(context_->consumer);
    return context_->target.empty() ? "" : " for " + on_one_line(context_->target);
  }

  void describe_comparison(const Comparison& comparison) {
    const auto place = fmt::format("{}:{}", on_one_line(group_->file), rule().place.line);
    clauses_.push_back(describe_value(comparison));
    clauses_.push_back(describe_limit(comparison, place, tuning_of(target_named_by(comparison.labels))));
  }

  void describe_rule(const promql::Expr& expr) {
    const auto all = find_comparisons(expr, *source_, *context_);
    if (const auto* closest = closest_comparison(all, alert_ != nullptr ? alert_->labels : Labels())) {
      describe_comparison(*closest);
      outlook_ = outlook_of(*closest, rule().hold);
    } else if (alert_ != nullptr) {
      clauses_.push_back(fmt::format("its last value was {}{}", promql::print_value(alert_->value),
                                     name_subject(alert_->labels)));
    } else if (all.empty.empty()) {
      clauses_.push_back(known_->health.at ? "the last evaluation of its rule raised no alert" + for_target()
                                           : "its rule has not been evaluated yet");
    } else {
      std::set<std::string> operands;
      for (const auto* operand : all.empty) operands.insert(quote_expression(*operand));
      clauses_.push_back(fmt::format("there is no value of {}{}", name_some(operands, 2), for_target()));
    }
  }

  /// For a series that has no alert.
  std::string outlook_of(const Comparison& comparison, Millis wait) const {
    if (!comparison.limit || (std::isinf(*comparison.limit) && !comparison.is_met()))
      return "this comparison cannot raise the alert";
    if (comparison.is_met()) {
      return comparison.removed_by != nullptr
                 ? describe_removal(*comparison.removed_by)
                 : "the last evaluation of its rule raised no alert for this series";
    }
    return fmt::format(
        "the alert is waiting for the value to be {}{}{}", describe_relation(comparison.op),
        wait > 0 ? " for " + spoken_millis(wait) : "",
        comparison.removed_by != nullptr ? "; " + describe_removal(*comparison.removed_by) : "");
  }

  void describe_absent_problem() {
    const auto expr = threshold_expression(rule());
    const auto all = expr ? find_comparisons(*expr, *source_, *context_) : Comparisons();
    const auto* const closest = closest_comparison(all, alert_ != nullptr ? alert_->labels : Labels());
    if (closest != nullptr) describe_comparison(*closest);
    const auto& code = health::code_of(rule().codes.front());
    const auto& overridden = rule().verdict_wait;
    const double wait = overridden ? static_cast<double>(*overridden) / 1000 : code.wait;
    if (closest != nullptr && code.is_measured() && !closest->is_met()) {
      outlook_ = outlook_of(*closest, std::llround(wait * 1000));
      return;
    }
    clauses_.push_back("the daemon observes no problem of this kind" + for_target());
    if (!all.found.empty()) return;
    // The finder times a consumer's pause before it reports a problem, so these codes have no wait.
    if (code.id == ProblemCode::consumer_stopped || code.id == ProblemCode::consumer_hung) {
      const bool is_stop = code.id == ProblemCode::consumer_stopped;
      outlook_ = fmt::format(
          "the alert is waiting for a consumer that is expected to run to have a backlog and no {} for at "
          "least {}",
          is_stop ? "members" : "progress",
          spoken_duration(
              std::max(wait, is_stop ? health::kLongestDesertion : seconds(kLongestConsumerPause))));
      return;
    }
    outlook_ = fmt::format(
        "the alert is waiting for one {} ({}){}",
        wait == 0 ? "of any duration" : "that lasts " + spoken_duration(wait),
        overridden ? "`for`, set in rules.overrides" : "built-in default, which the daemon may adjust",
        extra_wait());
  }

  void describe_problem() {
    const auto& problem = *problem_;
    const auto subject = subject_of(problem);
    // The threshold of a missing leader is the problem's wait.
    const auto expr =
        rule().name == spec_of(Threshold::no_leader).alert ? nullptr : threshold_expression(rule());
    const auto all = expr ? find_comparisons(*expr, *source_, *context_) : Comparisons();
    const auto* const measured = closest_comparison(all, subject);
    if (measured != nullptr) describe_comparison(*measured);

    const auto lasted = spoken_duration(std::round(problem.lasted));
    const auto named = measured != nullptr ? "" : name_subject(subject);
    clauses_.push_back(problem.state == health::State::failing
                           ? fmt::format("the problem{} has lasted {}", named, lasted)
                           : fmt::format("the problem{} was last observed {} ago", named,
                                         spoken_duration(std::round(problem.absent))));
    clauses_.push_back(fmt::format("the {} is {} ({})", measured != nullptr ? "wait" : "threshold",
                                   spoken_duration(problem.wait),
                                   health::describe_wait_origin(problem, tuning_of(problem.target))));
    outlook_ = outlook_of(problem);
  }

  std::string outlook_of(const health::Problem& problem) const {
    if (problem.stage == health::Stage::hidden)
      return std::string(health::describe_hiding(problem.hidden_by));
    if (problem.stage == health::Stage::waiting) {
      if (problem.state != health::State::failing) return "the alert is waiting for it to be observed again";
      return "the alert is waiting for the problem to last that long" + extra_wait();
    }
    return "the problem is due, but " + health::describe_progress(problem);
  }

  std::string extra_wait() const {
    const double hold = rule().verdict_wait ? 0 : health::code_of(rule().codes.front()).hold;
    return hold > 0 ? " and then another " + spoken_duration(hold) : "";
  }

  std::string progress_of_alert() const {
    const auto now = context_->now;
    if (alert_->unknown_since)
      return fmt::format("the alert keeps its state because it has had no data for {}",
                         spoken_millis(now - *alert_->unknown_since));
    if (alert_->state == AlertState::pending)
      return fmt::format("the alert fires in {} if this continues",
                         spoken_millis(alert_->active_at + rule().hold - now));
    if (alert_->keep_firing_since)
      return fmt::format("keep_firing_for keeps the alert firing for another {}",
                         spoken_millis(*alert_->keep_firing_since + rule().keep_firing - now));
    return "the alert has been firing for " + spoken_millis(now - alert_->fired_at.value_or(now));
  }

  const promql::Source* source_;
  const ExplainContext* context_;
  const GroupSnapshot* group_;
  const RuleSnapshot* known_;           ///< the rule that the sentence is about
  const ActiveAlert* alert_ = nullptr;  ///< null if none is pending or firing
  const health::Problem* problem_ = nullptr;
  Suppression suppression_ = Suppression::none;
  std::vector<std::string> clauses_;
  std::string outlook_;  ///< the last clause if there is no alert
};

}  // namespace

std::string summarize_alert(const EngineSnapshot& of_alert, const promql::Source& source,
                            const ExplainContext& context) {
  return AlertSummary(of_alert, source, context).write();
}

}  // namespace qw::rules
