// Which alerts past rounds would have raised, and since when.
#include "daemon/history/replay/rule_player.hpp"
#include "daemon/core/model/facts.hpp"

#include <gtest/gtest.h>

#include "daemon/history/replay/fired.hpp"
#include "daemon/history/replay/unrecorded.hpp"

namespace qw::replay {
namespace {

using namespace std::chrono_literals;

constexpr MetricFamily kAbsent{"quorumwatch_leader_absent_seconds", MetricType::gauge, "x", ""};
constexpr std::string_view kRules = R"(groups:
- name: g
  rules:
  - {alert: Absent, expr: quorumwatch_leader_absent_seconds > 0, for: 20s}
  - {alert: AtOnce, expr: quorumwatch_leader_absent_seconds > 1000}
  - {alert: Failing, expr: 'increase(quorumwatch_probe_members_unanswered_total{reason="timeout"}[1m]) > 2'}
  - {record: seen, expr: count(quorumwatch_leader_absent_seconds)}
  - {alert: Seen, expr: seen > 0, for: 1h}
)";

class Played {
 public:
  Played() : player_(rules::read_rule_file(kRules, "r.yml").groups, settings()) {}

  /// Rounds every 5 s, in which the leader has been missing for the given time.
  void rounds(int count, double absent, Nanoseconds interval = 5s, bool member_fails = false) {
    for (int i = 0; i < count; ++i) {
      now_ += interval;
      samples_.add(kAbsent, absent > 0 ? absent + i * 5 : 0);
      auto round = std::make_shared<Round>();
      round->target = {.system = "etcd", .name = "a"};
      round->number = ++number_;
      round->started = round->finished = now_;
      round->success = true;
      round->samples = samples_.take();
      if (member_fails) {
        round->facts->unanswered.push_back(
            {.member = "m", .asked = {}, .error = Error(ErrorKind::timeout, "timed out")});
      }
      player_.observe(round);
    }
    for (const auto& event : player_.take_events()) book_.observe(event);
  }
  void rest(Nanoseconds time) { now_ += time; }
  const std::vector<Fired>& fired() const { return book_.all(); }
  WallTime now() const { return WallTime(now_.time_since_epoch()); }

 private:
  static rules::GroupSettings settings() {
    rules::GroupSettings out;
    out.interval = 5000;
    out.external_labels = std::make_shared<const Labels>();
    return out;
  }
  RulePlayer player_;
  FiredBook book_;
  Samples samples_{"etcd", "a"};
  SteadyTime now_{1'795'000'000s};
  std::uint64_t number_ = 0;
};

TEST(RulePlayer, AnAlertFiresFromWhenItsConditionHasHeldForLongEnough) {
  Played played;
  played.rounds(24, 0);
  const auto began = played.now();
  played.rounds(12, 5);
  ASSERT_EQ(played.fired().size(), 1U);
  const auto& fired = played.fired()[0];
  EXPECT_EQ(fired.alert, "Absent");
  EXPECT_EQ(fired.target, (TargetId{.system = "etcd", .name = "a"}));
  EXPECT_GE(fired.from - began, 20s);
  EXPECT_LE(fired.from - began, 35s);
  EXPECT_FALSE(fired.to);
  played.rounds(12, 0);
  ASSERT_EQ(played.fired().size(), 1U);
  ASSERT_TRUE(played.fired()[0].to);
  EXPECT_NEAR(seconds(played.fired()[0].lasted(played.now())), 40, 10);
}

TEST(RulePlayer, AnAlertFiresWhenItsForEndsNotAtTheNextInterval) {
  Played played;
  played.rounds(22, 0, 1s);
  played.rounds(1, 5, 1s, true);
  const auto began = played.now();
  played.rounds(30, 5, 1s);
  ASSERT_EQ(played.fired().size(), 1U);
  EXPECT_EQ(played.fired()[0].from - began, 20s);
}

TEST(RulePlayer, AFaultBetweenTwoIntervalsIsRaisedEachTime) {
  Played played;
  for (int i = 0; i < 4; ++i) {
    played.rounds(28, 0, 1s);
    played.rounds(2, 2000, 1s, true);
  }
  EXPECT_EQ(std::ranges::count(played.fired(), "AtOnce", &Fired::alert), 4);
}

TEST(RulePlayer, RebuildsTheProbeCounters) {
  Played played;
  played.rounds(12, 0);
  EXPECT_TRUE(played.fired().empty());
  played.rounds(6, 0, 5s, true);
  EXPECT_EQ(std::ranges::count(played.fired(), "Failing", &Fired::alert), 1);
}

TEST(Unrecorded, NamesTheAlertsThatReadOtherMetricsThanThoseOfTargets) {
  const auto groups = rules::read_rule_file(R"(groups:
- name: g
  rules:
  - {alert: Target, expr: leaders > 1 or quorumwatch_probe_rounds_total > 0}
  - {alert: Daemon, expr: quorumwatch_leaders > 1 or process_open_fds > 1}
  - {alert: Indirect, expr: files > 1}
  - {record: leaders, expr: sum(quorumwatch_leaders)}
  - {record: files, expr: sum(process_open_fds)}
)",
                                            "r.yml")
                          .groups;
  EXPECT_EQ(find_unrecorded(groups), (Unrecorded{{"Daemon", "process_open_fds"}, {"Indirect", "files"}}));
}

// The daemon was down: it evaluated nothing in that time, and knows again what it sees then.
TEST(RulePlayer, AGapIsNoTimeInWhichAConditionHeld) {
  Played played;
  played.rounds(12, 0);
  played.rounds(2, 5);
  played.rest(3h);
  played.rounds(1, 0);
  played.rounds(12, 0);
  EXPECT_TRUE(played.fired().empty());
}

TEST(FiredBook, FindsTheSameAlertInAnother) {
  Fired episode{.alert = "A",
                .target = {"etcd", "a"},
                .subject = "A member=x",
                .from = WallTime(100s),
                .to = WallTime(130s)};
  auto other = episode;
  other.from = WallTime(150s);
  other.to.reset();
  EXPECT_EQ(find_same(episode, {other}, 10s), nullptr);
  EXPECT_NE(find_same(episode, {other}, 20s), nullptr);
  EXPECT_NE(find_same(other, {episode}, 20s), nullptr);
  EXPECT_EQ(find_same(other, {episode, other}, 1h)->from, other.from) << "the nearest, not the first";
  other.subject = "A member=y";
  EXPECT_EQ(find_same(episode, {other}, 1h), nullptr);
  // The labels of the scrape were set since.
  other.subject = "A job=j member=x";
  EXPECT_NE(find_same(episode, {other}, 1h), nullptr);
  other.alert = "B";
  EXPECT_EQ(find_same(episode, {other}, 1h), nullptr);
}

}  // namespace
}  // namespace qw::replay
