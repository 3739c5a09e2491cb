#pragma once
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/alerting/promql/source.hpp"
#include "daemon/core/base/memory_claim.hpp"

namespace qw::promql {

/// The labels of one element while it is computed: those of a series, less some of them. So neither dropping
/// a name nor grouping copies a label.
struct Row {
  const SeriesLabels* base = nullptr;
  std::uint64_t hidden = 0;  ///< bit i: label i of `base` is not there
  std::uint64_t hash = 0;    ///< of the labels that are there
  bool drop_name = false;    ///< with delayed name removal: the name goes at the end
};

/// Names of labels, to be looked up in row after row. Rows mostly have the same labels in the same places, so
/// the last place is tried first.
class LabelNames {
 public:
  LabelNames() = default;
  explicit LabelNames(std::vector<std::string> names);

  const std::vector<std::string>& names() const { return names_; }
  bool empty() const { return names_.empty(); }
  /// Where the name number `i` stands in `labels`, SeriesLabels::kNone when it is not there.
  std::size_t place(std::size_t i, const SeriesLabels& labels);

 private:
  std::vector<std::string> names_;  ///< sorted, each once
  std::vector<std::uint64_t> hashes_;
  std::vector<std::size_t> last_;  ///< for each name, where it was
};

/// Counts the memory of an evaluation. Once the limit has been exceeded, it stays exceeded.
class ByteBudget {
 public:
  explicit ByteBudget(std::size_t bytes, MemoryClaim* shared = nullptr)
      : left_(bytes), least_left_(bytes), shared_(shared) {}
  bool take(std::size_t bytes) {
    is_exceeded_ = is_exceeded_ || bytes > left_;
    if (!is_exceeded_) left_ -= bytes;
    if (shared_ != nullptr && left_ < least_left_ &&
        !shared_->try_add(std::exchange(least_left_, left_) - left_))
      is_exceeded_ = true;
    return !is_exceeded_;
  }
  void release(std::size_t bytes) { left_ += bytes; }
  bool is_exceeded() const { return is_exceeded_; }

 private:
  std::size_t left_, least_left_;
  MemoryClaim* shared_;  ///< has the most that was taken at one time
  bool is_exceeded_ = false;
};

/// Makes rows out of rows, and owns the label sets that are not those of a series. Beyond the budget, new
/// rows have no labels, and the evaluation fails.
class RowSpace {
 public:
  explicit RowSpace(ByteBudget& budget) : budget_(&budget) {}

  static Row of(const SeriesLabels& labels) { return {.base = &labels, .hash = labels.hash}; }
  Row empty() const { return of(nothing_); }
  Row make(Labels labels);
  Row without_name(Row row);
  Row keep(Row row, LabelNames& names);
  Row drop(Row row, LabelNames& names);
  /// With an empty value the label goes.
  Row set(const Row& row, std::string_view name, std::string_view value);

  /// labels_of() for a result, which counts against the budget.
  Labels result_labels(const Row& row);

  /// The hash of keep() and of drop(), which costs less than the row.
  static std::uint64_t hash_of_kept(const Row& row, LabelNames& names);
  static std::uint64_t hash_of_rest(const Row& row, LabelNames& names);

 private:
  Row hide(Row row, std::size_t place);
  ByteBudget* budget_;
  SeriesLabels nothing_{Labels()};
  std::deque<SeriesLabels> made_;
};

/// Empty when it is not there.
std::string_view get(const Row& row, std::string_view name);
std::string_view name_of(const Row& row);
bool is_there(const Row& row, std::size_t place);
Labels labels_of(const Row& row);

}  // namespace qw::promql
