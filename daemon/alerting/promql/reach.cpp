#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "daemon/alerting/promql/children.hpp"
#include "daemon/alerting/promql/evaluation.hpp"
#include "daemon/core/model/labels.hpp"

namespace qw::promql {
namespace {

/// Visits the selectors below an expression, with the interval of points that each needs on this grid.
template <class Visit>
// NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth
void walk(const Expr& expr, const Grid& grid, const Clockwork& clockwork, const Options& options,
          const Visit& visit) {
  if (const auto* vector = std::get_if<VectorSelector>(&expr.node)) {
    visit(*vector, clockwork.interval(*vector, options.lookback, grid), need_of(*vector, grid));
  } else if (const auto* matrix = std::get_if<MatrixSelector>(&expr.node)) {
    visit(matrix->selector, clockwork.interval(matrix->selector, matrix->range, grid), Source::Need::all);
  } else if (const auto* subquery = std::get_if<Subquery>(&expr.node)) {
    if (const auto inner = clockwork.grid_of(*subquery, options.default_step, grid))
      walk(*subquery->expr, *inner, clockwork, options, visit);
  } else {
    for (const auto* child : children(expr)) walk(*child, grid, clockwork, options, visit);
  }
}

}  // namespace

std::vector<Ask> asks_of(const Expr& expr, Times times, const Options& options) {
  std::vector<Ask> out;
  const Clockwork clockwork(times, options);
  const auto note = [&out](const VectorSelector& selector, Interval interval, Source::Need need) {
    out.push_back({.matchers = selector.matchers, .from = interval.from, .to = interval.to, .need = need});
  };
  walk(expr, clockwork.query_grid(), clockwork, options, note);
  return out;
}

std::map<std::string, Millis> reaches(const Expr& expr, const Options& options) {
  // Seen from time 0 the oldest point that is needed is as far back as the expression reaches.
  constexpr Millis kNow = 0;
  const Clockwork clockwork({.start = kNow, .end = kNow, .step = 0}, options);
  std::map<std::string, Millis> out;
  const auto look = [&](const VectorSelector& selector, Interval interval, Source::Need /*need*/) {
    if (selector.at && selector.at->kind == At::Kind::time) return;
    const auto named = std::ranges::find_if(selector.matchers, [](const store::Matcher& matcher) {
      return matcher.label == kNameLabel && matcher.type == store::MatchType::equal;
    });
    auto& furthest = out[named == selector.matchers.end() ? "" : named->value];
    furthest = std::max(furthest, kNow - interval.from + (options.closed_ranges ? 0 : 1));
  };
  walk(expr, {.start = kNow}, clockwork, options, look);
  return out;
}

}  // namespace qw::promql
