#include <gmock/gmock.h>

#include <set>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/rules/rule_engine.hpp"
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
class ConsumerPages : public testing::Test {
 protected:
  using Codes = std::set<std::string_view>;

  /// Each returns the pages that were reported at any time in the period.
  Codes work(Nanoseconds length) { return run(length, 1, /*is_working=*/true); }
  Codes hang(Nanoseconds length) { return run(length, 1, /*is_working=*/false); }
  Codes leave(Nanoseconds length) { return run(length, 0, /*is_working=*/false); }

  Codes run(Nanoseconds length, std::uint64_t consumers, bool is_working) {
    Codes pages;
    for (const auto end = now + length; now < end; now += 5s) {
      ++added;
      if (is_working) done = added;
      judge(consumers);
      for (const auto& problem : reported()) {
        if (problem.severity == Severity::critical) pages.insert(problem.code->name);
      }
    }
    return pages;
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
  bool is_list = false;
};

TEST_F(ConsumerPages, ALeftoverOnlyWarnsAndSaysHowToDeclareIt) {
  work(1min);
  EXPECT_THAT(leave(5min), IsEmpty());
  ASSERT_THAT(reported_codes(), ElementsAre("consumer_inactive"));
  EXPECT_THAT(reported().front().text + reported().front().first_step, HasSubstr("purpose: work"));
  EXPECT_THAT(leave(2h), IsEmpty());
}

TEST_F(ConsumerPages, TheWarningStaysWhileMessagesAreLost) {
  work(1min);
  leave(5min);
  for (int i = 0; i < 60; ++i) {
    ++lost;
    leave(5s);
    ASSERT_THAT(reported_codes(), Contains("consumer_inactive"));
  }
}

TEST_F(ConsumerPages, ADeclaredConsumerPagesAMinuteAfterItStops) {
  declare().purpose = QueueUse::work;
  work(1min);
  EXPECT_THAT(leave(55s), IsEmpty());
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, AnObservedConsumerPagesFiveMinutesAfterItsMembersLeave) {
  work(61min);
  EXPECT_THAT(leave(290s), IsEmpty());
  EXPECT_THAT(reported_codes(), Contains("consumer_inactive"));
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
  work(2min);
  EXPECT_THAT(reported_codes(), IsEmpty());
}

TEST_F(ConsumerPages, AnObservedConsumerPagesFifteenMinutesAfterItHangs) {
  work(61min);
  EXPECT_THAT(hang(890s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_hung"));
}

TEST_F(ConsumerPages, LessThanAnHourOfWorkIsNotEnough) {
  work(40min);
  EXPECT_THAT(hang(1h), IsEmpty());
  EXPECT_THAT(reported_codes(), Contains("consumer_stalled"));
}

TEST_F(ConsumerPages, AJobThatRunsEverySevenMinutesPagesOnlyWhenItStopsRunning) {
  for (int i = 0; i < 12; ++i) {
    EXPECT_THAT(leave(6min), IsEmpty());
    EXPECT_THAT(work(1min), IsEmpty());
  }
  EXPECT_THAT(leave(890s), IsEmpty());
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, AnHourlyJobNeverPages) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(leave(50min), IsEmpty());
    EXPECT_THAT(work(10min), IsEmpty());
  }
}

TEST_F(ConsumerPages, ALongerWindowExtendsTheTimes) {
  declare().window = 30min;
  work(61min);
  EXPECT_THAT(hang(29min), IsEmpty());
  EXPECT_THAT(hang(2min), ElementsAre("consumer_hung"));
}

TEST_F(ConsumerPages, ARestartKeepsTheHourAndThePause) {
  work(30min);
  restart();
  work(32min);
  EXPECT_THAT(hang(3min), IsEmpty());
  restart();
  EXPECT_THAT(hang(710s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_hung"));
}

TEST_F(ConsumerPages, ACrashLoopSendsOnePage) {
  work(61min);
  Codes pages;
  for (int i = 0; i < 60; ++i) {
    pages.merge(leave(20s));
    pages.merge(hang(10s));
  }
  EXPECT_THAT(pages, ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, OneMessageAtEachRestartIsNoRecovery) {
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

TEST_F(ConsumerPages, LongTasksThatKeepUpDoNotPage) {
  work(61min);
  for (int i = 0; i < 5; ++i) {
    EXPECT_THAT(hang(6min), IsEmpty());
    ++done;
  }
}

TEST_F(ConsumerPages, AWorkerThatHoldsAMessageMayNotHaveLeft) {
  work(61min);
  held = 1;
  EXPECT_THAT(leave(890s), IsEmpty());
  EXPECT_THAT(leave(30s), ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, AJobOfJustUnderAnHourIsNotExpected) {
  work(59min);
  EXPECT_THAT(leave(20min), IsEmpty());
}

TEST_F(ConsumerPages, ANamedListPagesAfterFifteenMinutesFromTheStart) {
  is_list = true;
  target.system = "redis";
  EXPECT_THAT(hang(890s), IsEmpty());
  EXPECT_THAT(hang(30s), ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, AListWithAWindowSendsOnePage) {
  is_list = true;
  target.system = "redis";
  declare().window = 30min;
  EXPECT_THAT(hang(1h), ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, AJobWithAWindowSendsOnePageAcrossARestart) {
  declare().window = 30min;
  work(1min);
  EXPECT_THAT(leave(20min), IsEmpty());
  restart();
  EXPECT_THAT(leave(1h), ElementsAre("consumer_stopped"));
}

TEST_F(ConsumerPages, APageOfAnEarlierReleaseStays) {
  declare().purpose = QueueUse::work;
  work(1min);
  leave(3min);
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

TEST_F(ConsumerPages, APageAboutLostMessagesKeepsItsConsumerInUse) {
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

TEST_F(ConsumerPages, OnlyAnAlertThatIsSentHidesTheLag) {
  work(1min);
  leave(20min);
  EXPECT_THAT(reported_codes(), ElementsAre("consumer_inactive"));

  engine.verdict().policy().is_dropped = [](const Labels& labels) {
    return labels.get("alertname") == "QuorumwatchConsumerStopped";
  };
  leave(6min);
  EXPECT_THAT(reported_codes(), Contains("consumer_lagging"));
}

}  // namespace
}  // namespace qw::health
