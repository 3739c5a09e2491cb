#include "daemon/alerting/rules/rule_engine.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/explain.hpp"
#include "daemon/alerting/rules/scripted_source.hpp"

namespace qw::rules {
namespace {

using testing::ElementsAre;
using testing::Pair;

constexpr Millis kStart = 1'000'000;

std::vector<RuleGroup> groups(const std::string& rules, const std::string& file = "r.yml") {
  auto read = read_rule_file("groups:\n- name: g\n  rules:\n" + rules, file);
  EXPECT_TRUE(read.problems.empty()) << read.problems[0].print();
  return std::move(read.groups);
}

GroupSettings settings() {
  GroupSettings out;
  out.external_labels = std::make_shared<const Labels>();
  out.external_url = "http://here:1";
  return out;
}

/// An engine over series that a script gives, one step a second.
class Bench {
 public:
  explicit Bench(const std::string& rules) { engine.replace(groups(rules), settings(), kStart); }

  void add(const std::string& series) { source.add(*promql::parse_series(series), kStart, 1000); }
  /// Evaluates at `second` and keeps what the rules write.
  ActiveGroup::Output step(int second) {
    const auto at = kStart + second * 1000;
    source.advance(at);
    auto output = engine.group(0).evaluate(source, at, health);
    for (const auto& sample : output.samples) source.write(sample.series->labels, {at, sample.value});
    for (const auto& series : output.ended) source.write(series->labels, {at, store::stale_marker()});
    return output;
  }
  static std::vector<std::string> print(const std::vector<DerivedSample>& samples) {
    std::vector<std::string> out;
    for (const auto& sample : samples)
      out.push_back(line_prefix(*sample.series->series) + fmt_value(sample.value));
    return out;
  }
  static std::string fmt_value(double value) { return std::to_string(static_cast<int>(value)); }

  RuleEngine engine;
  ScriptedSource source;
  DataHealth health;
};

TEST(RuleEngine, LaterRulesSeeWhatEarlierOnesWroteInTheSameCycle) {
  Bench bench(
      "  - {record: a, expr: m * 2}\n  - {record: b, expr: a + 1}\n  - {alert: A, expr: b > 2}\n"
      "  - {alert: B, expr: 'ALERTS{alertname=\"A\"}', labels: {old: '{{ $labels.alertname }}'}}\n");
  bench.add("m{x=\"1\"} 1 _ _ 0");
  EXPECT_THAT(
      Bench::print(bench.step(0).samples),
      ElementsAre("a{x=\"1\"} 2", "b{x=\"1\"} 3", "ALERTS{alertname=\"A\",alertstate=\"firing\",x=\"1\"} 1",
                  "ALERTS_FOR_STATE{alertname=\"A\",x=\"1\"} 1000",
                  "ALERTS{alertname=\"B\",alertstate=\"firing\",old=\"A\",x=\"1\"} 1",
                  "ALERTS_FOR_STATE{alertname=\"B\",alertstate=\"firing\",old=\"A\",x=\"1\"} 1000"));
  const auto after = bench.step(3);
  EXPECT_THAT(Bench::print(after.samples), ElementsAre("a{x=\"1\"} 0", "b{x=\"1\"} 1"));
  EXPECT_EQ(after.ended.size(), 4U);
}

TEST(RuleEngine, AFailedRuleChangesNothing) {
  Bench bench("  - {alert: A, expr: m / on (x) n > 0}\n");
  bench.add("m{x=\"1\"} 1 1 1");
  bench.add("n{x=\"1\",y=\"1\"} 1 1 1");
  bench.add("n{x=\"1\",y=\"2\"} _ 1 stale");
  EXPECT_EQ(bench.step(0).samples.size(), 2U);
  const auto failed = bench.step(1);
  EXPECT_EQ(failed.failures, 1U);
  EXPECT_TRUE(failed.samples.empty());
  EXPECT_TRUE(failed.ended.empty());
  EXPECT_EQ(failed.held.size(), 2U);
  EXPECT_TRUE(bench.engine.group(0).health(0).error.contains("many-to-many"));
  EXPECT_EQ(bench.engine.alerts(kStart + 1000, {}).size(), 1U);
  EXPECT_EQ(bench.step(2).failures, 0U);
}

TEST(RuleEngine, AnAlertOfAMemberThatIsSilentIsUnknown) {
  Bench bench("  - {alert: A, expr: lag > 5}\n  - {alert: B, expr: max by (target) (lag) > 5}\n");
  bench.add("lag{member=\"a\",system=\"s\",target=\"t\"} 9 stale _ 9 1");
  bench.add("lag{member=\"b\",system=\"s\",target=\"t\"} 1 1 1 1 1");
  bench.health.targets = {{.system = "s", .target = "t", .coverage = {.responded = true}}};
  const auto firing = [&] {
    std::string out;
    for (const auto& alert : bench.engine.alerts(kStart, {})) {
      if (!alert->ends_at) out += alert->labels.get("alertname");
    }
    return out;
  };
  bench.step(0);
  EXPECT_EQ(firing(), "AB");
  bench.health.targets[0].coverage.unreachable = {"a"};
  const auto output = bench.step(1);
  EXPECT_EQ(firing(), "A") << "of B another member is left, of which the maximum is told";
  EXPECT_THAT(Bench::print(output.samples),
              testing::Contains(
                  "quorumwatch_alert_unknown{alertname=\"A\",member=\"a\",system=\"s\",target=\"t\"} 1"));
  bench.health.targets[0].coverage.unreachable.clear();
  bench.step(3);
  EXPECT_EQ(firing(), "AB");
  bench.step(4);
  EXPECT_EQ(firing(), "");
}

TEST(RuleEngine, AnUnknownAlertStatesSinceWhenItIsUnconfirmed) {
  Bench bench("  - {alert: A, expr: lag > 5, annotations: {description: Late.}}\n");
  bench.add(R"(lag{system="s",target="t"} 9 stale 9)");
  bench.health.targets = {{.system = "s", .target = "t", .coverage = {.responded = false}}};
  const auto description = [&bench](int step) {
    bench.step(step);
    return std::string(bench.engine.alerts(kStart, {}).at(0)->annotations.get("description"));
  };
  EXPECT_EQ(description(0), "Late.");
  EXPECT_THAT(description(1),
              testing::MatchesRegex("Late. This is the last known state, unconfirmed since .*T.*Z."));
  EXPECT_EQ(description(2), "Late.");
}

TEST(RuleEngine, APageThatEndsWithoutEvidenceSaysThatNoRecoveryWasSeen) {
  const auto resolution = [](const std::string& values) {
    Bench bench("  - {alert: A, expr: lag > 5, labels: {severity: critical}}\n");
    bench.add(R"(lag{system="s",target="t",member="m"} )" + values);
    bench.health.targets = {
        {.system = "s", .target = "t", .coverage = {.responded = true, .unreachable = {"m"}}}};
    for (int second = 0; second <= 960; second += 10) bench.step(second);
    const auto alert = bench.engine.alerts(kStart + 960'000, {}).at(0);
    EXPECT_TRUE(alert->ends_at) << values;
    return std::string(alert->annotations.get("resolution"));
  };
  EXPECT_EQ(resolution("9 stale"), "no recovery seen");
  EXPECT_EQ(resolution("9 stale _x850 0x200"), "");
}

TEST(RuleEngine, APageStaysWhileItsMemberRespondsOnlyInPart) {
  Bench bench("  - {alert: A, expr: lag > 5, labels: {severity: critical}}\n");
  bench.add(R"(lag{system="s",target="t",member="m"} 9 stale)");
  bench.health.targets = {
      {.system = "s", .target = "t", .coverage = {.responded = true, .incomplete = {"m"}}}};
  for (int second = 0; second <= 2000; second += 10) bench.step(second);
  EXPECT_FALSE(bench.engine.alerts(kStart + 2'000'000, {}).at(0)->ends_at);
}

TEST(RuleEngine, ASplitBrainResolvesAlthoughAnotherMemberIsUnchecked) {
  Bench bench("  - {alert: A, expr: quorumwatch_split_brain == 1}\n");
  bench.add(R"(quorumwatch_split_brain{system="s",target="t"} 1 stale)");
  bench.health.targets = {
      {.system = "s", .target = "t", .coverage = {.responded = true, .unreachable = {"c"}}}};
  bench.step(0);
  bench.step(1);
  EXPECT_FALSE(bench.engine.alerts(kStart, {}).at(0)->ends_at) << "no member reports its role";
  bench.health.targets[0].names = std::make_shared<const std::set<std::string, std::less<>>>(
      std::set<std::string, std::less<>>{"quorumwatch_split_brain_unchecked"});
  bench.step(2);
  EXPECT_TRUE(bench.engine.alerts(kStart, {}).at(0)->ends_at);
}

TEST(RuleEngine, AThresholdThatIsNotConfiguredIsNotMissingData) {
  Bench bench(
      "  - {alert: A, expr: lag > quorumwatch_threshold_lag or (lag > 5 unless "
      "quorumwatch_threshold_lag)}\n");
  bench.add("lag{member=\"a\",system=\"s\",target=\"t\"} 9 1");
  bench.health.targets = {{.system = "s", .target = "t", .coverage = {.responded = true}}};
  bench.health.targets[0].coverage.unreachable = {"a"};
  bench.step(0);
  ASSERT_EQ(bench.engine.alerts(kStart, {}).size(), 1U);
  bench.step(1);
  EXPECT_TRUE(bench.engine.alerts(kStart, {}).at(0)->ends_at) << "the leader still reports the lag";
}

TEST(RuleEngine, UnchangedAlertsAreMadeOnceAndChangedOnesAnew) {
  Bench bench("  - {alert: A, expr: m > 0, annotations: {s: '{{ $value }}', n: '{{ $labels.x }}'}}\n");
  bench.add("m{x=\"1\"} 1 1 2 2");
  bench.add("m{x=\"2\"} 1 1 1 0");
  AlertView::Made made;
  std::vector<std::vector<AlertPtr>> seen;
  for (int second = 0; second < 4; ++second) {
    bench.step(second);
    seen.push_back(bench.engine.view().alerts(kStart, {}, made));
    ASSERT_EQ(seen.back().size(), 2U);
  }
  EXPECT_EQ(seen[0], seen[1]);
  EXPECT_NE(seen[1][0], seen[2][0]);
  EXPECT_EQ(seen[2][0]->annotations.get("s"), "2");
  EXPECT_EQ(seen[1][1], seen[2][1]);
  EXPECT_EQ(seen[2][0], seen[3][0]);
  EXPECT_NE(seen[3][1]->ends_at, std::nullopt);
}

TEST(RuleEngine, AViewStaysAsItWas) {
  Bench bench("  - {alert: A, expr: m > 0}\n");
  bench.add("m{x=\"1\"} 1 0");
  bench.step(0);
  const auto view = bench.engine.view();
  bench.step(1);
  EXPECT_EQ(view.count().firing, 1U);
  EXPECT_EQ(bench.engine.view().count().firing, 0U);
  EXPECT_EQ(view.save(kStart).rules.at(0).alerts.at(0).state, AlertState::firing);
}

TEST(RuleEngine, GivesAlertmanagerWhatFiresAndWhatEnded) {
  Bench bench("  - {alert: A, expr: m > 0, annotations: {s: '{{ $value }}'}}\n");
  bench.add("m{x=\"1\"} 1 0");
  bench.step(0);
  const auto offset = std::chrono::hours(1);
  auto alerts = bench.engine.alerts(kStart, offset);
  ASSERT_EQ(alerts.size(), 1U);
  EXPECT_EQ(alerts[0]->starts_at, WallTime(std::chrono::milliseconds(kStart) + offset));
  EXPECT_EQ(alerts[0]->ends_at, std::nullopt);
  EXPECT_EQ(alerts[0]->generator_url, "http://here:1/alert/A");
  bench.step(1);
  alerts = bench.engine.alerts(kStart + 1000, offset);
  ASSERT_EQ(alerts.size(), 1U);
  EXPECT_EQ(alerts[0]->ends_at, WallTime(std::chrono::milliseconds(kStart + 1000) + offset));
}

TEST(RuleEngine, AReloadKeepsAlertsAndEndsThoseOfRulesThatAreGone) {
  Bench bench("  - {alert: A, expr: m > 0}\n  - {alert: B, expr: m > 0}\n");
  bench.add("m{x=\"1\"} 1x20");
  bench.step(0);
  bench.engine.replace(groups("  - {alert: A, expr: m >= 1}\n"), settings(), kStart + 1000);
  auto alerts = bench.engine.alerts(kStart + 1000, {});
  ASSERT_EQ(alerts.size(), 2U);
  EXPECT_EQ(alerts[0]->labels.get("alertname"), "A");
  EXPECT_EQ(alerts[0]->ends_at, std::nullopt);
  EXPECT_EQ(alerts[0]->starts_at, WallTime(std::chrono::milliseconds(kStart)));
  EXPECT_EQ(alerts[1]->labels.get("alertname"), "B");
  EXPECT_EQ(alerts[1]->ends_at, WallTime(std::chrono::milliseconds(kStart + 1000)));
}

TEST(RuleEngine, AReloadAppliesEveryFieldOfAGroup) {
  const auto group = [](const std::string& field) {
    return "  - {alert: A, expr: m > 0}\n  " + field + "\n";
  };
  const auto reloaded = [&group](const std::string& before, const std::string& after) {
    Bench bench(group(before));
    bench.engine.replace(groups(group(after)), settings(), kStart);
    return bench.engine.group(0).group();
  };
  EXPECT_EQ(reloaded("limit: 1", "limit: 10").limit, 10U);
  EXPECT_EQ(reloaded("query_offset: 1s", "query_offset: 2s").query_offset, 2000);
  EXPECT_EQ(reloaded("interval: 1s", "interval: 2s").interval, 2000);
  EXPECT_EQ(reloaded("labels: {team: a}", "labels: {team: b}").rules.at(0)->labels.at(0).text.text(), "b");
}

TEST(RuleEngine, ARestartTakesOverWhatWasAndEndsWhatEndedMeanwhile) {
  const std::string rules = "  - {alert: A, expr: m > 0, for: 10s}\n  - {alert: B, expr: n > 0}\n";
  Bench before(rules);
  before.add("m{x=\"1\"} 1x60");
  before.add("n{x=\"1\"} 1x60");
  before.step(0);
  before.step(8);
  auto state = before.engine.save(kStart + 8000);
  // Down for 2 s, within one boot; n has become 0 meanwhile.
  state.boot_id = "b";
  state.boot_time = 100'000;
  auto read = decode_state(encode_state(state));
  ASSERT_TRUE(read);
  resume_state(*read, kStart + 10'000, "b", 102'000);
  Bench after(rules);
  after.health.since = kStart + 10'000;
  after.engine.restore(std::move(*read), kStart + 10'000);
  after.source.add(*promql::parse_series("m{x=\"1\"} 1x60"), kStart, 1000);
  after.source.add(*promql::parse_series("n{x=\"1\"} 0x60"), kStart, 1000);
  after.step(10);
  auto alerts = after.engine.alerts(kStart + 10'000, {});
  ASSERT_EQ(alerts.size(), 2U);
  EXPECT_EQ(alerts[1]->ends_at, std::nullopt) << "one look is not enough to say so";
  after.step(70);
  alerts = after.engine.alerts(kStart + 70'000, {});
  ASSERT_EQ(alerts.size(), 2U);
  EXPECT_EQ(alerts[0]->labels.get("alertname"), "A");
  EXPECT_EQ(alerts[0]->ends_at, std::nullopt);
  EXPECT_EQ(alerts[1]->labels.get("alertname"), "B");
  EXPECT_NE(alerts[1]->ends_at, std::nullopt);
}

TEST(RuleEngine, KnowsWhichGroupsLookAtATarget) {
  RuleEngine engine;
  auto all = groups("  - {record: a, expr: 'm{system=\"etcd\"}'}\n");
  for (auto& group : groups("  - {record: b, expr: '{__name__=~\"n.*\"}'}\n", "s.yml"))
    all.push_back(std::move(group));
  for (auto& group : groups("  - {record: c, expr: '1'}\n", "t.yml")) all.push_back(std::move(group));
  engine.replace(std::move(all), settings(), kStart);
  EXPECT_THAT(engine.groups_of({.system = "etcd", .name = "x"}, {"m"}), ElementsAre(0));
  EXPECT_THAT(engine.groups_of({.system = "redis", .name = "x"}, {"m", "nn"}), ElementsAre(1));
  EXPECT_TRUE(engine.groups_of({.system = "etcd", .name = "x"}, {"other"}).empty());
  EXPECT_THAT(engine.reaches(), ElementsAre(Pair("", 300'000), Pair("m", 300'000)));
}

TEST(RuleEngine, ExplainsWhyAnAlertFiresOrNot) {
  Bench bench("  - {alert: A, expr: m > 0 and nothing, for: 10s}\n  - {alert: B, expr: m > 0}\n");
  bench.add("m{x=\"1\"} 2");
  bench.step(0);
  const auto explain = [&](std::string_view alert) {
    return explain_alert(snapshot_of_alert(bench.engine, alert), bench.source, {.now = kStart});
  };
  EXPECT_TRUE(explain("A").contains("the rule also requires `nothing`, which has no matching series"))
      << explain("A");
  EXPECT_TRUE(explain("A").contains("      = m{x=\"1\"} 2\n")) << explain("A");
  EXPECT_TRUE(explain("B").contains("firing since 1970-01-01 00:16:40 +0000 UTC")) << explain("B");
  EXPECT_EQ(explain("C"), "");
}

/// Two daemons with the same rules: the first lets a target go, the second takes it.
TEST(RuleEngine, AnAlertGoesFromOneDaemonToTheNextWithoutAnEnd) {
  const std::string rules = "  - {alert: A, expr: lag > 5, for: 10s}\n";
  const TargetId target{.system = "s", .name = "t"};
  Bench first(rules), second(rules);
  first.add("lag{system=\"s\",target=\"t\"} 9x30");
  first.add("lag{system=\"s\",target=\"other\"} 9x30");
  for (int i = 0; i <= 12; ++i) first.step(i);
  ASSERT_EQ(first.engine.alerts(kStart + 12'000, {}).size(), 2U);

  auto saved = first.engine.view().save(kStart + 12'000, target);
  ASSERT_EQ(saved.rules.size(), 1U);
  ASSERT_EQ(saved.rules[0].alerts.size(), 1U) << "those of the other target stay";
  auto read = decode_state(encode_state(saved));
  ASSERT_TRUE(read);
  first.engine.let_go(target, kStart + 12'000);
  const auto left = first.engine.alerts(kStart + 12'000, {});
  ASSERT_EQ(left.size(), 2U);
  for (const auto& alert : left) {
    EXPECT_FALSE(alert->ends_at) << "nothing has ended";
    EXPECT_EQ(alert->handed_over, alert->labels.get("target") == "t");
  }
  EXPECT_TRUE(first.engine.is_handed_over({{"alertname", "A"}, {"system", "s"}, {"target", "t"}}));
  EXPECT_EQ(first.engine.alerts(kStart + 12'000 + kResolvedRetention + 1, {}).size(), 1U);

  second.engine.adopt(std::move(*read), target);
  const auto taken = second.engine.alerts(kStart + 12'000, {});
  ASSERT_EQ(taken.size(), 1U);
  EXPECT_FALSE(taken[0]->handed_over);
  EXPECT_EQ(taken[0]->starts_at, left[1]->starts_at);
  second.health.targets = {
      {.system = "s", .target = "t", .coverage = {.responded = true}, .watched_since = kStart + 12'000}};
  second.step(13);
  EXPECT_FALSE(second.engine.alerts(kStart + 13'000, {})[0]->ends_at) << "not yet watched for long enough";

  first.engine.adopt(second.engine.view().save(kStart + 13'000, target), target);
  EXPECT_FALSE(first.engine.is_handed_over({{"alertname", "A"}, {"system", "s"}, {"target", "t"}}))
      << "back again";
}

TEST(RuleEngine, AlertsOfOtherTargetsAreNotAdopted) {
  const std::string rules = "  - {alert: A, expr: lag > 5}\n";
  Bench first(rules), second(rules);
  first.add("lag{system=\"s\",target=\"t\"} 9x30");
  first.step(0);
  second.engine.adopt(first.engine.save(kStart), {.system = "s", .name = "another"});
  EXPECT_TRUE(second.engine.alerts(kStart, {}).empty());
}

TEST(RuleEngine, AnInheritedAlertKeepsItsStartUnlessThisRunHasFiredIt) {
  const std::string rules = "  - {alert: A, expr: lag > 5, for: 10s}\n";
  Bench first(rules), second(rules);
  for (const auto* name : {"fired", "pending", "unseen"})
    first.add(std::string("lag{x=\"") + name + "\"} 9x60");
  first.step(0);
  first.step(10);
  second.add("lag{x=\"fired\"} 9x60");
  second.step(20);
  second.add("lag{x=\"pending\"} 9x60");
  second.step(30);
  second.engine.inherit(first.engine.save(kStart + 10'000));
  std::vector<std::pair<std::string, Millis>> starts;
  const auto saved = second.engine.save(kStart + 30'000);
  for (const auto& alert : saved.rules.at(0).alerts)
    starts.emplace_back(alert.labels.get("x"), alert.fired_at.value_or(0) - kStart);
  EXPECT_THAT(starts, ElementsAre(Pair("fired", 30'000), Pair("pending", 10'000), Pair("unseen", 10'000)));
}

TEST(RuleEngine, APendingAlertThatHasLongNotBeenSeenIsNotHandedOver) {
  const std::string rules = "  - {alert: A, expr: lag > 5, for: 10m}\n";
  const TargetId target{.system = "s", .name = "t"};
  Bench first(rules), second(rules);
  first.add("lag{system=\"s\",target=\"t\"} 9");
  first.step(0);
  second.engine.adopt(first.engine.save(kStart), target);
  second.health.since = kStart + 1000;
  second.step(1);
  EXPECT_EQ(second.engine.view().save(kStart + 30'000, target).rules.size(), 1U);
  EXPECT_EQ(second.engine.view().save(kStart + 90'000, target).rules.size(), 0U);
}

}  // namespace
}  // namespace qw::rules
