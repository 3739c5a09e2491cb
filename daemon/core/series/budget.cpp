#include "daemon/core/series/budget.hpp"

#include <algorithm>
#include <limits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "daemon/core/model/metric_names.hpp"

namespace qw::store {
namespace {

constexpr std::size_t kUnlimitedShare = std::numeric_limits<std::size_t>::max();

/// The largest share that fits into `room` if no party takes more than it wants.
std::size_t equal_share(std::vector<std::size_t> wanted, std::size_t room) {
  std::ranges::sort(wanted);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const auto share = room / (wanted.size() - i);
    if (wanted[i] > share) return share;
    room -= wanted[i];
  }
  return kUnlimitedShare;
}

std::unordered_map<const MetricFamily*, std::size_t> count_by_family(const Round& round) {
  std::unordered_map<const MetricFamily*, std::size_t> out;
  for (const auto& sample : round.samples) ++out[sample.series->family];
  return out;
}

}  // namespace

void Budget::reserve(MetricNames names) {
  reserved_ = std::move(names);
  for (auto& [id, target] : targets_) target.wanted.reset();
  shares_.reset();
}

RoundPtr Budget::fit(const RoundPtr& round) {
  auto& target = targets_[round->target];
  if (target.offered == round) return target.fitted;
  const auto previous = std::exchange(target.offered, round);
  offered_ = offered_ - (previous ? previous->samples.size() : 0) + round->samples.size();
  if (offered_ <= max_series_) {
    target.wanted.reset();
    shares_.reset();
    return target.fitted = round;
  }

  const bool has_same_series = previous && round->layout && previous->layout == round->layout;
  const auto wanted = has_same_series && target.wanted ? *target.wanted : count(*round);
  if (std::exchange(target.wanted, wanted) != wanted || !shares_) shares_ = find_shares();
  const bool fits = std::ranges::equal(wanted, *shares_, std::less_equal());
  return target.fitted = fits ? round : cut(*round, *shares_);
}

void Budget::forget(const TargetId& target) {
  const auto removed = targets_.extract(target);
  if (!removed) return;
  offered_ -= removed.mapped().offered->samples.size();
  shares_.reset();
}

Budget::Rank Budget::rank_of(const MetricFamily& family) const {
  if (family.name == metric::kProblem || family.name == metric::kProblemInfo ||
      family.name == metric::kHealth)
    return Rank::verdict;
  return reserved_.contains(family.name) ? Rank::reserved : Rank::other;
}

Budget::Counts Budget::count(const Round& round) const {
  Counts out{};
  for (const auto& [family, series] : count_by_family(round))
    out.at(std::to_underlying(rank_of(*family))) += series;
  return out;
}

Budget::Counts Budget::find_shares() {
  Counts shares{};
  auto room = max_series_;
  for (std::size_t rank = 0; rank < shares.size(); ++rank) {
    std::vector<std::size_t> wanted;
    std::size_t sum = 0;
    for (auto& [id, target] : targets_) {
      if (!target.wanted) target.wanted = count(*target.offered);
      sum += wanted.emplace_back(target.wanted->at(rank));
    }
    shares.at(rank) = equal_share(std::move(wanted), room);
    room -= std::min(room, sum);
  }
  return shares;
}

/// Within a target, the metrics with the most series lose the excess.
RoundPtr Budget::cut(const Round& round, const Counts& shares) const {
  auto allowed = count_by_family(round);
  for (const auto rank : {Rank::verdict, Rank::reserved, Rank::other}) {
    std::vector<std::size_t> wanted;
    for (const auto& [family, series] : allowed) {
      if (rank_of(*family) == rank) wanted.push_back(series);
    }
    const auto share = equal_share(std::move(wanted), shares.at(std::to_underlying(rank)));
    for (auto& [family, series] : allowed) {
      // A histogram that lacks buckets would give wrong quantiles.
      if (rank_of(*family) == rank && series > share)
        series = family->type == MetricType::histogram ? 0 : share;
    }
  }

  auto copy = std::make_shared<Round>(round);
  copy->layout = nullptr;
  std::erase_if(copy->samples, [&allowed](const Sample& sample) {
    auto& left = allowed[sample.series->family];
    return std::exchange(left, left > 0 ? left - 1 : 0) == 0;
  });
  return copy;
}

}  // namespace qw::store
