#include "daemon/alerting/promql/emptiness.hpp"
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <cmath>
#include <random>
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "tests/support/cpp/sanitized.hpp"

namespace qw::promql {
namespace {

constexpr MetricFamily kMetricA{"a", MetricType::gauge, "A.", "member"};
constexpr MetricFamily kMetricB{"b", MetricType::gauge, "B.", "member"};

class Emptiness : public testing::Test {
 protected:
  Emptiness() { store_.set_retention(std::chrono::seconds(100)); }

  /// Of a and b, for two members, 5 s later.
  void publish(const std::array<std::optional<double>, 4>& values) {
    for (std::size_t i = 0; const auto& value : values) {
      if (value) samples_.add(i < 2 ? kMetricA : kMetricB, *value, {{"member", i % 2 == 0 ? "x" : "y"}});
      ++i;
    }
    auto round = std::make_shared<Round>();
    round->target = {.system = "etcd", .name = "x"};
    round->finished = SteadyTime(std::chrono::milliseconds(now_ += 5000));
    round->samples = samples_.take();
    store_.publish(std::move(round));
    store_.mark();
  }
  bool is_proved(const std::string& text) {
    return is_surely_empty(*parse(text).value(), [this](const VectorSelector& selector, Millis range) {
      return source_.spread(selector, now_ + 1, range);
    });
  }

  std::string one_of(std::initializer_list<const char*> words) {
    return words.begin()[random_() % words.size()];
  }
  std::string expression(int depth) {
    const auto series = one_of({"a", "b", "none", "a{member='x'}"});
    const auto number = one_of({"0", "1", "2", "-1", "NaN", "Inf", "scalar(a)"});
    const auto op = one_of({">", ">=", "<", "<=", "==", "!=", "/", "-", "> bool"});
    switch (depth == 0 ? random_() % 2 : random_() % 7) {
      case 0:
        return series + one_of({"", "", " offset 10s", " offset -5s", " @ 20"});
      case 1:
        return fmt::format("{}({}{})",
                           one_of({"rate", "increase", "delta", "changes", "max_over_time", "min_over_time",
                                   "last_over_time", "count_over_time", "absent_over_time"}),
                           series, one_of({"[5001ms]", "[15s]", "[15s] offset 20s", "[20s:5s]"}));
      case 2:
        return fmt::format("{}({})",
                           one_of({"sum", "min", "max", "count", "absent", "abs", "timestamp", "-"}),
                           expression(depth - 1));
      case 3:
        return fmt::format("({} {} {})", number, op, expression(depth - 1));
      case 4:
        return fmt::format("({} {} {})", expression(depth - 1), one_of({"and", "or", "unless", op.c_str()}),
                           expression(depth - 1));
      default:
        return fmt::format("({} {} {})", expression(depth - 1), op, number);
    }
  }

  store::Store store_{store::Store::Options()};
  Samples samples_{"etcd", "x"};
  StoreIndex index_{store_};
  StoreSource source_{index_, {}};
  Millis now_ = 0;
  std::mt19937 random_{1};  // NOLINT(cert-*): a failure can be repeated
};

TEST_F(Emptiness, TheUsualRulesAreProvedUntilTheFirstValueThatCounts) {
  const auto rules = {"max(a) > 30", "sum(increase(b[1m])) / sum(a) > 0.25", "a > b or none == 1",
                      "last_over_time(a[1m]) > 30"};
  publish({1, 2, 7, 9});
  publish({2, 1, 7, 9});
  for (const auto* rule : rules) EXPECT_TRUE(is_proved(rule)) << rule;
  publish({31, 1, 7, 10});
  for (const auto* rule : rules) EXPECT_FALSE(is_proved(rule)) << rule;
}

TEST_F(Emptiness, NothingThatHasAResultIsProvedEmpty) {
  const std::array<std::optional<double>, 8> choices{0, 0, 1, 2, -1, std::nan(""), HUGE_VAL, std::nullopt};
  std::array<std::optional<double>, 4> values{};
  int proved = 0;
  for (int round = 0; round < test::sampled(400); ++round) {
    if (random_() % 2 == 0) values.at(random_() % values.size()) = choices.at(random_() % choices.size());
    publish(values);
    for (int i = 0; i < 100; ++i) {
      const auto text = expression(3);
      if (!is_proved(text)) continue;
      ++proved;
      const auto answer = evaluate(*parse(text).value(), source_, now_ + 1, Options());
      ASSERT_TRUE(!answer || std::get<Vector>(answer->value).empty()) << text << " in round " << round;
    }
  }
  EXPECT_GT(proved, test::sampled(10'000));
}

}  // namespace
}  // namespace qw::promql
