#include <gtest/gtest.h>

#include <array>
#include <cstdlib>

#include "clock_world.hpp"
#include "tests/support/cpp/sanitized.hpp"

namespace qw::signals {
namespace {

constexpr double kInterval = 5;  // of rounds
constexpr std::uint64_t kExchangesWanted = test::kSlow ? 20'000 : 100'000;

struct Kind {
  std::string source;
  Nanoseconds resolution;
  double least_step;  ///< smaller ones can hide behind what the kind does not show
};
const std::array<Kind, 3> kKinds{{{"ntp", Nanoseconds{}, 1e-6},
                                  {"redis_time", std::chrono::microseconds(1), 1e-6},
                                  {"http_date", std::chrono::seconds(1), 2.5}}};

struct Member {
  std::string name;
  const Kind* kind;
  WorldClock clock;
};

/// One small world: three members, each of another kind, whose clocks drift up to the guarantee and are set
/// now and then, seen over a network that loses, delays and is not symmetric.
class World {
 public:
  explicit World(std::uint64_t seed) : random_(seed) {
    self_.steady = WorldClock(5000, drift());
    for (const auto& kind : kKinds) {
      members_.push_back({kind.source, &kind, WorldClock(self_start() + between(-1, 1), drift())});
    }
  }

  void round() {
    now_ += kInterval;
    set_clocks();
    Facts facts;
    double end = now_;
    for (auto& member : members_) end = std::max(end, ask(member, facts));
    const double reported = end + between(0, 0.5);
    samples_.round(facts, self_.steady_at(reported));
    check(reported);
  }
  std::uint64_t exchanges() const { return exchanges_; }
  std::uint64_t intervals() const { return intervals_; }

 private:
  static double self_start() { return 5000 + 480'000.0 * 3600; }
  double between(double low, double high) {
    return std::uniform_real_distribution<double>(low, high)(random_);
  }
  bool chance(double probability) { return between(0, 1) < probability; }
  double drift() { return between(-50e-6, 50e-6); }
  /// From microseconds to a quarter of a second, and independent of the way back.
  double delay() { return std::pow(10, between(-5, chance(0.05) ? -0.6 : -2)); }
  double step(double least) {
    const double size = std::pow(10, between(std::log10(least), 3.5));
    return chance(0.5) ? size : -size;
  }

  void set_clocks() {
    if (chance(0.02)) self_.base += Nanoseconds(static_cast<std::int64_t>(step(1e-6) * 1e9));
    for (auto& member : members_) {
      if (chance(0.03)) member.clock.step(step(member.kind->least_step));
    }
  }

  double ask(Member& member, Facts& facts) {
    double time = now_ + between(0, 0.1);
    for (int i = 0; i < 3; ++i) {
      time += between(0, 0.3);
      Exchange exchange{.sent = time};
      exchange.there = exchange.sent + delay();
      exchange.left = exchange.there + delay();
      exchange.back = exchange.left + delay();
      time = exchange.back;
      ++exchanges_;
      if (chance(0.2)) continue;  // lost
      facts.clocks.push_back(
          look_at(self_, member.clock, exchange, member.name, member.kind->source, member.kind->resolution));
    }
    return time;
  }

  void check(double time) {
    for (const auto& member : members_) {
      const double truth = seconds(member.clock.at(time) - self_.wall_at(time).time_since_epoch());
      for (const auto& source : {member.kind->source, std::string("all")}) {
        const auto labels = "{member=" + member.name + ",source=" + source + "}";
        const auto offset = samples_.value("clock_offset_seconds" + labels);
        const auto bound = samples_.value("clock_bound_seconds" + labels);
        ASSERT_EQ(offset.has_value(), bound.has_value());
        if (!offset) continue;
        ++intervals_;
        EXPECT_LE(std::abs(*offset - truth), *bound + 2e-9) << labels << " at " << time;
      }
      const auto state = samples_.state(member.name);
      if (std::abs(truth) <= 0.5) EXPECT_NE(state, "proved_skewed") << truth;
      if (std::abs(truth) > 0.5) EXPECT_NE(state, "proved_in_sync") << truth;
    }
  }

  std::mt19937_64 random_;
  WorldSelf self_;
  std::vector<Member> members_;
  ClockSamples samples_;
  double now_ = 0;
  std::uint64_t exchanges_ = 0, intervals_ = 0;
};

TEST(ClockTruth, IsInsideEveryIntervalThatIsExported) {
  std::uint64_t exchanges = 0, intervals = 0;
  for (std::uint64_t seed = 1; exchanges < kExchangesWanted && !testing::Test::HasFailure(); ++seed) {
    World world(seed);
    for (int round = 0; round < 100; ++round) world.round();
    exchanges += world.exchanges();
    intervals += world.intervals();
  }
  EXPECT_GT(intervals, kExchangesWanted / 2);
}

/// Five nodes with loss and delays; the last one may be off.
class Nodes {
 public:
  Nodes(std::uint64_t seed, double last_off) : random_(seed) {
    for (int i = 0; i < 5; ++i) {
      const double off = i == 4 ? last_off : between(-0.002, 0.002);
      clocks_.emplace_back(5000 + 480'000.0 * 3600 + off, between(-20e-6, 20e-6) / 1000);
    }
  }
  void round(double forward = 0, double loss = 0.2) {
    now_ += 1;
    Facts facts;
    for (std::size_t i = 0; i < clocks_.size(); ++i) {
      if (between(0, 1) < loss) continue;
      Exchange exchange{.sent = now_};
      exchange.there = exchange.sent + between(0.0001, 0.02) + (i == 4 ? forward : 0);
      exchange.left = exchange.there + 0.0001;
      exchange.back = exchange.left + between(0.0001, 0.02);
      facts.clocks.push_back(look_at(self_, clocks_[i], exchange, name(i), "stamp", Nanoseconds{}));
    }
    samples_.round(facts, self_.steady_at(now_ + 1));
  }
  static std::string name(std::size_t i) { return "node-" + std::to_string(i + 1); }
  const ClockSamples& samples() const { return samples_; }
  double outlier(std::size_t i) const {
    return samples_.value("clock_outlier{member=" + name(i) + "}").value_or(-1);
  }

 private:
  double between(double low, double high) {
    return std::uniform_real_distribution<double>(low, high)(random_);
  }
  std::mt19937_64 random_;
  WorldSelf self_;
  std::vector<WorldClock> clocks_;
  ClockSamples samples_;
  double now_ = 0;
};

TEST(ClockTruth, TwentyPercentLossStartsNoFalseVerdict) {
  for (std::uint64_t seed = 1; seed <= test::sampled(20U); ++seed) {
    Nodes nodes(seed, 0.001);
    for (int round = 0; round < 200; ++round) {
      nodes.round();
      for (std::size_t i = 0; i < 5; ++i) {
        ASSERT_NE(nodes.samples().state(Nodes::name(i)), "proved_skewed");
        ASSERT_NE(nodes.outlier(i), 1);
        ASSERT_EQ(nodes.samples()
                      .value("clock_steps_total{direction=forward,member=" + Nodes::name(i) + "}")
                      .value_or(0),
                  0);
      }
      ASSERT_NE(nodes.samples().value("clock_skew_state{state=proved_skewed}"), 1);
      ASSERT_NE(nodes.samples().value("clock_own_outlier"), 1);
    }
  }
}

TEST(ClockTruth, TheCourtNamesTheSkewedNodeOfFive) {
  Nodes nodes(1, 0.7);
  int named = 0;
  for (int round = 0; round < 100; ++round) {
    nodes.round();
    named += nodes.outlier(4) == 1;
    for (std::size_t i = 0; i < 4; ++i) ASSERT_NE(nodes.outlier(i), 1);
    ASSERT_NE(nodes.samples().value("clock_own_outlier"), 1);
  }
  EXPECT_GT(named, 60);  // of those rounds in which it was not lost
}

// The way there takes 2 s longer than the way back: by averages, the clock would be 1 s ahead.
TEST(ClockTruth, AOneSidedDelayIsNotTakenForASkew) {
  Nodes nodes(1, 0);
  for (int round = 0; round < 50; ++round) {
    nodes.round(2, 0);
    ASSERT_EQ(nodes.samples().state("node-5"), "cannot_prove");
    ASSERT_EQ(nodes.outlier(4), 0);
    ASSERT_NEAR(*nodes.samples().value("clock_offset_seconds{member=node-5,source=stamp}"), 1, 0.02);
    ASSERT_GE(*nodes.samples().value("clock_bound_seconds{member=node-5,source=stamp}"), 1);
    ASSERT_EQ(nodes.samples().value("clock_skew_state{state=cannot_prove}"), 1);
  }
}

}  // namespace
}  // namespace qw::signals
