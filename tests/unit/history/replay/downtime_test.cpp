// What the pipeline sends after the daemon was stopped or suspended.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "daemon/core/model/facts.hpp"
#include "daemon/history/replay/rule_player.hpp"

namespace qw::replay {
namespace {

using namespace std::chrono_literals;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

constexpr MetricFamily kProbeWorks{"quorumwatch_probe_success", MetricType::gauge, "x", ""};
constexpr MetricFamily kBacklogSize{"backlog", MetricType::gauge, "x", ""};
constexpr MetricFamily kLostCount{"lost_total", MetricType::counter, "x", ""};
constexpr std::string_view kDowntimeRules = R"(groups:
- name: g
  rules:
  - alert: QuorumwatchTargetDown
    expr: max without (code, instance, node, pod) (quorumwatch_problem{code=~"target_down|target_unobserved"}) == 2
    labels: {severity: critical}
  - {alert: Backlog, expr: backlog > 0, for: 1m}
  - {alert: QuorumwatchMessagesLost, expr: 'increase(lost_total[15m]) > 0'}
)";

enum class Away : std::uint8_t { stopped, suspended };

class Downtime : public testing::TestWithParam<Away> {
 protected:
  Downtime() { start(); }

  /// Probes `cache` and `queue` every 5 s. Returns the alerts that were handed over as firing meanwhile.
  std::set<std::string> run(Nanoseconds length) {
    sent_.clear();
    for (const auto end = now_ + length; now_ < end;) {
      now_ += 5s;
      ++number_;
      cache_.add(kProbeWorks, is_down ? 0 : 1);
      play(cache_, !is_down);
      queue_.add(kProbeWorks, 1);
      queue_.add(kBacklogSize, backlog);
      queue_.add(kLostCount, lost);
      play(queue_, true);
    }
    return sent_;
  }

  void leave_for(Nanoseconds time) {
    now_ += time;
    if (GetParam() == Away::stopped) return start();
    player_.pause_until(now_);
  }

  bool is_down = false;
  double backlog = 0, lost = 0;

 private:
  static rules::GroupSettings settings() {
    rules::GroupSettings out;
    out.interval = 5000;
    out.external_labels = std::make_shared<const Labels>();
    return out;
  }

  void start() {
    player_.restart(now_, {{"redis", "cache"}, {"redis", "queue"}});
    number_ = 0;
  }

  void play(Samples& samples, bool responds) {
    auto round = std::make_shared<Round>();
    round->target = {.system = "redis", .name = std::string(samples.target())};
    round->number = number_;
    round->started = round->finished = now_;
    round->at = WallTime(now_.time_since_epoch());
    round->success = responds;
    round->samples = samples.take();
    if (!responds) {
      round->facts->unanswered.push_back(
          {.member = "10.0.0.1:6379", .asked = {}, .error = Error(ErrorKind::refused, "connection refused")});
    }
    player_.play(round);
  }

  void note_sent(const std::vector<AlertPtr>& alerts) {
    for (const auto& alert : alerts) {
      if (!alert->ends_at) sent_.emplace(alert->labels.get("alertname"));
    }
  }

  std::set<std::string> sent_;
  RulePlayer player_{rules::read_rule_file(kDowntimeRules, "r.yml").groups, settings(), nullptr,
                     [this](const auto& alerts, WallTime, const Pipeline*) { note_sent(alerts); }};
  Samples cache_{"redis", "cache"}, queue_{"redis", "queue"};
  SteadyTime now_{1'795'000'000s};
  std::uint64_t number_ = 0;
};
INSTANTIATE_TEST_SUITE_P(Daemon, Downtime, testing::Values(Away::stopped, Away::suspended));

class DowntimeDuringFaults : public Downtime {
 protected:
  void SetUp() override {
    run(30s);
    is_down = true;
    backlog = 1;
    ASSERT_THAT(run(2min), UnorderedElementsAre("QuorumwatchTargetDown", "Backlog"));
  }
};
INSTANTIATE_TEST_SUITE_P(Daemon, DowntimeDuringFaults, testing::Values(Away::stopped, Away::suspended));

TEST_P(DowntimeDuringFaults, RepairedFaultsAreNotSentAgain) {
  leave_for(10min);
  is_down = false;
  backlog = 0;
  EXPECT_THAT(run(5min), IsEmpty());
}

TEST_P(DowntimeDuringFaults, OneFailedProbeAtTheStartConfirmsNothing) {
  leave_for(24h);
  backlog = 0;
  EXPECT_THAT(run(5s), IsEmpty());
  is_down = false;
  EXPECT_THAT(run(5min), IsEmpty());
}

TEST_P(DowntimeDuringFaults, LastingFaultsAreSentWithoutTheirWholeWait) {
  leave_for(24h);
  EXPECT_THAT(run(20s), UnorderedElementsAre("QuorumwatchTargetDown", "Backlog"));
}

TEST_P(DowntimeDuringFaults, AlertsThatAlertmanagerStillHasAreKeptUpAtOnce) {
  leave_for(8min);
  EXPECT_THAT(run(5s), UnorderedElementsAre("QuorumwatchTargetDown", "Backlog"));
}

TEST_P(Downtime, AReportOfLostDataNeedsNoConfirmation) {
  run(30s);
  lost = 3;
  ASSERT_THAT(run(30s), UnorderedElementsAre("QuorumwatchMessagesLost"));
  leave_for(10min);
  EXPECT_THAT(run(10s), UnorderedElementsAre("QuorumwatchMessagesLost"));
}

TEST_P(Downtime, TimeAwayIsNotOutageTime) {
  run(30s);
  is_down = true;
  run(5s);
  leave_for(90s);
  is_down = false;
  run(10s);
  is_down = true;
  EXPECT_THAT(run(5s), IsEmpty());
  is_down = false;
  EXPECT_THAT(run(1min), IsEmpty());
}

}  // namespace
}  // namespace qw::replay
