#include "daemon/alerting/rules/comparisons.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "daemon/alerting/promql/children.hpp"
#include "daemon/alerting/promql/evaluation.hpp"
#include "daemon/alerting/promql/functions.hpp"

namespace qw::rules {
namespace {

using promql::BinaryOp;

/// Only the listed labels, or all others. The name of the metric is always dropped.
Labels project_labels(const Labels& labels, const std::vector<std::string>& listed, bool keeps_listed) {
  std::vector<Labels::Pair> kept;
  for (const auto& pair : labels) {
    if (pair.first != kNameLabel && (std::ranges::count(listed, pair.first) > 0) == keeps_listed)
      kept.push_back(pair);
  }
  return Labels(std::move(kept));
}

/// Equal for the series that the operator pairs. A scalar pairs with all of them.
Labels matching_key(const Labels& labels, const promql::Binary& binary) {
  return binary.matching ? project_labels(labels, binary.matching->labels, binary.matching->on) : Labels();
}

BinaryOp mirrored_operator(BinaryOp op) {
  using enum BinaryOp;
  return op == lt ? gt : op == gt ? lt : op == le ? ge : op == ge ? le : op;
}

/// The threshold whose series `expr` reads without changing their values. Otherwise null.
const ThresholdSpec* threshold_read_by(const promql::Expr& expr) {
  const auto& node = unwrapped(expr).node;
  if (const auto* call = std::get_if<promql::Call>(&node))
    return call->function->id == promql::FunctionId::last_over_time
               ? threshold_read_by(*call->arguments.front())
               : nullptr;
  const auto* const matrix = std::get_if<promql::MatrixSelector>(&node);
  const auto* const selector =
      matrix != nullptr ? &matrix->selector : std::get_if<promql::VectorSelector>(&node);
  if (selector == nullptr) return nullptr;
  for (const auto& spec : threshold_specs()) {
    if (selector->name == (spec.family.name.empty() ? spec.metric : spec.family.name)) return &spec;
  }
  return nullptr;
}

class ComparisonFinder {
 public:
  ComparisonFinder(const promql::Source& source, const ExplainContext& context)
      : source_(&source), context_(&context) {}

  std::vector<Comparison> find(const promql::Expr& wrapped) {
    const auto& expr = unwrapped(wrapped);
    if (const auto* aggregate = std::get_if<promql::Aggregate>(&expr.node)) return find_below(*aggregate);
    const auto* const binary = std::get_if<promql::Binary>(&expr.node);
    if (binary != nullptr && is_comparison(binary->op) && !binary->return_bool) return compare(*binary);
    if (binary == nullptr || !is_set_operator(binary->op)) {
      if (requested(expr).empty()) empty_.push_back(&expr);
      return {};
    }
    auto out = find(*binary->left);
    if (binary->op == BinaryOp::or_) {
      std::ranges::move(find(*binary->right), std::back_inserter(out));
    } else {
      filter(*binary, out);
    }
    return out;
  }

  std::vector<const promql::Expr*> take_empty() { return std::move(empty_); }
  bool has_failed() const { return has_failed_; }

 private:
  /// A scalar is one sample without labels.
  promql::Vector samples(const promql::Expr& expr) {
    auto answer = promql::evaluate(expr, *source_, context_->now, context_->options);
    has_failed_ = has_failed_ || !answer;
    if (!answer) return {};
    if (const auto* scalar = std::get_if<promql::Scalar>(&answer->value))
      return {{.labels = {}, .at = scalar->at, .value = scalar->value}};
    auto* const vector = std::get_if<promql::Vector>(&answer->value);
    return vector != nullptr ? std::move(*vector) : promql::Vector();
  }

  promql::Vector requested(const promql::Expr& expr) {
    auto out = samples(expr);
    std::erase_if(out, [this](const auto& sample) { return !context_->includes(sample.labels); });
    return out;
  }

  std::map<Labels, double> partners(const promql::Expr& operand, const promql::Binary& binary) {
    std::map<Labels, double> out;
    for (const auto& sample : samples(operand))
      out.emplace(matching_key(sample.labels, binary), sample.value);
    return out;
  }

  std::vector<Comparison> find_below(const promql::Aggregate& aggregate) {
    auto out = find(*aggregate.expr);
    if (aggregate.op == promql::AggregateOp::topk || aggregate.op == promql::AggregateOp::bottomk) return out;
    for (auto& found : out)
      found.labels = project_labels(found.labels, aggregate.grouping, !aggregate.without);
    return out;
  }

  std::vector<Comparison> compare(const promql::Binary& binary) {
    const bool is_mirrored =
        binary.left->type == promql::ValueType::scalar ||
        (binary.matching && binary.matching->cardinality == promql::Cardinality::one_to_many);
    const auto& measured = unwrapped(is_mirrored ? *binary.right : *binary.left);
    const auto& bound = unwrapped(is_mirrored ? *binary.left : *binary.right);
    const auto limits = partners(bound, binary);
    std::vector<Comparison> out;
    for (const auto& sample : requested(measured)) {
      const auto limit = limits.find(matching_key(sample.labels, binary));
      out.push_back({.labels = project_labels(sample.labels, {}, /*keeps_listed=*/false),
                     .measured = &measured,
                     .value = sample.value,
                     .op = is_mirrored ? mirrored_operator(binary.op) : binary.op,
                     .bound = &bound,
                     .limit = limit != limits.end() ? std::optional(limit->second) : std::nullopt,
                     .threshold = threshold_read_by(bound)});
    }
    if (!out.empty()) return out;

    // In `count(lag > 30) > 2`, the inner comparison shows why there is nothing to count.
    const auto before = empty_.size();
    out = find(measured);
    if (out.empty() && empty_.size() == before) empty_.push_back(&measured);
    return out;
  }

  void filter(const promql::Binary& binary, std::vector<Comparison>& all) {
    const auto others = partners(*binary.right, binary);
    const auto is_removed = [&](const Comparison& found) {
      return others.contains(matching_key(found.labels, binary)) == (binary.op == BinaryOp::unless);
    };
    // `lag > 30 unless threshold` is the branch for the series that have no configured threshold.
    const auto* const threshold = binary.op == BinaryOp::unless ? threshold_read_by(*binary.right) : nullptr;
    if (threshold != nullptr) std::erase_if(all, is_removed);
    for (auto& found : all) {
      if (threshold != nullptr && found.limit && found.limit == threshold->fallback)
        found.threshold = threshold;
      if (found.removed_by == nullptr && is_removed(found)) found.removed_by = &binary;
    }
  }

  const promql::Source* source_;
  const ExplainContext* context_;
  std::vector<const promql::Expr*> empty_;
  bool has_failed_ = false;
};

}  // namespace

bool Comparison::is_met() const {
  return limit && promql::compare(op, value, *limit);
}

Comparisons find_comparisons(const promql::Expr& expr, const promql::Source& source,
                             const ExplainContext& context) {
  ComparisonFinder finder(source, context);
  auto found = finder.find(expr);
  // An operand that cannot be evaluated must not be reported as empty.
  if (finder.has_failed()) return {};
  return {.found = std::move(found), .empty = finder.take_empty()};
}

}  // namespace qw::rules
