#pragma once
#include <functional>
#include <optional>
#include "daemon/alerting/promql/ast.hpp"
#include "daemon/core/series/track.hpp"

namespace qw::promql {

/// What a selector finds within a range, or with 0 as the newest values; nothing: it is not known.
using SpreadOf = std::function<std::optional<store::Spread>(const VectorSelector&, Millis range)>;

/// Whether the least and the greatest values of its selectors prove that the expression has no result: no lag
/// is above 30 where the greatest is 2. It takes no labels and no copies, and it finds none of the errors
/// that labels cause.
bool is_surely_empty(const Expr& expr, const SpreadOf& spread_of);

}  // namespace qw::promql
