#include "daemon/alerting/rules/explain.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/health/explanation.hpp"
#include "daemon/alerting/promql/children.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/promql/printer.hpp"
#include "daemon/alerting/rules/explain_summary.hpp"
#include "daemon/alerting/templates/go_format.hpp"
#include "daemon/core/base/shown_name.hpp"

namespace qw::rules {
namespace {

using promql::Expr;

/// Results of one node that are shown.
constexpr std::size_t kMostShown = 10;

bool is_constant(const Expr& expr) {
  return std::holds_alternative<promql::Number>(expr.node) ||
         std::holds_alternative<promql::String>(expr.node);
}

class Tree {
 public:
  Tree(const promql::Source& source, const ExplainContext& context) : source_(source), context_(context) {}

  void write(const Expr& expr, std::size_t depth) {
    const std::string indent(2 * depth, ' ');
    out_ += indent + promql::print(expr) + "\n";
    if (!is_constant(expr)) value(expr, indent + "  = ");
    for (const auto* child : promql::children(expr)) {
      if (!is_constant(*child)) write(*child, depth + 1);
    }
  }
  std::string take() { return std::move(out_); }

 private:
  void value(const Expr& expr, const std::string& start) {
    if (expr.type == promql::ValueType::string) return;
    auto answer = promql::evaluate(expr, source_, context_.now, context_.options);
    if (!answer) {
      out_ += start + "error: " + answer.error().message() + "\n";
    } else if (const auto* scalar = std::get_if<promql::Scalar>(&answer->value)) {
      out_ += start + promql::print_value(scalar->value) + "\n";
    } else if (auto* vector = std::get_if<promql::Vector>(&answer->value)) {
      list(*vector, start,
           [](const promql::VectorSample& sample) { return promql::print_value(sample.value); });
    } else if (auto* matrix = std::get_if<promql::Matrix>(&answer->value)) {
      list(*matrix, start, [](const promql::MatrixSeries& series) {
        return fmt::format("{} samples, latest value {}", series.points.size(),
                           promql::print_value(series.points.back().value));
      });
    }
  }

  template <class All, class Print>
  void list(All& all, const std::string& start, const Print& print) {
    std::erase_if(all, [this](const auto& series) { return !context_.includes(series.labels); });
    if (all.empty()) out_ += start + "nothing\n";
    for (std::size_t i = 0; i < std::min(all.size(), kMostShown); ++i) {
      out_ += fmt::format("{}{} {}\n", start, promql::print(all[i].labels), print(all[i]));
    }
    if (all.size() > kMostShown) out_ += fmt::format("{}... and {} more\n", start, all.size() - kMostShown);
  }

  const promql::Source& source_;
  const ExplainContext& context_;
  std::string out_;
};

class Explanation {
 public:
  Explanation(const promql::Source& source, const ExplainContext& context)
      : source_(source), context_(context) {}

  std::string of(const GroupSnapshot& group, const RuleSnapshot& known) const {
    const auto& rule = *known.rule;
    const auto& states = *known.states;
    std::string out = fmt::format("{} ({}:{}, group {})\n", on_one_line(rule.name), on_one_line(group.file),
                                  rule.place.line, on_one_line(group.name));
    const auto& health = known.health;
    out += fmt::format("state{}: {}\n",
                       context_.target.empty() && context_.consumer.empty() ? "" : " over all targets",
                       health.at ? name(states.state()) : "not evaluated yet");
    if (!health.error.empty()) out += "the last evaluation failed: " + health.error + "\n";
    if (rule.hold > 0) out += "for: " + promql::print_duration(rule.hold) + "\n";
    if (rule.keep_firing > 0) out += "keep_firing_for: " + promql::print_duration(rule.keep_firing) + "\n";
    Tree tree(source_, context_);
    tree.write(*rule.expr, 1);
    out += fmt::format("\nthe expression at {}:\n{}", time(context_.now), tree.take());
    out += "\n" + why(rule, states);
    auto suppression = known.suppressions.begin();
    for (const auto& entry : states.all()) {
      if (context_.includes(entry.alert->labels)) out += one(rule, *entry.alert, *suppression);
      ++suppression;
    }
    return out;
  }

 private:
  std::string why(const Rule& rule, const AlertStates& states) const {
    auto answer = ActiveGroup::query(rule, source_, context_.now, context_.options);
    if (!answer) return "the expression cannot be evaluated: " + answer.error().message() + "\n";
    std::erase_if(*answer, [this](const auto& sample) { return !context_.includes(sample.labels); });
    if (!answer->empty())
      return fmt::format("the expression has {} results, each of which is an alert:\n", answer->size());
    const bool any = std::ranges::any_of(states.all(), [this](const auto& entry) {
      return entry.alert->state != AlertState::inactive && context_.includes(entry.alert->labels);
    });
    std::string out = "the expression has no result\n";
    if (any) out += "alerts that remain active:\n";
    return out;
  }

  std::string one(const Rule& rule, const ActiveAlert& alert, Suppression suppression) const {
    std::string out = "  " + promql::print(alert.labels) + "\n    ";
    switch (alert.state) {
      case AlertState::pending:
        out += fmt::format("pending since {}; fires at {} if the condition persists", time(alert.active_at),
                           time(alert.active_at + rule.hold));
        break;
      case AlertState::firing:
        out += fmt::format("firing since {}; active since {}", time(alert.fired_at.value_or(0)),
                           time(alert.active_at));
        break;
      case AlertState::inactive:
        out += "resolved at " + time(alert.resolved_at.value_or(0));
        break;
    }
    out += fmt::format("; last value {}", promql::print_value(alert.value));
    if (alert.unknown_since) {
      out += fmt::format("\n    unknown since {}: no current data, so the alert keeps its state",
                         time(*alert.unknown_since));
    }
    if (alert.keep_firing_since) {
      out += fmt::format("\n    the condition cleared at {}; keep_firing_for keeps the alert firing",
                         time(*alert.keep_firing_since));
    }
    const auto note = suppression_note(suppression);
    if (!note.empty()) out += fmt::format("\n    {}", note);
    return out + "\n";
  }

  std::string time(Millis at) const {
    return go_time({at + std::chrono::duration_cast<std::chrono::milliseconds>(context_.offset).count()});
  }

  const promql::Source& source_;
  const ExplainContext& context_;
};

}  // namespace

std::string explain_alert(const EngineSnapshot& of_alert, const promql::Source& source,
                          const ExplainContext& context) {
  if (of_alert.empty()) return {};
  const Explanation explanation(source, context);
  auto out = summarize_alert(of_alert, source, context) + "\n";
  for (const auto& group : of_alert) {
    for (const auto& rule : group.rules) out += "\n" + explanation.of(group, rule);
  }
  const auto& alert = of_alert.front().rules.front().rule->name;
  return out + health::explain_problems(context.problems, alert, context.target, context.consumer);
}

}  // namespace qw::rules
