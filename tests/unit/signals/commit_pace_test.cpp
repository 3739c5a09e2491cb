#include "probes/signals/consumers/commit_pace.hpp"

#include <gtest/gtest.h>

namespace qw::signals {
namespace {

using namespace std::chrono_literals;

/// A consumer of one message a second, which is polled every 5 s.
class PacedConsumer {
 public:
  /// Waits, and then commits `handled` messages. Returns whether it counted as hung meanwhile.
  bool commit_after(Nanoseconds gap, std::uint64_t handled = UINT64_MAX) {
    bool has_hung = false;
    for (const auto end = now_ + gap; now_ < end;) {
      now_ += 5s;
      backlog_ += produced;
      if (now_ >= end) backlog_ -= std::min(backlog_ - 1, handled);
      pace_.observe(now_, now_ >= end, backlog_);
      const auto pause = pace_.pause(window);
      has_hung = has_hung || (pause && pause->length > pause->limit);
    }
    return has_hung;
  }
  void work() {
    for (int commit = 0; commit < 10; ++commit) commit_after(5s);
  }

  Nanoseconds window = 1min;
  std::uint64_t produced = 5;

 private:
  CommitPace pace_;
  SteadyTime now_{100h};
  std::uint64_t backlog_ = 1;
};

TEST(CommitPace, ABusyConsumerHangsAfterFiveMinutes) {
  PacedConsumer consumer;
  consumer.work();
  EXPECT_FALSE(consumer.commit_after(5min));
  consumer.work();
  EXPECT_TRUE(consumer.commit_after(6min)) << "one long gap is no habit";
}

TEST(CommitPace, AJobThatCommitsEveryFifteenMinutesHangsOnlyAfterThreeGaps) {
  PacedConsumer job;
  for (int run = 0; run < 200; ++run) {
    ASSERT_FALSE(job.commit_after(15min)) << run;
    // Its partitions are committed in two polls.
    ASSERT_FALSE(job.commit_after(5s));
  }
  EXPECT_FALSE(job.commit_after(45min));
  EXPECT_TRUE(job.commit_after(46min));
}

TEST(CommitPace, AnUnknownPaceALongWindowOrASteadyBacklogIsNoHang) {
  EXPECT_FALSE(PacedConsumer().commit_after(2h));

  PacedConsumer patient;
  patient.window = 1h;
  patient.work();
  EXPECT_FALSE(patient.commit_after(1h));

  PacedConsumer idle;
  idle.work();
  idle.produced = 0;
  EXPECT_FALSE(idle.commit_after(2h));
}

TEST(CommitPace, RestartsThatHandleOneMessageDoNotHideAHang) {
  PacedConsumer consumer;
  consumer.work();
  EXPECT_FALSE(consumer.commit_after(2min, 1));
  EXPECT_FALSE(consumer.commit_after(2min, 1));
  EXPECT_TRUE(consumer.commit_after(2min, 1));
}

}  // namespace
}  // namespace qw::signals
