#include <gmock/gmock.h>

#include <cmath>
#include <set>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/alerting/rules/saved_problems.hpp"
#include "daemon/core/model/tuning.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::health {
namespace {

using namespace std::chrono_literals;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// One queue, which receives a message every 5 s, from its facts to its reported problems.
class LateConsumers : public testing::Test {
 protected:
  using Codes = std::set<std::string_view>;
  static constexpr double kAll = 1e9;

  /// Each returns the pages that were reported at any time in the period.
  Codes work(Nanoseconds length) { return run(length, 1, kAll); }
  Codes hang(Nanoseconds length) { return run(length, 1, 0); }
  Codes leave(Nanoseconds length) { return run(length, 0, 0); }

  /// The consumers handle `speed` messages for each one that arrives.
  Codes run(Nanoseconds length, std::uint64_t consumers, double speed) {
    Codes pages;
    for (const auto end = now + length; now < end; now += 5s) {
      ++added;
      progress += speed;
      done += std::min(added - done - lost, static_cast<std::uint64_t>(progress));
      progress -= std::floor(progress);
      judge(consumers);
      for (const auto& problem : reported())
        (problem.severity == Severity::critical ? pages : warnings).insert(problem.code->name);
    }
    return pages;
  }

  /// Whether a job that stays away for this long, and then empties its queue, has warned.
  bool warns_after(Nanoseconds absence) {
    warnings.clear();
    EXPECT_THAT(leave(absence), IsEmpty());
    work(2min);
    return !warnings.empty();
  }

  void judge(std::uint64_t consumers) {
    Facts facts;
    facts.traits.consumers.tuning = tuning;
    facts.traits.consumers.window = 1min;
    auto& queue = facts.backlogs.emplace_back();
    queue.topic = "jobs";
    queue.asked = signals->asked();
    queue.waiting = added - done - held - lost;
    queue.lost = lost;
    if (is_list) {
      if (queue.waiting > 0) queue.floor = done;
    } else {
      queue.consumers = consumers;
      queue.unacknowledged = held;
      queue.added = added;
      queue.done = done;
    }
    signals->round(std::move(facts));

    auto round = signals->last();
    round.target = target;
    round.success = true;
    round.number = ++rounds;
    round.tuning = tuning;
    round.at = WallTime(now);
    round.started = round.finished = SteadyTime(now);
    engine.verdict().on_round(round);
  }

  Problems reported() {
    auto problems = engine.verdict().problems();
    std::erase_if(problems, [](const Problem& problem) { return problem.stage != Stage::reported; });
    return problems;
  }

  Codes reported_codes() {
    Codes codes;
    for (const auto& problem : reported()) codes.insert(problem.code->name);
    return codes;
  }

  ConsumerTuning& declare() { return tuning->consumers.emplace_back(); }

  void restart_from(const rules::SavedState& state) {
    engine = rules::RuleEngine();
    engine.restore(rules::decode_state(rules::encode_state(state)).value(), 0);
    signals = std::make_unique<probes::SignalRounds>();
    rounds = 0;
  }
  void restart() { restart_from(engine.save(0)); }

  TargetId target{.system = "rabbitmq", .name = "t"};
  std::shared_ptr<Tuning> tuning = std::make_shared<Tuning>();
  std::unique_ptr<probes::SignalRounds> signals = std::make_unique<probes::SignalRounds>();
  rules::RuleEngine engine;
  Nanoseconds now{};
  std::uint64_t rounds = 0, added = 0, done = 0, held = 0, lost = 0;
  double progress = 0;  ///< on the current message
  Codes warnings;
  bool is_list = false;
};

TEST_F(LateConsumers, ALeftoverOnlyWarnsAndSaysHowToDeclareIt) {
  work(1min);
  leave(14min);
  EXPECT_THAT(warnings, IsEmpty());
  leave(2min);
  ASSERT_THAT(reported_codes(), ElementsAre("consumer_lagging"));
  EXPECT_THAT(reported().front().text, HasSubstr("purpose: work"));
  EXPECT_THAT(leave(2h), IsEmpty());
  EXPECT_THAT(reported_codes(), ElementsAre("consumer_lagging"));
}

TEST_F(LateConsumers, TheWarningStaysWhileMessagesAreLost) {
  work(1min);
  leave(20min);
  for (int i = 0; i < 60; ++i) {
    ++lost;
    leave(5s);
    ASSERT_THAT(reported_codes(), Contains("consumer_lagging"));
  }
}

TEST_F(LateConsumers, ADeclaredConsumerPagesFiveMinutesAfterItStopsWithoutAdvice) {
  declare().purpose = QueueUse::work;
  work(1min);
  EXPECT_THAT(leave(290s), IsEmpty());
  ASSERT_THAT(leave(30s), ElementsAre("consumer_stopped"));
  EXPECT_THAT(reported().front().text, testing::Not(HasSubstr("`")));
  EXPECT_THAT(leave(1h), ElementsAre("consumer_stopped"));
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(LateConsumers, ADeclaredConsumerThatIsDownFromTheStartPages) {
  declare().purpose = QueueUse::work;
  EXPECT_THAT(leave(320s), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, AWorkerThatFallsBehindPagesAtALagOfFifteenMinutes) {
  declare().purpose = QueueUse::work;
  work(1min);
  EXPECT_THAT(run(18min, 1, 0.2), IsEmpty());
  EXPECT_THAT(run(2min, 1, 0.2), ElementsAre("consumer_lag_long"));

  // The page stays until the lag is below the threshold.
  run(10min, 1, 0.2);
  run(3min, 1, 2);
  EXPECT_THAT(reported_codes(), Contains("consumer_lag_long"));
  work(2min);
  EXPECT_THAT(reported_codes(), IsEmpty());
}

TEST_F(LateConsumers, AnUndeclaredConsumerThatFallsBehindOnlyWarns) {
  work(61min);
  EXPECT_THAT(run(1h, 1, 0.2), IsEmpty());
  EXPECT_THAT(warnings, Contains("consumer_lagging"));
}

TEST_F(LateConsumers, AWorkerThatCatchesUpStartsNoPageUntilItStopsGaining) {
  declare().purpose = QueueUse::work;
  work(1min);
  EXPECT_THAT(leave(1h), ElementsAre("consumer_stopped"));
  run(1min, 1, 2);
  EXPECT_THAT(run(20min, 1, 2), IsEmpty());
  EXPECT_THAT(run(3min, 1, 1), ElementsAre("consumer_lag_long"));
}

TEST_F(LateConsumers, AWrittenThresholdPagesDespiteAWindowAndOnlyOnce) {
  auto& entry = declare();
  entry.window = 10min;
  entry.thresholds[Threshold::consumer_lag_critical] = 120;
  work(1min);
  EXPECT_THAT(hang(3min), ElementsAre("consumer_lag_long"));
  EXPECT_THAT(hang(20min), ElementsAre("consumer_lag_long"));
  restart();
  EXPECT_THAT(leave(20min), ElementsAre("consumer_lag_long"));
}

TEST_F(LateConsumers, TheFirstPageLastsUntilTheLagIsBelowAWrittenThreshold) {
  auto& entry = declare();
  entry.purpose = QueueUse::work;
  entry.thresholds[Threshold::consumer_lag_critical] = 600;
  work(1min);
  leave(30min);
  run(10min, 1, 2);
  ASSERT_THAT(reported_codes(), Contains("consumer_stopped"));
  EXPECT_THAT(reported().front().text, HasSubstr("behind"));
  EXPECT_THAT(run(12min, 1, 2), ElementsAre("consumer_stopped"));
  EXPECT_THAT(run(1min, 1, 2), IsEmpty());
}

TEST_F(LateConsumers, AJobWithoutMembersThatKeepsWorkingIsNeverStopped) {
  auto& entry = declare();
  entry.purpose = QueueUse::work;
  entry.thresholds[Threshold::consumer_lag_critical] = INFINITY;
  work(1min);
  for (int i = 0; i < 200; ++i) {
    // The backlog grows even in the probe round that sees the progress.
    ASSERT_THAT(leave(10s), IsEmpty());
    added += 2;
    ++done;
  }
  restart();
  EXPECT_THAT(leave(14min), IsEmpty());
  EXPECT_THAT(leave(2min), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, AScheduledJobWarnsOnItsFirstTwoRunsAndWhenItMissesOne) {
  work(1min);
  EXPECT_TRUE(warns_after(1h));
  EXPECT_TRUE(warns_after(1h));
  EXPECT_FALSE(warns_after(1h));
  leave(30min);
  restart();
  EXPECT_FALSE(warns_after(1h));
  EXPECT_TRUE(warns_after(2h));
}

TEST_F(LateConsumers, TheRunsOfAJobDoNotExtendAWrittenThreshold) {
  tuning->thresholds[Threshold::consumer_lag] = 600;
  work(1min);
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(warns_after(30min));
}

TEST_F(LateConsumers, EarlierOutagesDoNotDelayTheWarningOfAnExpectedConsumer) {
  work(61min);
  for (int i = 0; i < 2; ++i) {
    leave(1h);
    work(10min);
  }
  run(19min, 1, 0.2);
  EXPECT_THAT(reported_codes(), Contains("consumer_lagging"));
}

TEST_F(LateConsumers, AnObservedConsumerPagesFiveMinutesAfterItsMembersLeave) {
  work(61min);
  EXPECT_THAT(leave(290s), IsEmpty());
  EXPECT_THAT(warnings, IsEmpty());
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
  work(2min);
  EXPECT_THAT(reported_codes(), IsEmpty());
}

TEST_F(LateConsumers, AnObservedConsumerPagesFifteenMinutesAfterItHangs) {
  work(61min);
  EXPECT_THAT(hang(890s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_hung"));
}

TEST_F(LateConsumers, LessThanAnHourOfWorkIsNotEnough) {
  work(40min);
  EXPECT_THAT(hang(1h), IsEmpty());
  EXPECT_THAT(reported_codes(), ElementsAre("consumer_lagging"));
}

TEST_F(LateConsumers, AJobThatRunsEverySevenMinutesPagesOnlyWhenItStopsRunning) {
  for (int i = 0; i < 12; ++i) {
    EXPECT_THAT(leave(6min), IsEmpty());
    EXPECT_THAT(work(1min), IsEmpty());
  }
  EXPECT_THAT(leave(890s), IsEmpty());
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, AnHourlyJobNeverPages) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(leave(50min), IsEmpty());
    EXPECT_THAT(work(10min), IsEmpty());
  }
}

TEST_F(LateConsumers, ALongerWindowExtendsTheTimes) {
  declare().window = 30min;
  work(61min);
  EXPECT_THAT(hang(29min), IsEmpty());
  EXPECT_THAT(hang(2min), ElementsAre("consumer_hung"));
}

TEST_F(LateConsumers, ARestartKeepsTheHourAndThePause) {
  work(30min);
  restart();
  work(32min);
  EXPECT_THAT(hang(3min), IsEmpty());
  restart();
  EXPECT_THAT(hang(710s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_hung"));
}

TEST_F(LateConsumers, ACrashLoopSendsOnePage) {
  work(61min);
  Codes pages;
  for (int i = 0; i < 60; ++i) {
    pages.merge(leave(20s));
    pages.merge(hang(10s));
  }
  EXPECT_THAT(pages, ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, OneMessageAtEachRestartIsNoRecovery) {
  work(61min);
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(hang(5min), IsEmpty());
    ++done;
    ++added;
  }
  EXPECT_THAT(hang(1min), IsEmpty());
  restart();
  EXPECT_THAT(hang(230s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_hung"));
  EXPECT_THAT(reported(), Contains(testing::Field(&Problem::text, HasSubstr("only briefly"))));
  work(2min);
  EXPECT_THAT(reported_codes(), IsEmpty());
}

TEST_F(LateConsumers, LongTasksThatKeepUpDoNotPage) {
  work(61min);
  for (int i = 0; i < 5; ++i) {
    EXPECT_THAT(hang(6min), IsEmpty());
    ++done;
  }
}

TEST_F(LateConsumers, AWorkerThatHoldsAMessageMayNotHaveLeft) {
  work(61min);
  held = 1;
  EXPECT_THAT(leave(890s), IsEmpty());
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, AJobOfJustUnderAnHourIsNotExpected) {
  work(59min);
  EXPECT_THAT(leave(20min), IsEmpty());
}

TEST_F(LateConsumers, ANamedListPagesAfterFifteenMinutesFromTheStart) {
  is_list = true;
  target.system = "redis";
  EXPECT_THAT(hang(890s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, AListWithAWindowSendsOnePage) {
  is_list = true;
  target.system = "redis";
  declare().window = 30min;
  EXPECT_THAT(hang(1h), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, AJobWithAWindowSendsOnePageAcrossARestart) {
  declare().window = 30min;
  work(1min);
  EXPECT_THAT(leave(20min), IsEmpty());
  restart();
  EXPECT_THAT(leave(1h), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, APageOfAnEarlierReleaseStays) {
  declare().purpose = QueueUse::work;
  work(1min);
  leave(6min);
  auto state = engine.save(0);
  for (auto& rule : state.rules) {
    std::erase_if(rule.alerts, [](const rules::ActiveAlert& record) {
      return record.labels.get("alertname") == "consumer_history";
    });
  }
  tuning->consumers.clear();
  restart_from(state);
  for (int i = 0; i < 60; ++i) {
    leave(5s);
    ASSERT_THAT(reported_codes(), ElementsAre("consumer_stopped"));
  }
}

TEST_F(LateConsumers, APageAboutLostMessagesKeepsItsConsumerInUse) {
  const auto is_in_use_after = [this](const std::string& severity) {
    rules::ActiveAlert alert;
    alert.labels = {{"alertname", "QuorumwatchMessagesLost"}, {"topic", "jobs"}, {"severity", severity}};
    alert.fired_at = 0;
    alert.state = rules::AlertState::firing;
    alert.system = target.system;
    alert.target = target.name;
    rules::SavedState state;
    state.rules.push_back({.group = "g", .rule = "QuorumwatchMessagesLost", .labels = "", .alerts = {alert}});
    restart_from(state);
    work(5s);
    return engine.verdict().consumers().at(target)->front().has_recurred;
  };
  EXPECT_TRUE(is_in_use_after("critical"));
  EXPECT_FALSE(is_in_use_after("warning"));
}

/// The state that 0.7.0 saved for a firing warning about a stopped consumer, whose alert had this severity.
rules::SavedState state_with_stop_warning(const TargetId& target, const std::string& severity) {
  rules::ActiveAlert record;
  record.system = target.system;
  record.target = target.name;
  record.labels = {{"alertname", "consumer_inactive"}, {"topic", "jobs"}, {"status", "stopped"}};
  auto alert = record;
  record.annotations = {{"reported", "headline"}, {"lasted", "90000"}};
  alert.labels.set("alertname", "QuorumwatchConsumerStopped");
  alert.labels.set("severity", severity);
  alert.fired_at = 0;
  alert.state = rules::AlertState::firing;
  rules::SavedState state;
  state.rules.push_back(
      {.group = "", .rule = std::string(rules::kProblemsRule), .labels = "", .alerts = {record}});
  state.rules.push_back(
      {.group = "g", .rule = "QuorumwatchConsumerStopped", .labels = "", .alerts = {alert}});
  return state;
}

TEST_F(LateConsumers, AStoredWarningAboutAStopWaitsAsAWarningAboutLag) {
  restart_from(state_with_stop_warning(target, "warning"));
  const auto problems = engine.verdict().problems();
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_EQ(problems.front().code->name, "consumer_lagging");
  EXPECT_EQ(problems.front().labels, (Labels{{"topic", "jobs"}}));
  EXPECT_THAT(leave(9min), IsEmpty());
  EXPECT_THAT(warnings, IsEmpty());
}

TEST_F(LateConsumers, TwoStoredPagesOfOneConsumerBothStay) {
  auto& entry = declare();
  entry.purpose = QueueUse::work;
  entry.thresholds[Threshold::consumer_lag_critical] = 600;
  leave(20min);
  auto state = engine.save(0);
  for (auto& rule : state.rules) {
    for (auto& record : rule.alerts) {
      if (record.labels.get("alertname") == "consumer_lag_long")
        record.annotations.set("reported", "headline");
    }
  }
  restart_from(state);
  for (int i = 0; i < 240; ++i) ASSERT_THAT(leave(5s), ElementsAre("consumer_lag_long", "consumer_stopped"));
}

TEST_F(LateConsumers, AStoredWarningThatAnOverrideMadeAPageStays) {
  restart_from(state_with_stop_warning(target, "critical"));
  for (int i = 0; i < 60; ++i) ASSERT_THAT(leave(5s), ElementsAre("consumer_stopped"));
}

TEST_F(LateConsumers, OnlyAnAlertThatIsSentHidesTheLag) {
  work(61min);
  leave(20min);
  EXPECT_THAT(reported_codes(), ElementsAre("consumer_stopped"));

  engine.verdict().policy().is_dropped = [](const Labels& labels) {
    return labels.get("alertname") == "QuorumwatchConsumerStopped";
  };
  leave(6min);
  EXPECT_THAT(reported_codes(), Contains("consumer_lagging"));
}

}  // namespace
}  // namespace qw::health
