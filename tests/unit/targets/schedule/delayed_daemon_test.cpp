// A daemon that does not get the CPU misses its deadlines although the servers respond in time.
#include <gtest/gtest.h>

#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include <thread>

#include "daemon/core/async/delay_meter.hpp"
#include "tests/unit/targets/schedule/scheduler_fixture.hpp"

namespace qw::schedule {
namespace {

using std::chrono::milliseconds;

enum class Reply : std::uint8_t { refuses, times_out, write_times_out, locks_time_out, never };

/// Blocks the event loop and then replies as scripted. After the script, it responds at once.
class DelayedProbe final : public probes::Probe {
 public:
  DelayedProbe(std::vector<Reply> script, Nanoseconds delay) : script_(std::move(script)), delay_(delay) {}

  Task<Result<Facts>> ask(probes::Question /*question*/, SteadyTime /*deadline*/) override {
    Facts facts;
    facts.responded = {{"a"}};
    if (next_ == script_.size()) co_return facts;
    const auto reply = script_[next_++];
    std::this_thread::sleep_for(delay_);
    if (reply == Reply::never) {
      co_await async::sleep_until(std::chrono::steady_clock::now() + std::chrono::hours(1));
      throw boost::system::system_error(asio::error::operation_aborted);
    }
    if (reply == Reply::refuses || reply == Reply::times_out) {
      const auto kind = reply == Reply::refuses ? ErrorKind::refused : ErrorKind::timeout;
      facts.unanswered.push_back({.member = "b", .asked = {}, .error = Error(kind, "failed")});
    }
    if (reply == Reply::write_times_out)
      facts.service.push_back({.member = "a", .outcome = ServiceOutcome::unavailable});
    if (reply == Reply::locks_time_out)
      facts.warnings.push_back({.member = "", .text = "slow", .part = "locks", .reason = GapReason::timeout});
    co_return facts;
  }

 private:
  std::vector<Reply> script_;
  Nanoseconds delay_;
  std::size_t next_ = 0;
};

class DelayedDaemon : public SchedulerTest {
 protected:
  static constexpr Nanoseconds kLongDelay = milliseconds(700);

  /// Runs until the first round is published, and returns how many were discarded before it.
  int count_discarded(const std::vector<Reply>& script) {
    Scheduler scheduler(
        io.get_executor(), clock, notes, [](std::string_view, const std::string& what) { FAIL() << what; },
        Scheduler::kMaxInFlight, longest_doubt_);
    auto target = entry("a", Behaviour::answers, interval_, timeout_);
    target.make = [&]() -> Result<std::unique_ptr<probes::Target>> {
      return std::make_unique<probes::Target>(target.id, std::make_unique<DelayedProbe>(script, kLongDelay),
                                              clock);
    };
    scheduler.replace({target});
    EXPECT_TRUE(run_until([this] { return !notes.rounds["a"].empty(); }));
    const int discarded = notes.starts["a"] - static_cast<int>(notes.rounds["a"].size());
    EXPECT_TRUE(stop(scheduler));
    return discarded;
  }
  const Round& first_round() { return *notes.rounds["a"].at(0); }

  Nanoseconds interval_ = milliseconds(10);
  Nanoseconds timeout_ = milliseconds(1000);
  Nanoseconds longest_doubt_ = Scheduler::kLongestDoubt;
};

TEST(DelayStreak, LastsUntilARoundIsNotMarked) {
  async::DelayStreak streak;
  streak.begin_round(SteadyTime(milliseconds(100)));
  streak.mark_round();
  streak.mark_round();
  EXPECT_EQ(streak.length(), milliseconds(0));

  streak.begin_round(SteadyTime(milliseconds(110)));
  streak.mark_round();
  streak.begin_round(SteadyTime(milliseconds(120)));
  EXPECT_EQ(streak.length(), milliseconds(20));

  streak.begin_round(SteadyTime(milliseconds(130)));
  EXPECT_EQ(streak.length(), milliseconds(0));
}

TEST_F(DelayedDaemon, KeepsTheRepliesButNotACheckThatTimedOut) {
  timeout_ = milliseconds(2000);
  EXPECT_EQ(count_discarded({Reply::write_times_out}), 0);
  EXPECT_TRUE(first_round().success);
  EXPECT_TRUE(first_round().facts->service.empty());
}

TEST_F(DelayedDaemon, KeepsTheRepliesBesideAGapAndMentionsTheDelay) {
  timeout_ = milliseconds(2000);
  EXPECT_EQ(count_discarded({Reply::locks_time_out}), 0);
  EXPECT_TRUE(first_round().facts->warnings.at(0).text.contains("quorumwatch itself was delayed"));
}

TEST(DoubtedTimeouts, RepliesCountBesideAKnownFailureOrWithASplitBrain) {
  Facts facts;
  facts.traits.fencing = Fencing::unfenced;
  facts.unanswered.push_back({.member = "c", .asked = {}, .error = Error(ErrorKind::timeout, "failed")});
  EXPECT_FALSE(probes::doubt_timeouts(facts, {"c"}));
  facts.responded = {{"a"}, {"b"}};
  EXPECT_TRUE(probes::doubt_timeouts(facts, {"c"}));
  for (const auto* member : {"a", "b"}) {
    EXPECT_FALSE(probes::doubt_timeouts(facts, {}));
    facts.claims.emplace_back().member = member;
    facts.claims.back().claim = Claim::leader;
  }
  EXPECT_TRUE(probes::doubt_timeouts(facts, {}));
}

TEST(DoubtedTimeouts, AnOutageThatAServerStatesCounts) {
  Facts facts;
  facts.responded = {{"a"}, {"b"}};
  facts.unanswered.push_back({.member = "c", .asked = {}, .error = Error(ErrorKind::timeout, "failed")});
  facts.service.push_back({.member = "a", .outcome = ServiceOutcome::unavailable, .essential = true});
  EXPECT_FALSE(probes::doubt_timeouts(facts, {}));
  facts.service.back().outcome = ServiceOutcome::refused;
  EXPECT_TRUE(probes::doubt_timeouts(facts, {}));
  EXPECT_EQ(facts.service.size(), 1U);
}

TEST_F(DelayedDaemon, DiscardsRoundsThatWouldBlameAHealthyMember) {
  EXPECT_EQ(count_discarded({Reply::times_out, Reply::times_out, Reply::never}), 3);
  EXPECT_TRUE(first_round().success);
  EXPECT_EQ(first_round().number, 1U);
}

TEST_F(DelayedDaemon, CountsADiscardedRoundAsMissed) {
  interval_ = timeout_;
  EXPECT_EQ(count_discarded({Reply::times_out}), 1);
  EXPECT_GE(notes.missed_before["a"].at(0), 1U);
}

TEST_F(DelayedDaemon, KeepsAFailureThatTheDelayCannotExplain) {
  timeout_ = milliseconds(2000);
  EXPECT_EQ(count_discarded({Reply::refuses}), 0);
  EXPECT_EQ(first_round().facts->unanswered.size(), 1U);
}

TEST_F(DelayedDaemon, KeepsATimeoutIfTheDelayIsSmallBesideIt) {
  timeout_ = std::chrono::minutes(1);
  EXPECT_EQ(count_discarded({Reply::times_out}), 0);
  ASSERT_EQ(first_round().facts->unanswered.size(), 1U);
  EXPECT_EQ(first_round().facts->unanswered[0].error.message(), "failed");
}

TEST_F(DelayedDaemon, DoesNotHideTimeoutsForEver) {
  longest_doubt_ = kLongDelay;
  EXPECT_EQ(count_discarded({Reply::times_out, Reply::times_out}), 1);
  ASSERT_EQ(first_round().facts->unanswered.size(), 1U);
  const auto& error = first_round().facts->unanswered[0].error;
  EXPECT_EQ(error.kind(), ErrorKind::timeout);
  EXPECT_EQ(error.message(), "failed; quorumwatch itself was delayed, which can cause timeouts");
}

TEST_F(DelayedDaemon, MentionsALastingDelayInAFailedWriteCheck) {
  longest_doubt_ = {};
  EXPECT_EQ(count_discarded({Reply::write_times_out}), 0);
  EXPECT_TRUE(first_round().facts->service.at(0).reason.contains("quorumwatch itself was delayed"));
}

TEST_F(DelayedDaemon, MentionsALastingDelayInAGap) {
  longest_doubt_ = {};
  EXPECT_EQ(count_discarded({Reply::locks_time_out}), 0);
  EXPECT_TRUE(first_round().facts->warnings.at(0).text.contains("quorumwatch itself was delayed"));
}

TEST_F(DelayedDaemon, DoesNotCallARoundThatALastingDelayEndedAnInternalError) {
  longest_doubt_ = {};
  EXPECT_EQ(count_discarded({Reply::never}), 0);
  EXPECT_TRUE(first_round().reason.contains("quorumwatch itself was delayed")) << first_round().reason;
  EXPECT_FALSE(first_round().reason.contains("internal error"));
}

}  // namespace
}  // namespace qw::schedule
