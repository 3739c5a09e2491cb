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

Grid grid_of(Times times) {
  if (times.step <= 0 || times.end <= times.start) return {.start = times.start};
  return {.start = times.start,
          .step = times.step,
          .count = static_cast<std::size_t>((times.end - times.start) / times.step) + 1};
}

bool same(std::span<const store::Matcher> a, std::span<const store::Matcher> b) {
  return std::ranges::equal(a, b, [](const store::Matcher& x, const store::Matcher& y) {
    return x.label == y.label && x.type == y.type && x.value == y.value;
  });
}

}  // namespace

struct Prefetched::Impl {
  struct Entry {
    Ask ask;
    Selection selection;
  };
  std::vector<Entry> entries;
};

std::vector<Ask> asks_of(const Expr& expr, Times times, const Options& options) {
  std::vector<Ask> out;
  const Clockwork clockwork(times, options);
  const auto note = [&out](const VectorSelector& selector, Interval interval, Source::Need need) {
    out.push_back({.matchers = selector.matchers, .from = interval.from, .to = interval.to, .need = need});
  };
  walk(expr, grid_of(times), clockwork, options, note);
  return out;
}

Prefetched::Prefetched(const Expr& expr, const Source& source, Times times, const Options& options) {
  auto impl = std::make_shared<Impl>();
  for (const auto& ask : asks_of(expr, times, options))
    impl->entries.push_back(
        {.ask = ask, .selection = source.fetch(ask.matchers, ask.from, ask.to, ask.need)});
  impl_ = std::move(impl);
}

std::vector<Source::Series> Prefetched::select(std::span<const store::Matcher> matchers, Millis from,
                                               Millis to) const {
  return *fetch(matchers, from, to, Need::all);
}

Source::Selection Prefetched::fetch(std::span<const store::Matcher> matchers, Millis from, Millis to,
                                    Need need) const {
  for (const auto& [ask, selection] : impl_->entries) {
    if (ask.from == from && ask.to == to && (ask.need == need || ask.need == Need::all) &&
        same(ask.matchers, matchers))
      return selection;
  }
  return std::make_shared<const std::vector<Series>>();
}

std::size_t Prefetched::points() const {
  std::size_t points = 0;
  for (const auto& entry : impl_->entries) {
    for (const auto& series : *entry.selection) points += series.points.size();
  }
  return points;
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

Millis reach(const Expr& expr, const Options& options) {
  Millis furthest = 0;
  for (const auto& [name, back] : reaches(expr, options)) furthest = std::max(furthest, back);
  return furthest;
}

}  // namespace qw::promql
