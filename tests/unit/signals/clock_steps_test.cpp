#include <gtest/gtest.h>

#include "clock_world.hpp"
#include "probes/signals/clock/clock_own.hpp"

namespace qw::signals {
namespace {

constexpr double kStart = 5000 + 480'000.0 * 3600;

/// One member, seen every 5 s.
class Watched {
 public:
  explicit Watched(Nanoseconds resolution = {}) : resolution_(resolution) {}

  void rounds(int count, double phase = 0, double every = 5) {
    for (int i = 0; i < count; ++i) {
      now_ += every;
      Facts facts;
      const double sent = now_ + phase * i;
      facts.clocks.push_back(look_at(self, clock, {sent, sent + 0.0001, sent + 0.0002, sent + 0.0003}, "m",
                                     "source", resolution_));
      samples.round(facts, self.steady_at(sent + 0.0004));
    }
  }
  double now() const { return now_; }
  double forward() const { return *samples.value("clock_steps_total{direction=forward,member=m}"); }
  double backward() const { return *samples.value("clock_steps_total{direction=backward,member=m}"); }
  double slewing() const { return *samples.value("clock_slewing{member=m}"); }
  double truth() const { return seconds(clock.at(now_) - self.wall_at(now_).time_since_epoch()); }
  double offset() const { return *samples.value("clock_offset_seconds{member=m,source=source}"); }
  double bound() const { return *samples.value("clock_bound_seconds{member=m,source=source}"); }

  WorldSelf self;
  WorldClock clock{kStart, 0};
  ClockSamples samples;

 private:
  Nanoseconds resolution_;
  double now_ = 0;
};

TEST(ClockSteps, AreCountedByDirection) {
  Watched watched;
  watched.rounds(3);
  EXPECT_EQ(watched.forward() + watched.backward(), 0);
  watched.clock.step(0.25);
  watched.rounds(2);  // in the first it might still be the beginning of a slew
  EXPECT_EQ(watched.forward(), 1);
  watched.clock.step(-3600);
  watched.rounds(1);
  EXPECT_EQ(watched.backward(), 1);
  watched.rounds(20);
  EXPECT_EQ(watched.forward(), 1);
  EXPECT_EQ(watched.backward(), 1);
  EXPECT_EQ(watched.slewing(), 0);
}

TEST(ClockSteps, HaveTheirSizeExportedForTenMinutes) {
  Watched watched;
  const auto size = [&] { return watched.samples.value("clock_last_step_seconds{member=m}"); };
  watched.rounds(3);
  EXPECT_FALSE(size());
  watched.clock.step(-0.25);
  watched.rounds(2);
  EXPECT_NEAR(size().value_or(0), 0.25, 0.005);
  watched.rounds(121);
  EXPECT_FALSE(size());
}

TEST(ClockSteps, OfOurOwnClockAreNotTheMembers) {
  Watched watched;
  watched.rounds(3);
  watched.self.base += std::chrono::seconds(7);
  watched.rounds(3);
  EXPECT_EQ(watched.forward() + watched.backward(), 0);
  EXPECT_NEAR(watched.offset(), -7, watched.bound());
}

TEST(ClockSteps, OurOwnStepWithinARoundLeavesWhatWasSeenAfterIt) {
  WorldSelf self;
  const WorldClock clock(kStart, 0);
  ClockSamples samples;
  Facts facts;
  const auto look = [&](double sent) {
    facts.clocks.push_back(
        look_at(self, clock, {sent, sent + 0.001, sent + 0.001, sent + 0.002}, "m", "source", Nanoseconds{}));
  };
  look(1);
  self.base += std::chrono::milliseconds(1500);
  look(1.1);
  samples.round(facts, self.steady_at(1.2));
  const double offset = *samples.value("clock_offset_seconds{member=m,source=source}");
  EXPECT_LE(std::abs(offset + 1.5), *samples.value("clock_bound_seconds{member=m,source=source}"));
  EXPECT_EQ(samples.value("clock_steps_total{direction=backward,member=m}"), 0);
}

/// As a chronyd serves it whose reference clock is set: in jumps, too far, and slowly back. `begun`: how long
/// after a round.
void set_as_chronyd_does(Watched& watched, double by, double begun) {
  const std::vector<std::pair<double, double>> way{{0, 0.133},  {0.5, 0.096}, {0.5, 0.059}, {0.5, -0.013},
                                                   {1, -0.012}, {1, -0.008},  {1, -0.005}};
  double time = begun;
  for (const auto& [after, part] : way) {
    for (time += after; time >= 1; time -= 1) watched.rounds(1, 0, 1);
    watched.clock.step(by * part / 0.25);
  }
  watched.rounds(10, 0, 1);
}

TEST(ClockSteps, AStepThatIsCarriedOutInSeveralJumpsIsOne) {
  for (const double by : {0.25, -0.25, 30.0, -30.0}) {
    for (double begun = 0; begun < 1; begun += 0.1) {
      Watched watched;
      watched.rounds(3, 0, 1);
      set_as_chronyd_does(watched, by, begun);
      EXPECT_EQ(watched.forward(), by > 0 ? 1 : 0) << by << " s, " << begun << " s after a round";
      EXPECT_EQ(watched.backward(), by > 0 ? 0 : 1) << by << " s, " << begun << " s after a round";
      set_as_chronyd_does(watched, -by, begun);
      EXPECT_EQ(watched.forward(), 1) << "and back";
      EXPECT_EQ(watched.backward(), 1) << "and back";
    }
  }
}

TEST(ClockSteps, AwayAndBackAtOnceAreTwo) {
  Watched watched;
  watched.rounds(3);
  for (int i = 0; i < 3; ++i) {
    watched.clock.step(30);
    watched.rounds(1);
    watched.clock.step(-30);
    watched.rounds(1);
  }
  EXPECT_EQ(watched.forward(), 3);
  EXPECT_EQ(watched.backward(), 3);
}

TEST(ClockSteps, ASlewIsNone) {
  for (const double ppm : {-500e-6, 0.08}) {  // ntpd's, and chrony's fastest
    Watched watched;
    watched.rounds(3);
    watched.clock.slew(watched.now(), ppm);
    watched.rounds(4);
    EXPECT_EQ(watched.slewing(), 1);
    watched.clock.slew(watched.now(), 0);
    watched.rounds(3);
    EXPECT_EQ(watched.slewing(), 0);
    EXPECT_EQ(watched.forward() + watched.backward(), 0) << ppm;
  }
}

TEST(ClockSteps, AClockOfWholeSecondsBecomesNarrowOverTheRounds) {
  Watched watched(std::chrono::seconds(1));
  watched.rounds(1);
  EXPECT_GT(watched.bound(), 0.5);
  watched.rounds(40, 0.0613);
  EXPECT_LT(watched.bound(), 0.05);
  EXPECT_LE(std::abs(watched.offset() - watched.truth()), watched.bound());
}

// A third of a second is less than the header shows; the readings of the next minute contradict.
TEST(ClockSteps, AHiddenStepIsFoundSoonAndTheIntervalBeginsAgain) {
  Watched watched(std::chrono::seconds(1));
  watched.rounds(40, 0.0613);
  watched.clock.step(0.333);
  watched.rounds(40, 0.0613);
  EXPECT_EQ(watched.forward(), 1);
  EXPECT_LT(watched.bound(), 0.05);
  EXPECT_LE(std::abs(watched.offset() - watched.truth()), watched.bound());
}

LocalClocks clocks(double steady, double wall, double boottime) {
  const auto ns = [](double value) { return Nanoseconds(static_cast<std::int64_t>(value * 1e9)); };
  return {.steady = SteadyTime(ns(steady)), .wall = WallTime(ns(wall)), .boottime = ns(boottime)};
}

TEST(ClockSteps, OurOwnStepIsToldFromASuspension) {
  OwnClock own;
  own.observe(clocks(100, 5000, 200));
  own.observe(clocks(105, 5005, 205));
  EXPECT_EQ(own.steps_forward() + own.steps_backward(), 0u);
  own.observe(clocks(110, 5310, 510));  // slept for 300 s
  EXPECT_EQ(own.steps_forward() + own.steps_backward(), 0u);
  EXPECT_EQ(own.suspended(), std::chrono::seconds(300));
  own.observe(clocks(115, 5314, 515));  // set back by 1 s
  EXPECT_EQ(own.steps_backward(), 1u);
  own.observe(clocks(120, 5419, 520));
  EXPECT_EQ(own.steps_forward(), 1u);
  EXPECT_EQ(own.suspended(), std::chrono::seconds(300));
}

}  // namespace
}  // namespace qw::signals
