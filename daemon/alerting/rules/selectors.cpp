#include "daemon/alerting/rules/selectors.hpp"

#include <algorithm>

#include "daemon/alerting/promql/children.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

using promql::Expr;
using promql::Millis;
using store::MatchType;

template <class Visit>
void visit(const Expr& expr, const Visit& on) {
  on(expr);
  for (const Expr* child : promql::children(expr)) visit(*child, on);
}

}  // namespace

RuleSelector::RuleSelector(std::span<const store::Matcher> matchers)
    : matchers_(matchers.begin(), matchers.end()) {
  for (const auto& matcher : matchers_) {
    if (matcher.label == "__name__" && matcher.type == MatchType::equal) name_ = matcher.value;
    patterns_.emplace_back();
    if (matcher.type != MatchType::regex && matcher.type != MatchType::not_regex) continue;
    if (auto pattern = Pattern::compile(matcher.value)) patterns_.back() = std::move(*pattern);
  }
}

bool RuleSelector::holds(std::size_t matcher, std::string_view value) const {
  const auto& [label, type, wanted] = matchers_[matcher];
  switch (type) {
    case MatchType::equal:
      return value == wanted;
    case MatchType::not_equal:
      return value != wanted;
    case MatchType::regex:
    case MatchType::not_regex:
      break;
  }
  // One that RE2 refuses matches nothing, as in the store.
  const auto& pattern = patterns_[matcher];
  return pattern && pattern->matches(value) == (type == MatchType::regex);
}

bool RuleSelector::can_match(std::string_view label, std::string_view value) const {
  for (std::size_t i = 0; i < matchers_.size(); ++i) {
    if (matchers_[i].label == label && !holds(i, value)) return false;
  }
  return true;
}

bool RuleSelector::matches(const Labels& labels) const {
  for (std::size_t i = 0; i < matchers_.size(); ++i) {
    if (!holds(i, labels.get(matchers_[i].label))) return false;
  }
  return true;
}

bool RuleSelector::can_match_name(std::string_view metric) const {
  return can_match("__name__", metric);
}

bool RuleSelector::can_match_target(std::string_view system, std::string_view target) const {
  return can_match("system", system) && can_match("target", target);
}

std::vector<RuleSelector> selectors_of(const Expr& expr) {
  std::vector<RuleSelector> out;
  visit(expr, [&out](const Expr& node) {
    if (const auto* vector = std::get_if<promql::VectorSelector>(&node.node)) {
      out.emplace_back(*vector);
      out.back().span = node.span;
    }
    if (const auto* matrix = std::get_if<promql::MatrixSelector>(&node.node)) {
      out.emplace_back(matrix->selector);
      out.back().span = node.span;
    }
  });
  return out;
}

bool asks_for_absence(const Expr& expr) {
  bool asks = false;
  visit(expr, [&asks](const Expr& node) {
    const auto* call = std::get_if<promql::Call>(&node.node);
    asks = asks || (call && (call->function->id == promql::FunctionId::absent ||
                             call->function->id == promql::FunctionId::absent_over_time));
  });
  for (const auto& selector : selectors_of(expr)) {
    asks = asks || selector.name() == "up" || selector.name() == "probe_success" ||
           selector.name() == metric::kProbeSuccess || selector.name() == metric::kCause;
  }
  return asks;
}

Millis longest_range(const Expr& expr) {
  if (const auto* vector = std::get_if<promql::VectorSelector>(&expr.node))
    return std::max<Millis>(vector->offset, 0);
  if (const auto* matrix = std::get_if<promql::MatrixSelector>(&expr.node))
    return matrix->range + std::max<Millis>(matrix->selector.offset, 0);
  Millis longest = 0;
  for (const Expr* child : promql::children(expr)) longest = std::max(longest, longest_range(*child));
  if (const auto* subquery = std::get_if<promql::Subquery>(&expr.node))
    longest += subquery->range + std::max<Millis>(subquery->offset, 0);
  return longest;
}

bool is_threshold(std::string_view metric) {
  return metric.ends_with("_limit_seconds") || metric.starts_with(metric::kThresholdPrefix);
}

bool is_duration(std::string_view metric) {
  return metric.ends_with("_seconds") && !metric.ends_with("_timestamp_seconds") &&
         !metric.ends_with("_time_seconds") && !is_threshold(metric);
}

Millis longest_threshold(const Expr& expr) {
  static constexpr double kDay = 86'400;
  double longest = 0;
  const auto compare = [&longest](const Expr& duration, const Expr& limit) {
    const auto* number = std::get_if<promql::Number>(&promql::unwrapped(limit).node);
    const auto selectors = selectors_of(duration);
    const bool lasts =
        std::ranges::any_of(selectors, [](const RuleSelector& one) { return is_duration(one.name()); });
    if (number && lasts && number->value > longest) longest = std::min(number->value, kDay);
    // A limit that is a series of its own may be any length.
    const auto is_limit = [](const RuleSelector& one) { return is_threshold(one.name()); };
    if (lasts && std::ranges::any_of(selectors_of(limit), is_limit)) longest = kDay;
  };
  visit(expr, [&compare](const Expr& node) {
    const auto* binary = std::get_if<promql::Binary>(&node.node);
    if (!binary) return;
    if (binary->op == promql::BinaryOp::gt || binary->op == promql::BinaryOp::ge)
      compare(*binary->left, *binary->right);
    if (binary->op == promql::BinaryOp::lt || binary->op == promql::BinaryOp::le)
      compare(*binary->right, *binary->left);
  });
  return static_cast<Millis>(longest * 1000);
}

}  // namespace qw::rules
