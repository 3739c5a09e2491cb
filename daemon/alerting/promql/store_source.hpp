#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/alerting/promql/source.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/series/track.hpp"

namespace qw::promql {

/// What is remembered of a store from one evaluation to the next: which series a selector finds and their
/// labels as PromQL wants them, so that evaluating the same rules again neither matches nor copies a label.
/// Lives on the loop, as the store does, which it must not outlive.
class StoreIndex {
 public:
  /// `added`: labels that every series has besides its own, as a scrape would add them (job, instance); they
  /// replace a series' own of that name.
  explicit StoreIndex(const store::Store& store, Labels added = {});
  ~StoreIndex();
  StoreIndex(const StoreIndex&) = delete;
  StoreIndex& operator=(const StoreIndex&) = delete;

  /// Changes the added labels; everything is forgotten.
  void set_added(Labels added);
  const Labels& added() const;
  std::size_t selectors() const;
  std::size_t labels() const;

  /// After so many new selectors, those that nobody has used meanwhile are forgotten.
  static constexpr std::size_t kNewSelectors = 4096;
  /// At so many selectors in use all are forgotten, so that no one can grow the daemon.
  static constexpr std::size_t kMaxSelectors = 8 * kNewSelectors;

 private:
  friend class StoreSource;
  friend class StoreFetch;
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

/// A series' labels as PromQL sees them: with its name, and with the added ones.
Labels with_name(const qw::Series& series, const Labels& added);

/// The store as a source. Points lie on steady time and are shown `offset` later: wall minus steady time, one
/// number for all of them, so that a step of the wall clock moves no point against another. Made anew for
/// each evaluation; costs nothing.
class StoreSource final : public Source {
 public:
  StoreSource(StoreIndex& index, Nanoseconds offset) : index_(index), offset_(offset) {}

  Selection fetch(std::span<const store::Matcher> matchers, Millis from, Millis to, Need need) const override;
  /// The series that have a point in [from, to]; with_name() gives their labels, which any thread may do.
  std::vector<SeriesPtr> series(std::span<const store::Matcher> matchers, Millis from, Millis to) const;
  /// Holds all that the selector finds at `at`, within `range` or, where that is 0, as the newest values. It
  /// may hold more. Nothing: it is not known, or not quickly.
  std::optional<store::Spread> spread(const VectorSelector& selector, Millis at, Millis range) const;

 private:
  StoreIndex& index_;
  Nanoseconds offset_;
};

/// One selection out of the store, taken in pieces, so that whoever takes a large one can let others work in
/// between. Series that came or went meanwhile make it begin anew, with larger pieces.
class StoreFetch {
 public:
  /// A rule sees what Store::mark() marked last. A query sees all, and leaves few labels in the index.
  enum class For : std::uint8_t { rule, query };
  /// The labels that the index does not keep, so that all selectors of a query share them.
  using QueryLabels = std::unordered_map<SeriesPtr, SeriesLabelsPtr>;
  StoreFetch(StoreIndex& index, Nanoseconds offset, Ask ask, For user = For::rule,
             QueryLabels* labels = nullptr);

  /// Goes on for a piece of about so many points; true: it is done.
  bool go_on(std::size_t points);
  Source::Selection take() { return std::move(out_); }
  std::size_t points() const { return points_; }
  std::size_t series() const { return out_ ? out_->size() : 0; }
  /// Of the last piece, in points.
  std::size_t last_cost() const { return last_cost_; }

 private:
  void begin();
  void take_last_rounds();
  SeriesLabelsPtr query_labels(const SeriesPtr& series);

  StoreIndex& index_;
  Nanoseconds offset_;
  Ask ask_;
  For user_;
  QueryLabels* query_labels_;
  std::size_t restarts_ = 0, points_ = 0, last_cost_ = 0;
  std::optional<std::uint64_t> version_;  ///< of the store's tracks; nothing: not begun
  std::size_t next_ = 0;
  std::shared_ptr<std::vector<Source::Series>> out_;
};

}  // namespace qw::promql
