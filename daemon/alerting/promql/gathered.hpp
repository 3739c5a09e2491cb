#pragma once
#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/promql/evaluator.hpp"

namespace qw::promql {

/// Selections that were taken out of a source one by one, so that a worker can evaluate over them. What was
/// not taken out is not there, and is noted: whoever does not know beforehand what will be asked evaluates,
/// brings what was missing, and evaluates again. For one thread at a time.
class Gathered final : public Source {
 public:
  void add(const Ask& ask, Selection selection);
  /// What was asked for and is not there, each once; forgets it.
  std::vector<Ask> take_missing();
  std::size_t points() const { return points_; }
  std::size_t series() const { return series_; }

  Selection fetch(std::span<const store::Matcher> matchers, Millis from, Millis to, Need need) const override;

 private:
  std::unordered_map<std::string, Selection> selections_;
  mutable std::unordered_map<std::string, Ask> missing_;
  std::size_t points_ = 0, series_ = 0;
};

/// Identifies a selection, or without the further arguments, a selector.
std::string key_of(std::span<const store::Matcher> matchers, Millis from = 0, Millis to = 0,
                   Source::Need need = Source::Need::all);

}  // namespace qw::promql
