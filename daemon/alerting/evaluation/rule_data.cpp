#include "daemon/alerting/evaluation/rule_data.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>

namespace qw {
namespace {

/// The loop is given back after this long.
constexpr Nanoseconds kSlice = std::chrono::milliseconds(1);
constexpr Nanoseconds kLongestExtension = std::chrono::milliseconds(10);
/// What is read between two looks at the clock: some 100 us.
constexpr std::size_t kPiece = 10'000;
/// More is not remembered from one rule to the next: 16 bytes a point.
constexpr std::size_t kMostPoints = 200'000;

}  // namespace

std::shared_ptr<const void> RuleData::begin() {
  store_.mark();
  ++cycles_;
  points_ = 0;
  return std::make_shared<Taken>(std::exchange(taken_, {}));
}

Task<void> RuleData::breathe() {
  const auto yielded = clock_.steady();
  if (yielded - slice_ < kSlice) co_return;
  co_await asio::post(executor_, asio::use_awaitable);
  rested();
  // On a saturated loop, the rules would otherwise get a millisecond for each turn of all probes.
  slice_ += std::min((slice_ - yielded) / 4, kLongestExtension);
}

void RuleData::remember(std::string key, const promql::Source::Selection& selection) {
  // Each alert may have queries of its own.
  constexpr std::size_t kMostSelections = 2'000;
  std::size_t points = 0;
  for (const auto& series : *selection) points += series.points.size();
  if (points_ + points > kMostPoints || taken_.size() >= kMostSelections) {
    taken_.clear();
    points_ = 0;
  }
  points_ += points;
  taken_.emplace(std::move(key), selection);
}

Task<bool> RuleData::gather(const rules::ActiveGroup& group, std::vector<promql::Ask> asks,
                            const promql::Options& options, promql::Gathered& into) {
  std::vector<promql::Source::Selection> selections;
  // A cycle that begins meanwhile reveals the rounds that were published late, so the parts may not fit.
  // Later rounds are newer than the query, so one repetition is enough.
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto cycle = cycles_;
    selections.clear();
    for (const auto& ask : asks) {
      auto key = promql::key_of(ask.matchers, ask.from, ask.to, ask.need);
      const auto known = taken_.find(key);
      auto selection = known == taken_.end() ? nullptr : known->second;
      if (!selection) {
        promql::StoreFetch fetch(index_, line_, ask);
        while (!fetch.go_on(kPiece) && !options.expired()) co_await breathe();
        if (options.expired()) co_return false;
        selection = fetch.take();
        if (cycle == cycles_) remember(std::move(key), selection);
      }
      selections.push_back(group.view(std::move(selection), ask));
      co_await breathe();
    }
    if (cycle == cycles_) break;
  }
  for (std::size_t i = 0; i < asks.size(); ++i) into.add(asks[i], std::move(selections[i]));
  co_return true;
}

}  // namespace qw
