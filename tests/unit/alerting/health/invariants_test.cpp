// The invariants of daemon/alerting/health/README.md, on random sequences of symptoms.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "daemon/history/journal/watch.hpp"
#include "tests/unit/alerting/health/simulated_cluster.hpp"

namespace qw::health {
namespace {

class Dice {
 public:
  explicit Dice(unsigned seed) : random_(seed) {}
  int between(int least, int most) { return std::uniform_int_distribution(least, most)(random_); }
  /// Up to three symptoms of a total outage.
  Symptoms outage() {
    Symptoms out;
    for (int left = between(1, 3); left > 0; --left)
      out.insert(static_cast<Symptom>(between(0, std::to_underlying(Symptom::writes_refused))));
    return out;
  }

 private:
  std::mt19937 random_;
};

template <class Property>
void for_many_seeds(const Property& property) {
  for (unsigned seed = 0; seed < 100 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    Dice dice(seed);
    property(dice);
  }
}

TEST(VerdictInvariants, FailingForAThirdOfTheTimePagesWithinFiveMinutes) {
  for_many_seeds([](Dice& dice) {
    SimulatedCluster cluster(dice.between(0, 1) == 1);
    const auto deadline = cluster.now() + std::chrono::minutes(5);
    while (cluster.now() < deadline) {
      const int rounds = dice.between(1, 6);
      for (int i = 0; i < rounds; ++i) {
        if (!cluster.run(5, dice.outage()).empty()) return;
      }
      cluster.run(5 * dice.between(0, 2 * rounds));
    }
    ADD_FAILURE() << "no page";
  });
}

TEST(VerdictInvariants, APageKeepsItsNameUntilThereIsEvidenceOfRecovery) {
  for_many_seeds([](Dice& dice) {
    SimulatedCluster cluster;
    const auto page = cluster.run(60, dice.outage());
    ASSERT_EQ(page.size(), 1U);
    for (int step = 0; step < 12; ++step) {
      ASSERT_EQ(cluster.run(dice.between(0, 15)), page) << "a moment of health";
      ASSERT_EQ(cluster.run(dice.between(1, 30), dice.outage()), page) << "other symptoms";
      cluster.run(5, {Symptom::no_leader});
      if (dice.between(0, 2) == 0) cluster.restart();
      const auto blindness = dice.between(0, 1) == 0 ? Symptom::leader_unseen : Symptom::login_rejected;
      ASSERT_EQ(cluster.run(dice.between(0, 100), {blindness}), page) << "lost evidence";
      ASSERT_EQ(cluster.run(5, dice.outage()), page);
    }
    EXPECT_EQ(cluster.run(90), Alerts());
  });
}

TEST(VerdictInvariants, APartialOutageNeverHidesATotalOne) {
  for_many_seeds([](Dice& dice) {
    SimulatedCluster cluster;
    cluster.run(dice.between(0, 60), {Symptom::shards_offline});
    auto symptoms = dice.outage();
    symptoms.insert(Symptom::shards_offline);
    const auto alerts = cluster.run(60, symptoms);
    EXPECT_EQ(alerts.size() - alerts.count("PartitionsLeaderless"), 1U);
    EXPECT_EQ(cluster.run(90, {Symptom::shards_offline}), Alerts{"PartitionsLeaderless"});
  });
}

TEST(VerdictInvariants, NoOverrideOfOneAlertSilencesAnother) {
  for_many_seeds([](Dice& dice) {
    SimulatedCluster cluster;
    auto& policy = cluster.verdict().policy();
    std::set<const Code*> unchanged;
    for (const auto& code : codes()) {
      const int change = dice.between(0, 5);
      if (change == 1) policy.alerts[&code] = {.severity = "warning"};
      if (change == 2) policy.alerts[&code] = {.severity = "critical", .wait = 3600};
      if (change == 3) policy.alerts[&code] = {.severity = "critical", .is_prompt = false};
      if (change >= 4) policy.alerts[*unchanged.insert(&code).first] = {.severity = "critical"};
    }
    if (dice.between(0, 3) == 0) cluster.diagnose(causes::Kind::monitor_isolated);
    cluster.run(70, dice.outage());

    auto problems = cluster.problems();
    std::erase_if(problems, [&](const Problem& problem) { return !unchanged.contains(problem.code); });
    EXPECT_EQ(std::ranges::count(problems, Stage::reported, &Problem::stage) > 0, !problems.empty());
  });
}

TEST(VerdictInvariants, AnIsolatedDaemonReportsOnlyItsBlindness) {
  for_many_seeds([](Dice& dice) {
    SimulatedCluster cluster;
    const auto appearance = [&dice] {
      return Symptoms{static_cast<Symptom>(dice.between(0, std::to_underlying(Symptom::no_leader)))};
    };
    cluster.run(dice.between(0, 10), appearance());
    cluster.diagnose(causes::Kind::monitor_isolated);
    cluster.run(35, appearance());
    for (int step = 0; step < 5; ++step) {
      ASSERT_EQ(cluster.run(dice.between(1, 100), appearance()), Alerts{"MonitorIsolated"});
      ASSERT_THAT(cluster.problems(), testing::Each(testing::Field(&Problem::impact, Impact::blind)));
    }
    cluster.verdict().on_causes({});
    for (int round = 0; round < 20; ++round) ASSERT_NE(cluster.run(5, {Symptom::no_leader}), Alerts());
    EXPECT_EQ(cluster.alerts(), Alerts{"NoLeader"}) << "the outage is real if it outlasts the isolation";
  });
}

TEST(VerdictInvariants, TheGaugesAndTheJournalShowEachPageForAsLongAsItLasts) {
  for_many_seeds([](Dice& dice) {
    SimulatedCluster cluster;
    journal::Watch watch;
    Symptoms symptoms;
    std::ptrdiff_t exported = 0;
    for (int i = 0; i < 80; ++i) {
      if (i >= 60 || dice.between(0, 4) == 0)
        symptoms = i < 60 && dice.between(0, 1) == 0 ? dice.outage() : Symptoms();
      const auto round = cluster.next_round(symptoms);
      cluster.verdict().on_round(round);
      const auto problems = cluster.verdict().problems();
      watch.on_round(round, problems);
      for (const auto& series : cluster.verdict().take_series(cluster.now())) {
        exported = std::ranges::count_if(series->samples, [](const Sample& sample) {
          return sample.series->family->name == metric::kProblem && sample.value == 2;
        });
      }
      ASSERT_EQ(exported, std::ranges::count(problems, Stage::reported, &Problem::stage));
      for (const auto& problem : problems) {
        if (!problem.is_headline) continue;
        ASSERT_TRUE(std::ranges::any_of(watch.conditions(), [&problem](const auto& condition) {
          return condition.what == problem.code->what && condition.severity == problem.severity;
        })) << problem.code->name;
      }
    }
    EXPECT_THAT(watch.conditions(), testing::IsEmpty());
  });
}

}  // namespace
}  // namespace qw::health
