#include "daemon/alerting/rules/comparison_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "daemon/alerting/promql/children.hpp"
#include "daemon/alerting/promql/printer.hpp"
#include "daemon/alerting/rules/selectors.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/effective_thresholds.hpp"

namespace qw::rules {
namespace {

/// The part of an operand that its values come from: `lag` in `max(lag unless folded)`.
const promql::Expr& source_of_values(const promql::Expr& operand) {
  const auto& expr = unwrapped(operand);
  const auto* const aggregate = std::get_if<promql::Aggregate>(&expr.node);
  if (aggregate != nullptr &&
      (aggregate->op == promql::AggregateOp::min || aggregate->op == promql::AggregateOp::max))
    return source_of_values(*aggregate->expr);
  const auto* const binary = std::get_if<promql::Binary>(&expr.node);
  if (binary != nullptr && (binary->op == promql::BinaryOp::and_ || binary->op == promql::BinaryOp::unless))
    return source_of_values(*binary->left);
  return expr;
}

/// In the unit of the comparison's value.
std::string print_quantity(const Comparison& comparison, double value) {
  if (!std::isfinite(value)) return promql::print_value(value);
  const auto* const selector =
      std::get_if<promql::VectorSelector>(&source_of_values(*comparison.measured).node);
  if (selector != nullptr && is_duration(selector->name))
    return (value < 0 ? "-" : "") + spoken_duration(value);
  return std::abs(value) >= 1000 ? fmt::format("{:.0f}", value) : fmt::format("{:.4g}", value);
}

}  // namespace

std::string name_subject(const Labels& labels) {
  constexpr std::string_view kOmitted[] = {kNameLabel, "alertname", "instance", "job",
                                           "severity", "system",    "target"};
  constexpr std::size_t kLongestLabels = 400;
  std::vector<Labels::Pair> others;
  for (const auto& pair : labels) {
    if (std::ranges::count(kOmitted, pair.first) == 0) others.push_back(pair);
  }
  std::string out;
  for (const auto* name : {"system", "target"}) {
    if (!labels.get(name).empty()) out += " " + sanitize(labels.get(name));
  }
  if (!others.empty()) out += " " + sanitize(promql::print(Labels(std::move(others))), kLongestLabels);
  return out.empty() ? out : " for" + out;
}

std::string quote_expression(const promql::Expr& expr) {
  constexpr std::size_t kLongestQuoted = 160;
  const auto text = promql::print(expr);
  return fmt::format("`{}{}`", sanitize(text, kLongestQuoted), text.size() > kLongestQuoted ? "..." : "");
}

std::string describe_value(const Comparison& comparison) {
  return fmt::format("{} is {}{}", quote_expression(source_of_values(*comparison.measured)),
                     print_quantity(comparison, comparison.value), name_subject(comparison.labels));
}

std::string describe_limit(const Comparison& comparison, std::string_view place, const Tuning* tuning) {
  const auto& limit = comparison.limit;
  if (const auto* spec = comparison.threshold) {
    const auto& labels = comparison.labels;
    const auto configured =
        effective_threshold(tuning, spec->threshold, labels.get("consumer_group"), labels.get("topic"));
    const bool is_off = std::isinf(configured.value) && spec->threshold != Threshold::no_leader;
    if (is_off && (!limit || std::isinf(*limit)))
      return fmt::format("the threshold is {} ({}, {})", kNeverThreshold, spec->key, configured.origin);
    // Just after a reload, the series may still have the previous value, whose origin is not known.
    if (limit && (*limit == configured.value || (std::isinf(configured.value) && !is_off)))
      return fmt::format("the threshold is {} ({}, {})", print_quantity(comparison, *limit), spec->key,
                         configured.origin);
  }
  if (!limit) return fmt::format("{} has no series to compare it with", quote_expression(*comparison.bound));
  const bool is_constant = std::holds_alternative<promql::Number>(comparison.bound->node);
  return fmt::format("the threshold is {} ({})", print_quantity(comparison, *limit),
                     is_constant ? fmt::format("set in the rule at {}", place)
                                 : "the value of " + quote_expression(*comparison.bound));
}

std::string_view describe_relation(promql::BinaryOp op) {
  switch (op) {
    case promql::BinaryOp::eq:
      return "equal to the threshold";
    case promql::BinaryOp::ne:
      return "different from the threshold";
    case promql::BinaryOp::lt:
      return "below the threshold";
    case promql::BinaryOp::le:
      return "at or below the threshold";
    case promql::BinaryOp::ge:
      return "at or above the threshold";
    default:
      return "above the threshold";
  }
}

std::string describe_removal(const promql::Binary& filter) {
  const auto other = quote_expression(unwrapped(*filter.right));
  return filter.op == promql::BinaryOp::unless
             ? fmt::format("the rule excludes this series while {} matches it", other)
             : fmt::format("the rule also requires {}, which has no matching series", other);
}

}  // namespace qw::rules
