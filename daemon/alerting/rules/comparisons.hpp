#pragma once
#include <optional>
#include <string>
#include <vector>

#include "daemon/alerting/rules/explain_context.hpp"
#include "daemon/core/model/tuning.hpp"

/// Finds what a rule compares, including the series that do not meet its condition.
namespace qw::rules {

/// One series in one comparison. It points into the expression.
struct Comparison {
  Labels labels;
  const promql::Expr* measured = nullptr;
  double value = 0;
  promql::BinaryOp op = promql::BinaryOp::gt;  ///< as in `value op limit`
  const promql::Expr* bound = nullptr;         ///< the other operand
  std::optional<double> limit = std::nullopt;  ///< nothing if that operand has no series for this one
  /// The key of the configuration that `limit` is the value or the default of, if any.
  const ThresholdSpec* threshold = nullptr;
  /// The first `and` or `unless` that removes this series from the result, if any.
  const promql::Binary* removed_by = nullptr;

  bool is_met() const;
};

struct Comparisons {
  std::vector<Comparison> found;
  /// The operands that would be compared, or would be the result, but have no series.
  std::vector<const promql::Expr*> empty;
};

/// The outermost comparisons whose results become results of `expr`, for the requested target.
Comparisons find_comparisons(const promql::Expr& expr, const promql::Source& source,
                             const ExplainContext& context);

}  // namespace qw::rules
