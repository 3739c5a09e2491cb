// A whole recording through signals and several sets of rules at once.
#include "daemon/history/replay/replay.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/journal_files.hpp"
#include "daemon/history/recording/files.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/history/journal/scratch.hpp"

namespace qw::replay {
namespace {

constexpr std::string_view kRules = R"(groups:
- name: g
  rules:
  - {alert: Led, expr: quorumwatch_leaders > 0}
)";

std::vector<rules::RuleGroup> read_rules(std::string_view text) {
  return rules::read_rule_file(text, "r.yml").groups;
}
std::string shipped_daemon_rules() {
  std::string text;
  EXPECT_TRUE(storage::read_file(qw::test::source_dir() + "/dashboards/alerts/daemon.rules.yml",
                                 [&text](std::string_view block) { text += block; }));
  return text;
}
rules::GroupSettings every_second() {
  rules::GroupSettings out;
  out.interval = 1000;
  out.external_labels = std::make_shared<const Labels>();
  return out;
}
Result<Outcome> play_trace(const std::string& name, WallTime since, const std::stop_token& stop = {}) {
  const auto path = qw::test::source_dir() + "/tests/replay/traces/" + name;
  const auto read = [&path](recording::Reader& into) { return recording::read_file(path, into); };
  return play(read, since, {read_rules(kRules), read_rules("groups: []")}, every_second(), stop);
}
Result<Outcome> play_text(const std::string& text, std::string_view rule_file) {
  const auto read = [&text](recording::Reader& into) {
    into.add(text);
    into.end();
    return Result<void>();
  };
  return play(read, WallTime(), {read_rules(rule_file)}, every_second(), {});
}

TEST(Replay, TheOriginalAlertsIncludeThoseWithoutATarget) {
  const journal::Scratch scratch;
  const WallTime at(std::chrono::hours(500'000));
  const TargetId recorded{.system = "etcd", .name = "recorded"};
  journal::JournalFiles files(scratch.path("journal"));
  for (const auto& target : {TargetId(), recorded, TargetId{.system = "etcd", .name = "other"}}) {
    journal::Event event;
    event.at = at;
    event.kind = journal::Kind::alert;
    event.change = journal::Change::began;
    event.target = target;
    event.subject = "Down";
    event.what = "firing";
    ASSERT_TRUE(files.append(journal::encode_event(event) + "\n", {}));
  }
  const auto then = raised_then(scratch.path("journal"), {.from = at, .to = at, .targets = {recorded}});
  ASSERT_TRUE(then);
  ASSERT_EQ(then->size(), 2U);
  EXPECT_EQ(then->front().target, TargetId());
  EXPECT_EQ(then->back().target, recorded);
}

TEST(Replay, EachSetOfRulesReportsItsOwnAlerts) {
  const auto played = play_trace("etcd_learner.rec.gz", WallTime());
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_GE(played->span.rounds, 10U);
  EXPECT_EQ(played->span.rounds, played->read.rounds);
  EXPECT_EQ(played->span.targets.size(), 1U);
  ASSERT_EQ(played->fired.size(), 2U);
  ASSERT_GE(played->fired[0].size(), 1U);
  EXPECT_EQ(played->fired[0][0].alert, "Led");
  EXPECT_GE(played->fired[0][0].from, *played->span.from);
  EXPECT_LE(played->fired[0][0].from, played->span.to);
  EXPECT_TRUE(played->fired[1].empty());

  const auto middle = *played->span.from + (played->span.to - *played->span.from) / 2;
  const auto half = play_trace("etcd_learner.rec.gz", middle);
  ASSERT_TRUE(half);
  EXPECT_GE(*half->span.from, middle);
  EXPECT_LT(half->span.rounds, played->span.rounds);
}

/// 20 minutes in which one member fails every second probe, and the locks cannot be read.
std::string record_flaky_member() {
  std::string text = "quorumwatch-recording 1\nrun began=1797870653000000000 line=1797870653000000000\n";
  for (std::int64_t i = 1; i <= 240; ++i) {
    text += fmt::format("round system=etcd target=t number={} started={} took=1000\nlook ended=1000\n", i,
                        i * 5'000'000'000);
    text += "claim member=a:2379 claim=leader\n";
    text +=
        i % 2 == 0 ? "claim member=b:2379 claim=not_leader\n" : "unanswered member=b:2379 error=refused\n";
    text += "warning text=from-an-older-version\nwarning text=denied part=locks reason=permission\n";
  }
  return text + "end\n";
}

TEST(Replay, RaisesOneSteadyAlertForAFlakyMemberAndOneForAGap) {
  const auto played = play_text(record_flaky_member(), shipped_daemon_rules());
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_EQ(played->read.problem, "");
  const auto& fired = played->fired.at(0);
  ASSERT_EQ(fired.size(), 2U);
  EXPECT_EQ(fired[0].alert, "QuorumwatchMemberUnanswered");
  EXPECT_EQ(fired[1].alert, "QuorumwatchMonitoringIncomplete");
  EXPECT_TRUE(fired[0].subject.contains("b:2379")) << fired[0].subject;
  EXPECT_FALSE(fired[0].to);
  EXPECT_FALSE(fired[1].to);
}

TEST(Replay, RulesWithTheProbeIntervalSeeEveryRound) {
  constexpr std::string_view kTimed = R"(groups:
- name: g
  interval: 5s
  rules:
  - {alert: AlwaysQuick, expr: quorumwatch_listing_duration_seconds < 10, for: 1m}
  - {alert: Probed, expr: quorumwatch_listing_duration_seconds < 100, for: 1m}
)";
  std::string text = "quorumwatch-recording 1\nrun began=1797870652000000000 line=1797870652000000000\n";
  for (std::int64_t i = 1; i <= 40; ++i) {
    text += fmt::format(
        "round system=etcd target=t number={0} started={1}000000000 took={2}000000\n"
        "look ended={2}000000\nclaim member=a:2379 claim=leader\n"
        "reading family=quorumwatch_listing_duration_seconds value={2}\n",
        i, 5 * i, i % 5 == 0 ? 20 : 1);
  }
  const auto played = play_text(text + "end\n", kTimed);
  ASSERT_TRUE(played) << played.error().message();
  ASSERT_EQ(played->fired.at(0).size(), 1U);
  EXPECT_EQ(played->fired[0][0].alert, "Probed");
}

TEST(Replay, TheLastRoundBeforeARestartIsEvaluated) {
  constexpr std::string_view kTimed = R"(groups:
- name: g
  interval: 5s
  rules:
  - {alert: DownThroughout, expr: quorumwatch_member_up == 0, for: 30s}
  - {alert: Down, expr: quorumwatch_member_up == 0, for: 10s}
)";
  // Each round ends 100 ms after an evaluation. The member answers only in the last round of each process.
  std::string text = "quorumwatch-recording 1\n";
  for (const std::int64_t began : {1'797'870'000, 1'797'870'025}) {
    text += fmt::format("run began={}000000000 line=0\n", began);
    for (std::int64_t i = 0; i < 5; ++i) {
      text += fmt::format(
          "round system=etcd target=t number={0} started={1}100000000 at={1}100000000 took=1000\n"
          "look ended=1000\nclaim member=a:2379 claim=leader\n{2}\n",
          i + 1, began + (5 * i),
          i == 4 ? "claim member=b:2379 claim=not_leader" : "unanswered member=b:2379 error=refused");
    }
  }
  const auto played = play_text(text + "end\n", kTimed);
  ASSERT_TRUE(played) << played.error().message();
  ASSERT_EQ(played->fired.at(0).size(), 2U);
  for (const auto& fired : played->fired[0]) EXPECT_EQ(fired.alert, "Down");
}

TEST(Replay, ARestartKeepsNoHistoryAndItsDowntimeDoesNotCount) {
  constexpr std::string_view kTimed = R"(groups:
- name: g
  rules:
  - {alert: Held, expr: quorumwatch_leaders > 0, for: 60s}
  - {alert: Remembered, expr: 'count_over_time(quorumwatch_leaders[10m]) > 6'}
  - {alert: Led, expr: quorumwatch_leaders > 0, for: 30s}
)";
  // Two processes of five rounds each. They watch for 40 s in all, and are 45 s apart.
  std::string text = "quorumwatch-recording 1\n";
  for (const std::int64_t began : {1'797'870'000, 1'797'870'065}) {
    text += fmt::format("run began={0}000000000 line={0}000000000\n", began);
    for (std::int64_t i = 0; i < 5; ++i) {
      text += fmt::format(
          "round system=etcd target=t number={0} started={1}000000000 at={1}000000000 took=1000\n"
          "look ended=1000\nclaim member=a:2379 claim=leader\n",
          i + 1, began + (5 * i));
    }
  }
  const auto played = play_text(text + "end\n", kTimed);
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_EQ(played->read.problem, "");
  ASSERT_EQ(played->fired.at(0).size(), 1U);
  EXPECT_EQ(played->fired[0][0].alert, "Led");
}

TEST(Replay, StopsOnRequest) {
  std::stop_source stop;
  stop.request_stop();
  const auto played = play_trace("etcd_learner.rec.gz", WallTime(), stop.get_token());
  ASSERT_FALSE(played);
  EXPECT_EQ(played.error().kind(), ErrorKind::canceled);
}

/// Five minutes of a cluster without a leader, whose queues all have a backlog and no consumer.
std::string record_queues(int queues) {
  std::string facts =
      "look ended=1000\nclaim member=a:1 claim=not_leader\nclaim member=b:1 claim=not_leader\n";
  for (int i = 0; i < queues; ++i)
    facts += fmt::format(
        "backlog topic=orders-{} member=a:1 asked=0+1000 waiting=50 unacknowledged=0 consumers=0\n", i);
  std::string text = "quorumwatch-recording 1\nrun began=1797870653000000000 line=1797870653000000000\n";
  for (std::int64_t i = 1; i <= 20; ++i)
    text += fmt::format("round system=rabbitmq target=t number={} started={} took=1000\n{}", i,
                        i * 15'000'000'000, facts);
  return text + "end\n";
}

Read from_text(const std::string& text) {
  return [&text](recording::Reader& into) {
    into.add(text);
    into.end();
    return Result<void>();
  };
}

constexpr std::string_view kDependentRules = R"(groups:
- name: first
  rules:
  - {alert: Second, expr: 'count(ALERTS{alertname=~"Stop.*", alertstate="firing"}) > 2', for: 10s}
  - {alert: Leaderless, expr: quorumwatch_leader_absent_seconds > 30}
- name: second
  rules:
  - {alert: Stopped, expr: queue:waiting > 0, for: 20s}
  - {record: queue:waiting, expr: quorumwatch_consumer_lag_messages and on (topic) quorumwatch_consumer_members == 0}
  - {alert: Unrecorded, expr: process_open_fds > 1}
)";

TEST(Replay, OneAlertFiresAsItDoesAmongAllRules) {
  const auto text = record_queues(3);
  const auto groups = read_rules(kDependentRules);
  const auto all = play(from_text(text), WallTime(), {groups}, every_second());
  ASSERT_TRUE(all);
  const auto starts = [](const std::vector<Fired>& fired, std::string_view alert) {
    std::vector<std::pair<std::string, WallTime>> out;
    for (const auto& episode : fired) {
      if (episode.alert == alert) out.emplace_back(episode.subject, episode.from);
    }
    return out;
  };
  for (const auto* alert : {"Second", "Leaderless", "Stopped"}) {
    const auto alone = play_alert(from_text(text), WallTime(), alert, groups, every_second(), {}, 1U << 20U);
    ASSERT_TRUE(alone) << alert;
    EXPECT_FALSE(alone->fired[0].empty()) << alert;
    EXPECT_EQ(alone->fired[0].size(), starts(all->fired[0], alert).size()) << alert;
    EXPECT_EQ(starts(alone->fired[0], alert), starts(all->fired[0], alert)) << alert;
  }
  const auto none = play_alert(from_text(text), WallTime(), "Unrecorded", groups, every_second(), {}, 0);
  ASSERT_TRUE(none);
  EXPECT_EQ(none->unrecorded.at("Unrecorded"), "process_open_fds");
}

TEST(Replay, TooManyQueuesRefuseOnlyTheAlertsThatReadThem) {
  const auto text = record_queues(1000);
  const auto groups = read_rules(kDependentRules);
  const auto replay = [&](std::string_view alert) {
    return play_alert(from_text(text), WallTime(), alert, groups, every_second(), {}, 1U << 20U);
  };
  const auto refused = replay("Second");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().kind(), ErrorKind::too_large);
  const auto played = replay("Leaderless");
  ASSERT_TRUE(played);
  EXPECT_EQ(played->fired[0].size(), 1U);
}

/// Replays one of these alerts beside the shipped folding rules.
Result<Outcome> play_with_folding(const std::string& text, std::string_view alert) {
  auto groups = read_rules(R"(groups:
- name: g
  rules:
  - {alert: Backlog, expr: quorumwatch_consumer_lag_messages > 0}
  - {alert: Leaderless, expr: 'quorumwatch_leader_absent_seconds > 30 unless on (target) quorumwatch:folded:warning'}
  - {alert: Down, expr: 'quorumwatch_member_up == 0 unless on (target) quorumwatch:folded:warning', for: 1m}
)");
  for (auto& group : read_rules(shipped_daemon_rules())) groups.push_back(std::move(group));
  return play_alert(from_text(text), WallTime(), alert, groups, every_second(), Tunings(), 1U << 20U);
}

TEST(Replay, FoldingNeedsNoQueuesWhileThereIsNoCause) {
  const auto played = play_with_folding(record_queues(1000), "Leaderless");
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_EQ(played->fired[0].size(), 1U);
  EXPECT_TRUE(played->unrecorded.empty());
}

TEST(Replay, OneAlertIsStillFoldedUnderItsCause) {
  // The host 10.0.0.3 fails in two clusters after 30 s.
  std::string text = "quorumwatch-recording 1\nrun began=1797870653000000000 line=1797870653000000000\n";
  for (std::int64_t i = 1; i <= 36; ++i) {
    for (const int port : {2379, 2479}) {
      text += fmt::format(
          "round system=etcd target=t{0} number={1} started={2} took=1000\nlook ended=1000\n"
          "claim member=10.0.0.1:{0} claim=leader\nclaim member=10.0.0.2:{0} claim=not_leader\n",
          port, i, i * 5'000'000'000);
      text += i <= 6 ? fmt::format("claim member=10.0.0.3:{} claim=not_leader\n", port)
                     : fmt::format("unanswered member=10.0.0.3:{} error=timeout\n", port);
    }
  }
  const auto played = play_with_folding(text + "end\n", "Down");
  ASSERT_TRUE(played) << played.error().message();
  EXPECT_EQ(played->fired[0].size(), 0U);
}

}  // namespace
}  // namespace qw::replay
