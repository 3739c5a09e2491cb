#include "probes/common/listings/listing_pace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {

const MetricFamily kListingInterval{
    "quorumwatch_listing_interval_seconds", MetricType::gauge,
    "Time between two listings of a large part of the target, such as its queues. Absent while the part is "
    "listed in every probe round.",
    "part"};
const MetricFamily kListingDuration{"quorumwatch_listing_duration_seconds", MetricType::gauge,
                                    "Duration of the fastest of the last three listings, which determines "
                                    "quorumwatch_listing_interval_seconds.",
                                    "part"};

namespace {

/// Few values, so that the warning does not change with every listing.
constexpr int kIntervalSeconds[] = {0, 1, 2, 5, 10, 15, 30, 60, 120, 180, 300, 600, 1800, 3600};
constexpr Nanoseconds kMaxFailedCost = std::chrono::seconds(3);
constexpr int kHurriedRatio = 5;
constexpr Nanoseconds kHurriedFor = std::chrono::minutes(2);
/// Beyond this, alerts come too late to call the part monitored.
constexpr Nanoseconds kLongestUsefulInterval = std::chrono::minutes(5);

}  // namespace

void ListingPace::note_round(SteadyTime now, std::uint64_t state) {
  const auto before = std::exchange(round_, now);
  const bool changed = std::exchange(state_, state) != state;
  if (before) between_rounds_ = now - *before;
  if (before && changed) {
    if (now >= hurried_until_) make_due();
    hurried_until_ = now + kHurriedFor;
  }
  if (std::exchange(made_due_, false)) obsolete_before_ = now;
}

void ListingPace::request_since(std::optional<SteadyTime> since) {
  if (!since || !round_) return;
  if (*round_ >= hurried_until_ && started_ < since) make_due();
  hurried_until_ = *round_ + kHurriedFor;
}

/// Probe rounds do not start at exact times.
Nanoseconds ListingPace::shortest_wait() const {
  return interval() / 20 * 19;
}

void ListingPace::note_listing(SteadyTime started, Nanoseconds cost, bool failed) {
  if (failed) cost = std::min(cost, kMaxFailedCost);
  if (started >= obsolete_before_) started_ = started;
  costs_ = {cost, costs_[0], costs_[1]};
}

Nanoseconds ListingPace::cost() const {
  auto least = costs_[0].value_or(Nanoseconds{});
  for (const auto& cost : costs_) least = std::min(least, cost.value_or(least));
  return least;
}

Nanoseconds ListingPace::interval() const {
  const bool hurried = round_ && *round_ < hurried_until_;
  const auto needed = cost() * (hurried ? kHurriedRatio : ratio_);
  Nanoseconds step{};
  for (const int whole : kIntervalSeconds) {
    step = std::chrono::seconds(whole);
    if (step >= needed) break;
  }
  return std::max(step, shortest_);
}

void ListingPace::report(const ListingSubject& subject, Facts& into) const {
  if (shortest_wait() <= between_rounds_) return;
  const auto every = interval();
  const auto readings = Readings(into).of("part", name(subject.part));
  readings.add(kListingInterval, seconds(every));
  readings.add(kListingDuration, seconds(cost()));
  auto text = fmt::format("the {} are listed only every {} to limit the load on the server: {}",
                          subject.things, format_duration(every), subject.remedy);
  into.warnings.push_back(every > kLongestUsefulInterval
                              ? gap(subject.part, GapReason::limit, std::move(text))
                              : hint(std::move(text)));
}

}  // namespace qw::probes
