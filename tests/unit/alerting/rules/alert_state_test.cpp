#include "daemon/alerting/rules/alert_state.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/rules/state_file.hpp"

namespace qw::rules {
namespace {

constexpr Millis kSecond = 1000;

RulePtr rule(std::string_view expr, Millis hold = 0, Millis keep_firing = 0) {
  auto out = std::make_shared<Rule>();
  out->alerting = true;
  out->name = "A";
  out->expr = std::move(*promql::parse(expr));
  out->hold = hold;
  out->keep_firing = keep_firing;
  return out;
}

/// A rule whose one alert comes from target etcd/x.
class Story {
 public:
  explicit Story(RulePtr of) : states_(std::move(of)) {}

  Story& holds(Millis at, double value = 1) { return step(at, {candidate("x", value)}); }
  Story& gone(Millis at) { return step(at, {}); }
  Story& step(Millis at, std::vector<AlertStates::Candidate> candidates, std::size_t limit = 0) {
    const auto look = [this](const ActiveAlert& /*alert*/) { return there_; };
    const auto lasted = [this](const ActiveAlert& /*alert*/) { return lasted_; };
    result_ = states_.update(std::move(candidates), at * kSecond, limit, health_ ? &*health_ : nullptr, look,
                             lasted);
    return *this;
  }
  Story& answers(bool answered) {
    if (!health_) health_.emplace();
    health_->targets = {{.system = "etcd", .target = "x", .coverage = {.responded = answered}},
                        {.system = "redis", .target = "y", .coverage = {.responded = true}}};
    there_ = answered ? SeriesThere::all : SeriesThere::none;
    return *this;
  }
  /// The target answers, but for that member; of the alert's series so many are there.
  Story& silent(const std::string& member, SeriesThere there) {
    answers(true);
    health_->targets[0].coverage.unreachable = {member};
    there_ = there;
    return *this;
  }
  /// The target responds, but the account may not read these parts.
  Story& denies(const std::vector<std::string>& parts, SeriesThere there) {
    answers(true);
    for (const auto& part : parts) health_->targets[0].coverage.denied.emplace("a:1", part);
    there_ = there;
    return *this;
  }
  /// The duration that the rule compares.
  Story& lasts(Millis seconds) {
    lasted_ = seconds * kSecond;
    return *this;
  }
  static AlertStates::Candidate candidate(const std::string& target, double value = 1) {
    return {.labels = {{"alertname", "A"}, {"target", target}},
            .annotations = {},
            .value = value,
            .system = "etcd",
            .target = target};
  }

  const ActiveAlert* alert() const { return states_.find({{"alertname", "A"}, {"target", "x"}}); }
  AlertState state() const { return alert() ? alert()->state : AlertState::inactive; }
  AlertStates& states() { return states_; }
  const Result<void>& result() const { return result_; }
  DataHealth& health() { return *health_; }

 private:
  AlertStates states_;
  std::optional<DataHealth> health_;
  SeriesThere there_ = SeriesThere::all;
  Millis lasted_ = 0;
  Result<void> result_;
};

TEST(AlertStates, WithoutForFiresAtOnceAndEndsAtOnce) {
  Story story(rule("m > 0"));
  EXPECT_EQ(story.holds(10, 2).state(), AlertState::firing);
  EXPECT_EQ(story.alert()->active_at, 10 * kSecond);
  EXPECT_EQ(story.alert()->fired_at, 10 * kSecond);
  EXPECT_EQ(story.holds(15, 3).alert()->value, 3);
  EXPECT_EQ(story.gone(20).state(), AlertState::inactive);
  EXPECT_EQ(story.alert()->resolved_at, 20 * kSecond);
}

TEST(AlertStates, ForIsPendingUntilItHasHeldThatLong) {
  Story story(rule("m > 0", 10 * kSecond));
  EXPECT_EQ(story.holds(0).state(), AlertState::pending);
  EXPECT_EQ(story.holds(9).state(), AlertState::pending);
  EXPECT_EQ(story.holds(10).state(), AlertState::firing);
  EXPECT_EQ(story.alert()->active_at, 0);
  EXPECT_EQ(story.alert()->fired_at, 10 * kSecond);
}

TEST(AlertStates, ALostPermissionIsNoRecovery) {
  Story story(rule("m > 0"));
  story.answers(true).holds(0);
  story.denies({"locks"}, SeriesThere::none).gone(10);
  EXPECT_EQ(story.gone(3600).state(), AlertState::firing);
  EXPECT_EQ(story.alert()->unknown_since, 10 * kSecond);
  EXPECT_EQ(story.answers(true).gone(3610).state(), AlertState::inactive);
}

TEST(AlertStates, AMeasuredRecoveryCountsAlthoughAnotherPermissionWasLost) {
  Story story(rule("m > 0"));
  story.answers(true).holds(0);
  EXPECT_EQ(story.denies({"locks"}, SeriesThere::all).gone(10).state(), AlertState::inactive);
}

TEST(AlertStates, APermissionThatWasAlwaysMissingKeepsNoAlertAfterARestart) {
  Story before(rule("m > 0"));
  before.denies({"locks"}, SeriesThere::all).holds(0);
  SavedState state;
  state.rules.push_back({.group = "g", .rule = "A", .labels = "", .alerts = {*before.alert()}});
  const auto saved = decode_state(encode_state(state));
  ASSERT_TRUE(saved);
  EXPECT_EQ(*saved, state);

  Story same(rule("m > 0")), fewer(rule("m > 0"));
  same.states().restore(saved->rules[0].alerts);
  fewer.states().restore(saved->rules[0].alerts);
  EXPECT_EQ(same.denies({"locks"}, SeriesThere::none).gone(100).state(), AlertState::inactive);
  EXPECT_EQ(fewer.denies({"locks", "queues"}, SeriesThere::none).gone(100).state(), AlertState::firing);
}

TEST(AlertStates, APauseOfTheDaemonDoesNotCountTowardsFor) {
  Story story(rule("m > 0", 60 * kSecond));
  story.answers(true).holds(0).holds(10);
  story.health().paused = 100 * kSecond;
  EXPECT_EQ(story.holds(110).state(), AlertState::pending);
  EXPECT_EQ(story.holds(159).state(), AlertState::pending);
  EXPECT_EQ(story.holds(160).state(), AlertState::firing);
  story.health().paused = 300 * kSecond;
  EXPECT_EQ(story.holds(360).state(), AlertState::firing);
}

TEST(AlertStates, APauseWhileAnAlertIsUnknownIsDiscountedOnce) {
  Story story(rule("m > 0", 60 * kSecond));
  story.answers(true).holds(0).answers(false).gone(10);
  story.health().paused = 100 * kSecond;
  EXPECT_EQ(story.answers(true).holds(110).state(), AlertState::pending);
  EXPECT_EQ(story.holds(160).state(), AlertState::firing);
}

TEST(AlertStates, APendingAlertThatEndsIsForgotten) {
  Story story(rule("m > 0", 10 * kSecond));
  story.holds(0).gone(5);
  EXPECT_EQ(story.alert(), nullptr);
  EXPECT_EQ(story.holds(6).alert()->active_at, 6 * kSecond);
}

TEST(AlertStates, AnEndedAlertIsKeptForAQuarterOfAnHourAndCanBeginAgain) {
  Story story(rule("m > 0"));
  story.holds(0).gone(10);
  EXPECT_NE(story.gone(10 + 900).alert(), nullptr);
  EXPECT_EQ(story.gone(10 + 901).alert(), nullptr);
  story.holds(2000).gone(2001);
  EXPECT_EQ(story.holds(2002).state(), AlertState::firing);
  EXPECT_EQ(story.alert()->active_at, 2002 * kSecond);
  EXPECT_EQ(story.alert()->resolved_at, std::nullopt);
}

TEST(AlertStates, KeepFiringForOutlivesTheCondition) {
  Story story(rule("m > 0", 0, 10 * kSecond));
  story.holds(0).gone(5);
  EXPECT_EQ(story.state(), AlertState::firing);
  EXPECT_EQ(story.gone(14).state(), AlertState::firing);
  // It comes back: the time begins anew.
  story.holds(14).gone(16);
  EXPECT_EQ(story.gone(25).state(), AlertState::firing);
  EXPECT_EQ(story.gone(26).state(), AlertState::inactive);
}

TEST(AlertStates, ALongerForMakesAFiringAlertPendingAgain) {
  Story before(rule("m > 0"));
  before.holds(0);
  Story after(rule("m > 0", 60 * kSecond));
  std::vector<ActiveAlert> alerts;
  for (const auto& entry : before.states().all()) alerts.push_back(*entry.alert);
  after.states().restore(std::move(alerts));
  EXPECT_EQ(after.holds(10).state(), AlertState::pending);
  EXPECT_EQ(after.holds(60).state(), AlertState::firing);
}

TEST(AlertStates, TheSameLabelsTwiceChangeNothing) {
  Story story(rule("m > 0"));
  story.holds(0).step(5, {Story::candidate("x"), Story::candidate("x")});
  ASSERT_FALSE(story.result());
  EXPECT_EQ(story.result().error().message(),
            "vector contains metrics with the same labelset after applying alert labels");
  EXPECT_EQ(story.state(), AlertState::firing);
}

TEST(AlertStates, MoreThanTheLimitForgetsAll) {
  Story story(rule("m > 0"));
  story.step(0, {Story::candidate("x"), Story::candidate("z")}, 1);
  EXPECT_EQ(story.result().error().message(), "exceeded limit of 1 with 2 alerts");
  EXPECT_TRUE(story.states().all().empty());
}

TEST(AlertStates, NoDataIsNotResolved) {
  Story story(rule("m > 0"));
  story.answers(true).holds(0).answers(false).gone(5);
  EXPECT_EQ(story.state(), AlertState::firing);
  EXPECT_EQ(story.alert()->unknown_since, 5 * kSecond);
  EXPECT_EQ(story.gone(500).alert()->unknown_since, 5 * kSecond);
  // The target answers again, and its condition is gone.
  EXPECT_EQ(story.answers(true).gone(505).state(), AlertState::inactive);
  EXPECT_EQ(story.alert()->unknown_since, std::nullopt);
}

TEST(AlertStates, SeriesThatAnAlertNoLongerWritesAreFreed) {
  Story story(rule("m > 0", 10 * kSecond));
  const DerivedFamilies families;
  const auto write = [&] {
    std::vector<std::weak_ptr<const DerivedSeries>> series;
    for (const auto& sample : story.states().write(families)) series.emplace_back(sample.series);
    return series;
  };
  story.answers(true).holds(0).answers(false).gone(5);
  const auto pending_and_unknown = write();
  ASSERT_EQ(pending_and_unknown.size(), 3U);
  story.answers(true).holds(10).holds(15);
  const auto firing = write();
  ASSERT_EQ(firing.size(), 2U);
  EXPECT_TRUE(pending_and_unknown[0].expired());
  EXPECT_EQ(pending_and_unknown[1].lock(), firing[1].lock());
  EXPECT_TRUE(pending_and_unknown[2].expired());
  ASSERT_FALSE(firing[0].expired());
  EXPECT_EQ(firing[0].lock()->labels->labels.get("alertstate"), "firing");
  story.holds(20);
  EXPECT_EQ(write()[0].lock(), firing[0].lock());
}

TEST(AlertStates, NoDataNeitherResetsForNorLetsItPass) {
  Story story(rule("m > 0", 10 * kSecond));
  story.answers(true).holds(0).answers(false);
  EXPECT_EQ(story.gone(5).state(), AlertState::pending);
  EXPECT_EQ(story.gone(60).state(), AlertState::pending);
  EXPECT_EQ(story.answers(true).holds(61).state(), AlertState::pending);
  EXPECT_EQ(story.holds(66).state(), AlertState::firing);
}

TEST(AlertStates, APageEndsAfterFifteenMinutesInWhichItsClusterRespondsWithoutData) {
  auto page = Story::candidate("x");
  page.labels.set("severity", "critical");
  Story story(rule("m > 0"));
  story.answers(true).step(0, {page}).silent("a", SeriesThere::none).gone(5).gone(605);
  // Time without any response neither counts nor starts the count again.
  story.answers(false).gone(2000).silent("a", SeriesThere::none);
  EXPECT_EQ(story.gone(2295).states().state(), AlertState::firing);

  SavedState saved;
  saved.rules.push_back({"g", "A", "", {*story.states().all().front().alert}});
  Story restarted(rule("m > 0"));
  restarted.states().restore(decode_state(encode_state(saved))->rules.front().alerts);
  restarted.silent("a", SeriesThere::none);
  EXPECT_EQ(restarted.gone(2400).states().state(), AlertState::firing);
  EXPECT_EQ(restarted.gone(2405).states().state(), AlertState::inactive);
}

TEST(AlertStates, NoDataOfAnotherTargetIsNoReason) {
  Story story(rule("m > 0"));
  story.answers(true).holds(0);
  story.health().targets[1].coverage.responded = false;
  EXPECT_EQ(story.gone(5).state(), AlertState::inactive);
}

TEST(AlertStates, ARuleThatAsksForAbsenceIsAnswered) {
  for (const auto* expr :
       {"absent(m)", "absent_over_time(m[5m])", "quorumwatch_probe_success == 0", "up == 0"}) {
    Story story(rule(expr));
    story.answers(true).holds(0).answers(false).gone(5);
    EXPECT_EQ(story.state(), AlertState::inactive) << expr;
  }
}

TEST(AlertStates, PlainPrometheusEndsWhatHasNoData) {
  Story story(rule("m > 0"));
  EXPECT_EQ(story.holds(0).gone(5).state(), AlertState::inactive);
}

TEST(AlertStates, AnAggregateIsUnknownWhileAnyTargetThatItCouldComeFromIs) {
  const auto aggregate = [](std::string_view expr) {
    Story story(rule(expr));
    auto candidate = Story::candidate("x");
    candidate.system = candidate.target = "";
    story.answers(true).step(0, {candidate}).answers(false).gone(5);
    return story.state();
  };
  EXPECT_EQ(aggregate("sum(m) > 0"), AlertState::firing);
  EXPECT_EQ(aggregate("sum(m{system=\"redis\"}) > 0"), AlertState::inactive);
  EXPECT_EQ(aggregate("sum(m{target=~\"x|z\"}) > 0"), AlertState::firing);
}

TEST(AlertStates, ASilentMemberKeepsItsAlertsAndNoOthers) {
  const auto after = [](const std::string& silent, SeriesThere there) {
    Story story(rule("m > 0"));
    auto candidate = Story::candidate("x");
    candidate.labels.set("member", "a");
    story.answers(true).step(0, {candidate}).silent(silent, there).gone(5);
    return story.states().all().front().alert->unknown_since.has_value();
  };
  EXPECT_TRUE(after("a", SeriesThere::none));
  EXPECT_TRUE(after("a", SeriesThere::some)) << "one side of a comparison is missing";
  EXPECT_FALSE(after("a", SeriesThere::all)) << "it answered in time, and its condition is gone";
  EXPECT_FALSE(after("b", SeriesThere::none)) << "its member answers: the series has really ended";
}

TEST(AlertStates, WithoutAMemberWhatIsGoneWhileSomebodyIsSilentIsUnknown) {
  const auto after = [](SeriesThere there) {
    Story story(rule("m > 0"));
    story.answers(true).holds(0).silent("a", there).gone(5);
    EXPECT_EQ(story.answers(true).gone(10).state(), AlertState::inactive);
    return story.alert()->resolved_at == 10 * kSecond;
  };
  EXPECT_TRUE(after(SeriesThere::none)) << "a consumer group whose coordinator does not answer";
  EXPECT_FALSE(after(SeriesThere::some));
  EXPECT_FALSE(after(SeriesThere::all));
}

TEST(AlertStates, AnAlertOfATargetIsUnknownEvenIfItsLastRoundLackedTheMetric) {
  const auto after = [](bool names_target) {
    auto candidate = Story::candidate("x");
    if (!names_target) candidate.system = candidate.target = "";
    Story story(rule("m > 0"));
    story.answers(true).step(0, {candidate}).answers(false);
    story.health().targets[0].names = std::make_shared<const Coverage::Members>(Coverage::Members{"other"});
    return story.gone(5).state();
  };
  EXPECT_EQ(after(true), AlertState::firing);
  EXPECT_EQ(after(false), AlertState::inactive);
}

TEST(AlertStates, HistoryFromBeforeTheStartIsUnknownUntilTheRangeIsFull) {
  Story story(rule("increase(m[5m]) > 3"));
  story.answers(true).holds(0);
  story.health().since = 100 * kSecond;
  EXPECT_EQ(story.gone(110).state(), AlertState::firing);
  EXPECT_TRUE(story.alert()->unknown_since);
  EXPECT_EQ(story.gone(399).state(), AlertState::firing);
  EXPECT_EQ(story.gone(400).state(), AlertState::inactive);
}

TEST(AlertStates, AnAlertTakenOverIsNotOverBeforeItsTargetWasWatchedForLongEnough) {
  Story story(rule("quorumwatch_probe_success == 0", 90 * kSecond));
  story.answers(true);
  story.health().targets[0].watched_since = 1000 * kSecond;
  ActiveAlert begun;
  begun.labels = {{"alertname", "A"}, {"target", "x"}};
  begun.state = AlertState::firing;
  begun.active_at = 500 * kSecond;
  begun.fired_at = 590 * kSecond;
  begun.system = "etcd";
  begun.target = "x";
  story.states().adopt({begun});
  story.gone(1001);
  EXPECT_EQ(story.state(), AlertState::firing);
  EXPECT_TRUE(story.alert()->unknown_since);
  story.gone(1089);
  EXPECT_EQ(story.state(), AlertState::firing);
  story.holds(1089);
  EXPECT_FALSE(story.alert()->unknown_since) << "it is seen here";
  EXPECT_EQ(story.alert()->active_at, 500 * kSecond) << "since when it holds is kept";
  story.gone(1091);
  EXPECT_EQ(story.state(), AlertState::inactive) << "watched for as long as it takes to raise it";
}

/// An alert of an earlier run, which began long before this one.
ActiveAlert from_before() {
  ActiveAlert begun;
  begun.labels = {{"alertname", "A"}, {"target", "x"}};
  begun.state = AlertState::firing;
  begun.active_at = 500 * kSecond;
  begun.fired_at = 590 * kSecond;
  begun.system = "etcd";
  begun.target = "x";
  return begun;
}

TEST(AlertStates, AfterAStartNothingIsOverBeforeItWasLookedAtForLongEnough) {
  for (const auto* expr : {"quorumwatch_probe_success == 0", "m == 0", "absent(m)"}) {
    Story story(rule(expr));
    story.answers(true);
    story.health().since = 1000 * kSecond;
    story.health().targets[0].watched_since = std::nullopt;
    story.states().restore({from_before()});
    EXPECT_EQ(story.gone(1001).state(), AlertState::firing) << expr << ": no round yet is no end";
    EXPECT_EQ(story.gone(1300).state(), AlertState::firing) << expr << ": however long it takes";
    story.health().targets[0].watched_since = 1300 * kSecond;
    EXPECT_EQ(story.gone(1359).state(), AlertState::firing) << expr;
    EXPECT_EQ(story.alert()->fired_at, 590 * kSecond) << expr;
    EXPECT_EQ(story.gone(1360).state(), AlertState::inactive) << expr;
  }
}

TEST(AlertStates, TimeWithoutDataDoesNotCountAsWatchedAfterARestart) {
  Story story(rule("m > 0"));
  const auto state_at = [&story](Millis at, bool responds) {
    story.answers(responds).health().targets[0].watched_since = 1000 * kSecond;
    return story.gone(at).state();
  };
  story.states().restore({from_before()});
  EXPECT_EQ(state_at(1000, false), AlertState::firing);
  EXPECT_EQ(state_at(1300, true), AlertState::firing);
  EXPECT_EQ(state_at(1340, false), AlertState::firing);
  EXPECT_EQ(state_at(1500, true), AlertState::firing);
  EXPECT_EQ(state_at(1519, true), AlertState::firing);
  EXPECT_EQ(state_at(1520, true), AlertState::inactive) << "40 s and 20 s of data add up";
}

TEST(AlertStates, ADurationMayBeOlderIfItBeganWithTheFirstResponseAfterARestart) {
  Story story(rule("x_seconds > 300"));
  story.states().restore({from_before()});
  story.answers(false).health().targets[0].watched_since = 1000 * kSecond;
  story.gone(1000);
  story.answers(true).health().targets[0].watched_since = 1000 * kSecond;
  story.gone(1500);
  EXPECT_EQ(story.lasts(200).gone(1700).state(), AlertState::firing);
  EXPECT_EQ(story.lasts(0).gone(1705).state(), AlertState::inactive);
}

TEST(AlertStates, AGapAfterALongWatchDoesNotDelayTheResolution) {
  Story story(rule("m > 0"));
  story.states().restore({from_before()});
  story.answers(false).health().targets[0].watched_since = 1000 * kSecond;
  story.holds(1100).gone(1105);
  story.answers(true).health().targets[0].watched_since = 1000 * kSecond;
  EXPECT_EQ(story.gone(1500).state(), AlertState::inactive);
}

TEST(AlertStates, ARestartThatFixesAPermissionResolvesTheAlertBeforeItsForHasPassed) {
  Story story(rule("quorumwatch_target_incomplete or last_over_time(quorumwatch_target_incomplete[3m])",
                   300 * kSecond));
  story.answers(true);
  story.health().since = 1000 * kSecond;
  story.health().targets[0].watched_since = 1000 * kSecond;
  story.states().restore({from_before()});
  EXPECT_EQ(story.gone(1089).state(), AlertState::firing);
  EXPECT_EQ(story.gone(1090).state(), AlertState::inactive);
}

TEST(AlertStates, AlertsOfTheDaemonItselfOutliveAStartToo) {
  Story story(rule("m > 0", 600 * kSecond));
  auto alert = from_before();
  alert.system = alert.target = "";
  story.answers(true);
  story.health().targets.clear();
  story.health().since = 1000 * kSecond;
  story.states().restore({alert});
  EXPECT_EQ(story.gone(1599).state(), AlertState::firing);
  EXPECT_EQ(story.gone(1600).state(), AlertState::inactive);
}

TEST(AlertStates, ADurationThatBeganAnewWithOurFirstLookMayBeOlder) {
  Story story(rule("x_seconds > 300"));
  story.answers(true);
  story.health().targets[0].watched_since = 1000 * kSecond;
  story.states().restore({from_before()});
  story.lasts(55).gone(1060);
  EXPECT_EQ(story.state(), AlertState::firing) << "it lasts for as long as we know it";
  EXPECT_EQ(story.lasts(295).gone(1300).state(), AlertState::firing);
  EXPECT_EQ(story.holds(1306).state(), AlertState::firing);
  EXPECT_EQ(story.alert()->fired_at, 590 * kSecond) << "no new start";
  EXPECT_EQ(story.lasts(0).gone(1310).state(), AlertState::inactive) << "somebody leads";
}

TEST(AlertStates, ADurationThatBeganLaterSaysThatItHadEnded) {
  Story story(rule("x_seconds > 300"));
  story.answers(true);
  story.health().targets[0].watched_since = 1000 * kSecond;
  story.states().restore({from_before()});
  EXPECT_EQ(story.lasts(0).gone(1059).state(), AlertState::firing);
  EXPECT_EQ(story.lasts(20).gone(1100).state(), AlertState::inactive);
}

TEST(AlertStates, ARestartWithAHigherThresholdResolvesALagThatTheServerMeasures) {
  Story story(rule("lag_seconds > lag_limit_seconds"));
  story.answers(true);
  story.health().targets[0].watched_since = 1000 * kSecond;
  story.states().restore({from_before()});
  EXPECT_EQ(story.lasts(18'059).gone(1059).state(), AlertState::firing);
  EXPECT_EQ(story.lasts(18'060).gone(1060).state(), AlertState::inactive);
}

TEST(AlertStates, ARuleThatLooksAtNoSeriesNeedsNoTime) {
  Story story(rule("vector(time()) < 7"));
  story.answers(true);
  story.health().since = 1000 * kSecond;
  story.states().restore({from_before()});
  EXPECT_EQ(story.gone(1001).state(), AlertState::inactive);
}

TEST(AlertStates, BeforeTheFirstLookNothingIsAbsent) {
  Story story(rule("absent(m)"));
  story.answers(true);
  story.health().targets[0].watched_since = std::nullopt;
  EXPECT_EQ(story.holds(5).alert(), nullptr);
  story.health().targets[0].watched_since = 6 * kSecond;
  EXPECT_EQ(story.holds(6).state(), AlertState::firing);
}

TEST(AlertStates, WhatBeganHereIsOverWhenItIsOver) {
  Story story(rule("m == 0"));
  story.answers(true);
  story.health().targets[0].watched_since = 1000 * kSecond;
  story.holds(1002).gone(1003);
  EXPECT_EQ(story.state(), AlertState::inactive);
}

TEST(AlertStates, APendingAlertTakenOverFiresWhenItsTimeHasCome) {
  Story story(rule("m == 0", 60 * kSecond));
  story.answers(true);
  ActiveAlert begun;
  begun.labels = {{"alertname", "A"}, {"target", "x"}};
  begun.active_at = 100 * kSecond;
  begun.system = "etcd";
  begun.target = "x";
  story.states().adopt({begun});
  story.holds(159);
  EXPECT_EQ(story.state(), AlertState::pending);
  story.holds(160);
  EXPECT_EQ(story.state(), AlertState::firing);
}

TEST(AlertStates, WhatIsKnownHereIsNotReplacedByWhatAnotherTells) {
  Story story(rule("m == 0", 60 * kSecond));
  story.holds(100);
  ActiveAlert other = *story.alert();
  other.active_at = 7;
  story.states().adopt({other});
  EXPECT_EQ(story.alert()->active_at, 100 * kSecond);
}

TEST(AlertStates, LetGoForgetsTheAlertsOfOneTargetAlone) {
  Story story(rule("m == 0"));
  story.step(100, {Story::candidate("x"), Story::candidate("z")});
  const auto before = story.states().transitions();
  const auto gone = story.states().let_go("etcd", "x");
  ASSERT_EQ(gone.size(), 1U);
  EXPECT_EQ(gone[0]->target, "x");
  EXPECT_EQ(story.alert(), nullptr);
  EXPECT_EQ(story.states().all().size(), 1U);
  EXPECT_GT(story.states().transitions(), before);
  EXPECT_TRUE(story.states().let_go("redis", "z").empty()) << "another system";
  story.step(101, {Story::candidate("z")});
  EXPECT_TRUE(story.result());
}

TEST(AlertStates, ALimitThatIsASeriesMayBeAnyLengthAndHasNotLastedItself) {
  EXPECT_EQ(longest_threshold(*rule("absent_seconds > absent_limit_seconds or absent_seconds > 45")->expr),
            86'400 * kSecond);
  EXPECT_FALSE(is_duration("absent_limit_seconds"));
}

}  // namespace
}  // namespace qw::rules
