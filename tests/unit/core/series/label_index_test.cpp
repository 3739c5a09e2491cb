#include <gtest/gtest.h>

#include "daemon/core/series/history.hpp"

namespace qw::store {
namespace {

class IndexedHistory : public testing::Test {
 protected:
  void publish(const std::string& target, int queues) {
    static constexpr MetricFamily kInfo{"info", MetricType::gauge, "", "topic"};
    Samples samples("toy", target);
    for (int i = 0; i < queues; ++i) samples.add(kInfo, 1, {{"topic", std::to_string(i)}});
    Round round;
    round.target = {.system = "toy", .name = target};
    round.samples = samples.take();
    history_.append(round);
  }
  std::vector<const Track*> find(int queue, MatchType type = MatchType::equal) {
    const Matcher matchers[] = {
        {"__name__", MatchType::equal, "info"}, {"absent", type, ""}, {"topic", type, std::to_string(queue)}};
    return history_.find(Selector(matchers, patterns_));
  }

  Patterns patterns_;
  History history_{std::chrono::minutes(5), 100'000};
};

TEST_F(IndexedHistory, ALookupForEverySeriesTakesLinearWork) {
  publish("a", 2000);
  for (int i = 0; i < 2000; ++i) ASSERT_EQ(find(i).size(), 1U);
  EXPECT_LT(history_.comparisons(), 20U * 2000);
}

TEST_F(IndexedHistory, AgreesWithAScanWhileSeriesComeAndGo) {
  for (int step = 0; step < 6; ++step) {
    publish(std::to_string(step), 100 + step);
    history_.forget({.system = "toy", .name = std::to_string(step - 3)});
    for (int i = 80; i < 110; ++i) ASSERT_EQ(find(i), find(i, MatchType::regex)) << step << " " << i;
  }
  EXPECT_EQ(find(0).size(), 3U);
}

}  // namespace
}  // namespace qw::store
