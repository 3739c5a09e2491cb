#include "daemon/alerting/promql/store_source.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>

#include "daemon/alerting/promql/gathered.hpp"
#include "daemon/core/base/pattern.hpp"
#include "daemon/core/series/matchers.hpp"
#include "daemon/core/series/track.hpp"

namespace qw::promql {
namespace {

constexpr std::int64_t kNanosPerMilli = 1'000'000;

bool holds(const store::Matcher& matcher, std::string_view value) {
  const bool positive = matcher.type == store::MatchType::equal || matcher.type == store::MatchType::regex;
  if (matcher.type == store::MatchType::equal || matcher.type == store::MatchType::not_equal)
    return (matcher.value == value) == positive;
  const auto pattern = Pattern::compile(matcher.value);
  return pattern && pattern->matches(value) == positive;
}

/// What reading the labels of a new series costs, in points.
constexpr std::size_t kPointsOfLabels = 100;
/// The labels of a query over more series are given back with its answer: they take 600 bytes each.
constexpr std::size_t kMostRemembered = 20'000;

/// `millis` later than `offset` before the steady clock's zero, as far as 64 bits reach.
SteadyTime steady(Millis millis, Nanoseconds offset, std::int64_t further) {
  const auto wanted = static_cast<__int128_t>(millis) * kNanosPerMilli - offset.count() + further;
  constexpr __int128_t kLow = std::numeric_limits<std::int64_t>::min();
  constexpr __int128_t kHigh = std::numeric_limits<std::int64_t>::max();
  return SteadyTime(Nanoseconds(static_cast<std::int64_t>(std::clamp(wanted, kLow, kHigh))));
}

/// A point belongs to the millisecond that it lies in.
std::pair<SteadyTime, SteadyTime> steady_interval(Millis from, Millis to, Nanoseconds offset) {
  return {steady(from, offset, 0), steady(to, offset, kNanosPerMilli - 1)};
}

Point shown(const store::Point& point, Nanoseconds offset) {
  const auto wall = (point.at.time_since_epoch() + offset).count();
  const auto below = wall < 0 && wall % kNanosPerMilli != 0 ? 1 : 0;
  return {.at = wall / kNanosPerMilli - below, .value = point.value};
}

}  // namespace

struct StoreIndex::Impl {
  Impl(const store::Store& store_, Labels added_) : store(store_), added(std::move(added_)) {}

  struct Found {
    const store::Track* track;
    SeriesLabelsPtr labels;  ///< null: nobody has needed them yet
  };
  struct Known {
    std::uint64_t changes = 0;  ///< of the store's values
    Millis from = 0;
    store::Spread spread;
  };
  struct Selector {
    std::optional<std::uint64_t> version;  ///< of the store's tracks
    std::vector<Found> found;
    std::map<Millis, Known> spreads;  ///< by range
    bool used = false;                ///< since forget_unused() last ran
  };

  /// Good until the store's tracks change, or another selector is looked for.
  Selector& select(std::span<const store::Matcher> matchers);
  std::vector<Found>& find(std::span<const store::Matcher> matchers) { return select(matchers).found; }
  SeriesLabelsPtr labels_of(const SeriesPtr& series);
  /// What is left to ask the store once the added labels are taken care of; nothing when they do not match.
  std::optional<std::vector<store::Matcher>> for_store(std::span<const store::Matcher> matchers) const;
  void sweep();
  void forget_unused();
  void limit_matches(const Selector& newest);

  const store::Store& store;
  Labels added;
  std::unordered_map<std::string, Selector> selectors;
  /// With the series itself, so that its address stays its own.
  std::unordered_map<const Series*, std::pair<SeriesPtr, SeriesLabelsPtr>> labels;
  std::uint64_t swept = 0;
  std::size_t room = kNewSelectors;  ///< At so many selectors the unused are forgotten.
};

Labels with_name(const Series& series, const Labels& added) {
  std::vector<Labels::Pair> pairs;
  pairs.emplace_back(kNameLabel, store::metric_name(series));
  for (const auto& [name, value] : series.labels) {
    if (added.get(name).empty()) pairs.emplace_back(name, value);
  }
  for (const auto& pair : added) pairs.push_back(pair);
  return Labels(std::move(pairs));
}

StoreIndex::StoreIndex(const store::Store& store, Labels added)
    : impl_(std::make_unique<Impl>(store, std::move(added))) {}
StoreIndex::~StoreIndex() = default;

void StoreIndex::set_added(Labels added) {
  impl_->added = std::move(added);
  impl_->selectors.clear();
  impl_->labels.clear();
}

const Labels& StoreIndex::added() const {
  return impl_->added;
}
std::size_t StoreIndex::selectors() const {
  return impl_->selectors.size();
}
std::size_t StoreIndex::labels() const {
  return impl_->labels.size();
}

StoreIndex::Impl::Selector& StoreIndex::Impl::select(std::span<const store::Matcher> matchers) {
  auto key = key_of(matchers);
  if (selectors.size() >= room && !selectors.contains(key)) forget_unused();
  auto& selector = selectors[std::move(key)];
  selector.used = true;
  const auto version = store.tracks_version(matchers);
  if (selector.version == version) return selector;
  selector.version = version;
  selector.found.clear();
  selector.spreads.clear();
  if (const auto asked = for_store(matchers)) {
    for (const auto* const track : store.find(*asked))
      selector.found.push_back({.track = track, .labels = nullptr});
  }
  if (swept != store.tracks_version()) sweep();
  limit_matches(selector);
  return selector;
}

/// Queries can bring any number of selectors that each match the whole store.
void StoreIndex::Impl::limit_matches(const Selector& newest) {
  constexpr std::size_t kSmallSelector = 100, kLeastMatches = 500'000, kMatchesOfSeries = 8;
  if (newest.found.size() <= kSmallSelector) return;
  std::size_t matches = 0;
  for (const auto& [key, selector] : selectors) matches += selector.found.size();
  if (matches > std::max(kLeastMatches, kMatchesOfSeries * store.series()))
    std::erase_if(selectors, [&newest](const auto& entry) { return &entry.second != &newest; });
}

void StoreIndex::Impl::forget_unused() {
  std::erase_if(selectors, [](const auto& entry) { return !entry.second.used; });
  if (selectors.size() + kNewSelectors > kMaxSelectors) selectors.clear();
  for (auto& [key, selector] : selectors) selector.used = false;
  room = selectors.size() + kNewSelectors;
}

/// Forgets the labels of series that are gone, now and then: when they are as many as those that are left.
void StoreIndex::Impl::sweep() {
  swept = store.tracks_version();
  if (labels.size() < 2 * store.series() + 64) return;
  std::erase_if(labels, [](const auto& entry) { return entry.second.first.use_count() == 1; });
}

SeriesLabelsPtr StoreIndex::Impl::labels_of(const SeriesPtr& series) {
  auto& entry = labels[series.get()];
  if (!entry.first) entry = {series, share(with_name(*series, added))};
  return entry.second;
}

std::optional<std::vector<store::Matcher>> StoreIndex::Impl::for_store(
    std::span<const store::Matcher> matchers) const {
  std::vector<store::Matcher> left;
  for (const auto& matcher : matchers) {
    const auto value = added.get(matcher.label);
    if (value.empty()) {
      left.push_back(matcher);
    } else if (!holds(matcher, value)) {
      return std::nullopt;
    }
  }
  return left;
}

Source::Selection StoreSource::fetch(std::span<const store::Matcher> matchers, Millis from, Millis to,
                                     Need need) const {
  StoreFetch whole(index_, offset_, {{matchers.begin(), matchers.end()}, from, to, need},
                   StoreFetch::For::query);
  whole.go_on(std::numeric_limits<std::size_t>::max());
  return whole.take();
}

std::optional<store::Spread> StoreSource::spread(const VectorSelector& selector, Millis at,
                                                 Millis range) const {
  // A spread from earlier on holds what comes later, but also what has passed.
  constexpr Millis kKept = 60'000;
  constexpr std::size_t kMostSeries = 5'000, kMostBytes = 512U << 10U;
  auto& index = *index_.impl_;
  if (selector.name.empty() || selector.at || index.store.retention().count() == 0) return std::nullopt;
  const auto changes = index.store.changes_of(selector.name);
  if (changes == 0) return store::Spread();
  auto& selected = index.select(selector.matchers);
  auto& known = selected.spreads[range];
  const auto from = at - selector.offset - range;
  if (known.changes == changes && from >= known.from && from - known.from < kKept) return known.spread;
  if (selected.found.size() > kMostSeries) return std::nullopt;
  store::Spread made;
  std::size_t bytes = 0;
  for (const auto& one : selected.found) {
    if (from < at) bytes += one.track->bytes();
    if (bytes > kMostBytes) return std::nullopt;
    one.track->widen(made, steady(from, offset_, -1));
  }
  known = {changes, from, made};
  return made;
}

StoreFetch::StoreFetch(StoreIndex& index, Nanoseconds offset, Ask ask, For user, QueryLabels* labels)
    : index_(index), offset_(offset), ask_(std::move(ask)), user_(user), query_labels_(labels) {}

SeriesLabelsPtr StoreFetch::query_labels(const SeriesPtr& series) {
  SeriesLabelsPtr unshared;
  auto& labels = query_labels_ != nullptr ? (*query_labels_)[series] : unshared;
  if (!labels) labels = share(with_name(*series, index_.added()));
  return labels;
}

void StoreFetch::begin() {
  // Where series come and go all the time, it must still come to an end.
  constexpr std::size_t kMostDoublings = 20;
  if (version_) restarts_ = std::min(restarts_ + 1, kMostDoublings);
  version_ = index_.impl_->store.tracks_version(ask_.matchers);
  next_ = points_ = 0;
  out_ = std::make_shared<std::vector<Source::Series>>();
}

bool StoreFetch::go_on(std::size_t points) {
  constexpr std::size_t kFreeRestarts = 8, kPointsOfSeries = 10;
  auto& index = *index_.impl_;
  if (index.store.retention().count() == 0) {
    take_last_rounds();
    return true;
  }
  if (version_ != index.store.tracks_version(ask_.matchers)) begin();
  if (restarts_ > kFreeRestarts) points <<= restarts_ - kFreeRestarts;
  const auto [from, to] = steady_interval(ask_.from, ask_.to, offset_);
  const auto seen = user_ == For::rule ? store::Seen::marked : store::Seen::all;
  auto& found = index.find(ask_.matchers);
  const bool remembers = user_ == For::rule || found.size() <= kMostRemembered;
  for (last_cost_ = 0; next_ < found.size() && last_cost_ < points; ++next_) {
    auto& [track, labels] = found[next_];
    std::vector<Point> taken;
    if (ask_.need == Source::Need::newest) {
      if (const auto newest = track->newest(from, to, seen)) taken.push_back(shown(*newest, offset_));
    } else {
      taken.reserve(track->points_between(from, to, seen));
      track->visit(
          from, to,
          [&](SteadyTime at, double value) { taken.push_back(shown({.at = at, .value = value}, offset_)); },
          seen);
    }
    last_cost_ += taken.size() + kPointsOfSeries;
    if (taken.empty()) continue;
    points_ += taken.size();
    if (!labels) last_cost_ += kPointsOfLabels;
    if (!labels && remembers) labels = index.labels_of(track->series());
    out_->push_back({.labels = labels ? labels : query_labels(track->series()), .points = std::move(taken)});
  }
  return next_ >= found.size();
}

std::vector<SeriesPtr> StoreSource::series(std::span<const store::Matcher> matchers, Millis from,
                                           Millis to) const {
  std::vector<SeriesPtr> out;
  const auto [first, last] = steady_interval(from, to, offset_);
  const auto& index = *index_.impl_;
  const auto asked = index.for_store(matchers);
  if (!asked) return out;
  if (index.store.retention().count() == 0) {
    for (const auto& view : index.store.select(*asked, first, last)) out.push_back(view.series);
    return out;
  }
  for (const auto* const track : index.store.find(*asked)) {
    if (track->newest(first, last)) out.push_back(track->series());
  }
  return out;
}

/// A store without retention has only the last rounds.
void StoreFetch::take_last_rounds() {
  auto& index = *index_.impl_;
  out_ = std::make_shared<std::vector<Source::Series>>();
  const auto asked = index.for_store(ask_.matchers);
  if (!asked) return;
  const auto [from, to] = steady_interval(ask_.from, ask_.to, offset_);
  for (const auto& view : index.store.select(*asked, from, to)) {
    auto& series = out_->emplace_back(index.labels_of(view.series));
    for (const auto& point : view.points) series.points.push_back(shown(point, offset_));
  }
  points_ = last_cost_ = out_->size();
  index.sweep();
}

}  // namespace qw::promql
