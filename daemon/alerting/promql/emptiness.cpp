#include "daemon/alerting/promql/emptiness.hpp"

#include <limits>
#include "daemon/alerting/promql/functions.hpp"

namespace qw::promql {
namespace {

using store::Spread;

constexpr double kEndless = std::numeric_limits<double>::infinity();
constexpr Spread kNoResult{}, kAnyResult{true, true, -kEndless, kEndless}, kZeros{true, false, 0, 0};

bool is_zero(const Spread& spread) {
  return spread.low == 0 && spread.high == 0;
}

/// Any value may also be NaN, which passes `!=` alone.
bool may_pass(BinaryOp op, const Spread& left, const Spread& right) {
  switch (op) {
    case BinaryOp::eq:
      return left.low <= right.high && right.low <= left.high;
    case BinaryOp::lt:
      return left.low < right.high;
    case BinaryOp::le:
      return left.low <= right.high;
    case BinaryOp::gt:
      return left.high > right.low;
    case BinaryOp::ge:
      return left.high >= right.low;
    default:
      return true;
  }
}

/// What the result of each kind of node lies within.
class ResultSpread {
 public:
  explicit ResultSpread(const SpreadOf& spread_of) : spread_of_(spread_of) {}
  Spread of(const Expr& expr) const { return std::visit(*this, expr.node); }

  Spread operator()(const Number& number) const {
    return {true, false, std::min(kEndless, number.value), std::max(-kEndless, number.value)};
  }
  Spread operator()(const String& /*text*/) const { return kAnyResult; }
  Spread operator()(const Subquery& /*query*/) const { return kAnyResult; }
  Spread operator()(const Paren& paren) const { return of(*paren.expr); }
  Spread operator()(const Unary& unary) const { return of(*unary.expr).any ? kAnyResult : kNoResult; }
  Spread operator()(const VectorSelector& selector) const {
    return spread_of_(selector, 0).value_or(kAnyResult);
  }
  Spread operator()(const MatrixSelector& matrix) const {
    return spread_of_(matrix.selector, matrix.range).value_or(kAnyResult);
  }

  Spread operator()(const Aggregate& aggregate) const {
    const auto inner = of(*aggregate.expr);
    const bool within = aggregate.op == AggregateOp::min || aggregate.op == AggregateOp::max ||
                        (aggregate.op == AggregateOp::sum && is_zero(inner));
    return within || !inner.any ? inner : kAnyResult;
  }

  Spread operator()(const Binary& binary) const {
    const auto left = of(*binary.left);
    if (binary.op == BinaryOp::unless || (!left.any && binary.op != BinaryOp::or_)) return left;
    if (binary.op == BinaryOp::div && is_zero(left)) return left;
    const auto right = of(*binary.right);
    if (binary.op == BinaryOp::or_)
      return {left.any || right.any, true, std::min(left.low, right.low), std::max(left.high, right.high)};
    if (!right.any) return kNoResult;
    if (binary.op == BinaryOp::and_) return left;
    if (!is_comparison(binary.op) || binary.return_bool) return kAnyResult;
    if (!may_pass(binary.op, left, right)) return kNoResult;
    return binary.left->type == ValueType::scalar ? right : left;
  }

  Spread operator()(const Call& call) const {
    using enum FunctionId;
    const auto id = call.function->id;
    const auto series = std::ranges::find_if(call.arguments, [](const ExprPtr& argument) {
      return argument->type == ValueType::vector || argument->type == ValueType::matrix;
    });
    if (series == call.arguments.end() || id == absent || id == absent_over_time ||
        call.function->result != ValueType::vector)
      return kAnyResult;
    const auto inner = of(**series);
    if (!inner.any || id == min_over_time || id == max_over_time || id == last_over_time) return inner;
    return !inner.moves && (id == rate || id == increase || id == delta || id == changes) ? kZeros
                                                                                          : kAnyResult;
  }

 private:
  const SpreadOf& spread_of_;
};

}  // namespace

bool is_surely_empty(const Expr& expr, const SpreadOf& spread_of) {
  return !ResultSpread(spread_of).of(expr).any;
}

}  // namespace qw::promql
