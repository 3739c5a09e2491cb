#pragma once
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "daemon/alerting/promql/ast.hpp"
#include "daemon/alerting/promql/source.hpp"
#include "daemon/alerting/promql/value.hpp"
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/memory_claim.hpp"

namespace qw::promql {

/// How expressions are evaluated; the defaults are Prometheus 3's.
struct Options {
  Millis lookback = 300'000;
  /// Prometheus 2.x: ranges and lookback include their left end, and holt_winters is known.
  bool closed_ranges = false;
  Millis default_step = 60'000;  ///< of subqueries that name none
  /// Prometheus' feature of that name: labels are matched and grouped with the metric name that an operation
  /// takes away, and it goes at the very end.
  bool delayed_name_removal = false;
  /// More samples than this at one time are refused, as in Prometheus.
  std::size_t max_samples = 50'000'000;
  /// The memory for the labels that an evaluation builds, including those of its result, and for the scalars
  /// of nested expressions.
  std::size_t max_bytes = 128U << 20U;
  /// If set, it grows with the labels and the samples, and the evaluation fails when it is refused.
  MemoryClaim* memory = nullptr;
  /// Asked now and then; true ends the evaluation with ErrorKind::timeout. Empty: never.
  std::function<bool()> expired;
};

/// Instants start, start + step, ... up to end. An instant query has start == end.
struct Times {
  Millis start = 0;
  Millis end = 0;
  Millis step = 0;
};

/// What is odd about a result but no error ("metric might not be a counter").
struct Annotation {
  enum class Kind : std::uint8_t { warning, info } kind = Kind::warning;
  std::string text;  ///< as Prometheus words it, from "PromQL warning: " on, without the position
  Span span;         ///< which part of the expression it is about
};

struct Answer {
  Value value;  ///< of an instant query as the expression's type says; of a range query always a Matrix
  std::vector<Annotation> annotations;
};

/// What an expression asks its source for.
struct Ask {
  std::vector<store::Matcher> matchers;
  Millis from = 0;
  Millis to = 0;
  Source::Need need = Source::Need::all;
};
std::vector<Ask> asks_of(const Expr& expr, Times times, const Options& options);

/// Pure. Errors are the evaluation's ("many-to-many matching not allowed", too many samples), in Prometheus'
/// words where it has some; ErrorKind::rejected unless it is too_large or timeout.
Result<Answer> evaluate(const Expr& expr, const Source& source, Millis at, const Options& options);
Result<Answer> evaluate_range(const Expr& expr, const Source& source, Times times, const Options& options);

/// The error for a query that exceeds a limit of `most` samples, in Prometheus' words.
std::unexpected<Error> too_many_samples(std::size_t most);

/// How far back the expression reads each metric, including the lookback, which is what the store must keep.
/// "" stands for the selectors without a name. A fixed `@` time has no such bound and does not count.
std::map<std::string, Millis> reaches(const Expr& expr, const Options& options);

}  // namespace qw::promql
