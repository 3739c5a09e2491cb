#include <gtest/gtest.h>

#include <algorithm>
#include <array>

#include "tests/bench/loop_hold/cost.hpp"
#include "tests/unit/signals/story.hpp"

namespace qw::signals {
namespace {

/// The CPU of the cheapest of ten rounds of 1,000 groups of three, shared out among so many targets.
Nanoseconds cost_of_groups(std::size_t targets) {
  Facts facts;
  for (std::size_t i = 0; i < 1000 / targets; ++i) {
    auto group = led_by(0).stands("a", Role::leader, "log", 9).stands("b", Role::replica, "log", 9).facts();
    const auto scope = targets > 1 ? "" : std::to_string(i);
    for (auto& claim : group.claims) claim.scope = scope;
    for (auto& membership : group.memberships) membership.scope = scope;
    for (auto& position : group.positions) position.scope = scope;
    facts.append(std::move(group));
  }
  const std::vector<Facts> own(targets, facts);
  std::vector<Judgement> judgements(targets);
  std::vector<Samples> samples(targets, Samples("system", "target"));
  auto least = Nanoseconds::max();
  for (int round = 0; round < (test::kOptimised ? 10 : 1); ++round) {
    const auto before = test::cpu_time();
    for (std::size_t i = 0; i < targets; ++i) {
      judgements[i].begin();
      judgements[i].observe(own[i]);
      EXPECT_TRUE(judgements[i].ask_again().empty());
      judgements[i].report(at(3), samples[i]);
      samples[i].take();
    }
    least = std::min(least, test::cpu_time() - before);
  }
  return least;
}

TEST(ScopesCost, AThousandCostNoMoreThanAThousandTargets) {
  // The speed of a shared core changes from one moment to the next, in either direction: take the median.
  std::array<double, 5> ratios{};
  for (auto& ratio : ratios) ratio = seconds(cost_of_groups(1)) / seconds(cost_of_groups(1000));
  std::ranges::sort(ratios);
  const double median = ratios[ratios.size() / 2];
  std::cout << "1,000 scopes cost " << median << " of 1,000 targets\n";
  if (test::kOptimised) EXPECT_LE(median, 1);
}

}  // namespace
}  // namespace qw::signals
