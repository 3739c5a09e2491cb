#include "daemon/web/metrics/self_metrics.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "daemon/core/files/memory_limit.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/web/metrics/daemon_snapshot.hpp"
#include "daemon/web/metrics/own_samples.hpp"
#include "daemon/web/metrics/page.hpp"
#include "tests/unit/web/metrics/exposition.hpp"

namespace qw::exporting {
namespace {

class SelfMetricsTest : public testing::Test {
 protected:
  Exposition read() {
    self_.set_snapshot(daemon_);
    return read_exposition(write_page({}, OwnSamples().read_for_page(self_.collect()), PageFormat::text),
                           false);
  }
  static bool has(const Exposition& page, const std::string& name) {
    return std::ranges::any_of(page.samples, [&](const auto& sample) { return sample.name == name; });
  }
  static Round failed(ErrorKind kind) {
    Round round = *RoundBuilder("etcd", "a").build();
    round.success = false;
    round.reason = "nobody answered";
    for (const auto* member : {"m1", "m2"}) {
      round.facts->unanswered.push_back({.member = member, .asked = {}, .error = Error(kind, "no")});
    }
    return round;
  }

  DaemonSnapshot daemon_;
  SystemClock clock_;
  SelfMetrics self_{clock_};
};

const std::map<std::string, std::string> kTarget{{"system", "etcd"}, {"target", "a"}};
std::map<std::string, std::string> with_reason(std::string reason) {
  auto labels = kTarget;
  labels["reason"] = std::move(reason);
  return labels;
}

TEST_F(SelfMetricsTest, WhatAScrapeLeftIsTakenOnceAndOnlyIfItIsNewer) {
  const auto at = [](int second) { return SteadyTime(std::chrono::seconds(second)); };
  self_.leave({.at = at(3), .families = {}});
  const auto left = self_.collect_since(at(0), at(5));
  EXPECT_EQ(left.at, at(3));
  EXPECT_TRUE(left.families.empty());
  const auto fresh = self_.collect_since(at(0), at(10));
  EXPECT_EQ(fresh.at, at(10));
  EXPECT_FALSE(fresh.families.empty());
  self_.leave({.at = at(9), .families = {}});
  EXPECT_EQ(self_.collect_since(at(10), at(15)).at, at(15));
}

TEST_F(SelfMetricsTest, CountsRoundsByTargetAndReason) {
  Round good = *RoundBuilder("etcd", "a").build();
  good.at = WallTime(std::chrono::milliseconds(1'700'000'000'500));
  good.finished = good.started + std::chrono::milliseconds(20);
  self_.round_finished(failed(ErrorKind::timeout));
  self_.round_finished(failed(ErrorKind::timeout));
  EXPECT_FALSE(has(read(), "quorumwatch_probe_last_success_timestamp_seconds")) << "there was none";
  self_.round_finished(good);
  self_.rounds_missed({"etcd", "a"}, 3);
  auto page = read();
  EXPECT_EQ(page.value("quorumwatch_probe_rounds_total", kTarget), 3);
  EXPECT_EQ(page.value("quorumwatch_probe_rounds_missed_total", kTarget), 3);
  EXPECT_EQ(page.value("quorumwatch_probe_round_failures_total", with_reason("timeout")), 2);
  EXPECT_EQ(page.value("quorumwatch_probe_members_unanswered_total", with_reason("timeout")), 4);
  EXPECT_EQ(page.value("quorumwatch_probe_duration_seconds", kTarget), 0.02);
  EXPECT_EQ(page.value("quorumwatch_probe_last_success_timestamp_seconds", kTarget), 1'700'000'000.5);
  EXPECT_TRUE(page.problems.empty()) << page.problems.front();
}

TEST_F(SelfMetricsTest, ATargetThatIsRemovedTakesItsSeriesAlong) {
  self_.round_finished(failed(ErrorKind::refused));
  self_.round_finished(*RoundBuilder("etcd", "a").build());
  self_.round_finished(*RoundBuilder("etcd", "b").build());
  self_.target_removed({"etcd", "a"});
  self_.target_removed({"etcd", "never seen"});
  for (const auto& sample : read().samples) {
    const auto target = sample.labels.find("target");
    if (target != sample.labels.end()) {
      EXPECT_EQ(target->second, "b") << sample.name;
    }
  }
  self_.round_finished(*RoundBuilder("etcd", "a").build());
  EXPECT_EQ(read().value("quorumwatch_probe_rounds_total", kTarget), 1) << "it begins again";
}

TEST_F(SelfMetricsTest, TotalsThatOthersCountAreShownAsTheyAre) {
  daemon_.http = {.connections = 4, .evicted = 12, .accept_failures = 20, .timeouts = 31};
  daemon_.series = 100;
  daemon_.series_dropped = 7;
  daemon_.log_dropped = 9;
  daemon_.recording_dropped = 6;
  daemon_.oldest_jobs["disk"] = std::chrono::seconds(40);
  daemon_.dns_in_flight = 2;
  daemon_.dns_cache_age = std::chrono::seconds(30);
  daemon_.live_coroutines = 17;
  daemon_.targets = 11;
  daemon_.rounds_in_flight = 3;
  auto page = read();
  EXPECT_EQ(page.value("quorumwatch_http_connections", {}), 4);
  EXPECT_EQ(page.value("quorumwatch_http_evicted_total", {}), 12);
  EXPECT_EQ(page.value("quorumwatch_http_accept_failures_total", {}), 20);
  EXPECT_EQ(page.value("quorumwatch_http_timeouts_total", {}), 31);
  EXPECT_EQ(page.value("quorumwatch_series", {}), 100);
  EXPECT_EQ(page.value("quorumwatch_series_dropped_total", {}), 7);
  EXPECT_EQ(page.value("quorumwatch_log_dropped_total", {}), 9);
  EXPECT_EQ(page.value("quorumwatch_recording_rounds_dropped_total", {}), 6);
  EXPECT_EQ(page.value("quorumwatch_worker_oldest_job_seconds", {{"kind", "disk"}}), 40);
  EXPECT_EQ(page.value("quorumwatch_dns_in_flight", {}), 2);
  EXPECT_EQ(page.value("quorumwatch_dns_cache_age_seconds", {}), 30);
  EXPECT_EQ(page.value("quorumwatch_live_coroutines", {}), 17);
  EXPECT_EQ(page.value("quorumwatch_targets", {}), 11);
  EXPECT_EQ(page.value("quorumwatch_probes_in_flight", {}), 3);
  EXPECT_TRUE(page.problems.empty()) << page.problems.front();
}

TEST_F(SelfMetricsTest, JournalMetricsExistFromTheStart) {
  const auto value = [this](const std::string& suffix) {
    return read().value("quorumwatch_journal_" + suffix, {});
  };
  EXPECT_TRUE(has(read(), "quorumwatch_journal_events_written_total"));
  EXPECT_EQ(value("events_written_total"), 0);

  daemon_.journal = {.written = 6, .dropped = 1, .skipped = 3, .errors = 2, .bytes = 500, .last_error = ""};
  daemon_.journal_left_out = 4;
  EXPECT_EQ(value("events_written_total"), 6);
  EXPECT_EQ(value("events_dropped_total"), 1);
  EXPECT_EQ(value("write_errors_total"), 2);
  EXPECT_EQ(value("lines_skipped_total"), 3);
  EXPECT_EQ(value("events_left_out_total"), 4);
  EXPECT_EQ(value("bytes"), 500);
}

TEST_F(SelfMetricsTest, NotificationMetricsFollowTheConfiguredAlertmanagers) {
  const std::string prefix = "quorumwatch_notifications_";
  const std::map<std::string, std::string> first{{"alertmanager", "http://a"}};
  daemon_.deliveries.push_back(
      {.alertmanager = "http://a", .sent = 5, .errors = 2, .dropped = 1, .waiting = 3, .last_success = {}});
  daemon_.is_shadowing = true;
  EXPECT_EQ(read().value(prefix + "sent_total", first), 5);
  EXPECT_EQ(read().value(prefix + "queue_length", first), 3);
  EXPECT_EQ(read().value(prefix + "alertmanagers_discovered", {}), 1);
  EXPECT_EQ(read().value(prefix + "silent", {}), 1);
  EXPECT_FALSE(has(read(), prefix + "last_success_timestamp_seconds"));

  daemon_.deliveries[0].sent = 7;
  daemon_.deliveries[0].last_success = WallTime(std::chrono::seconds(100));
  EXPECT_EQ(read().value(prefix + "sent_total", first), 7);
  EXPECT_EQ(read().value(prefix + "last_success_timestamp_seconds", first), 100);

  daemon_.deliveries[0].alertmanager = "http://b";
  auto page = read();
  EXPECT_EQ(std::ranges::count(page.samples, first, &ReadSample::labels), 0);
  EXPECT_EQ(page.value(prefix + "errors_total", {{"alertmanager", "http://b"}}), 2);
}

TEST_F(SelfMetricsTest, ReflectorMetricsExistOnlyWithAReflector) {
  EXPECT_FALSE(has(read(), "quorumwatch_reflector_reflected_total"));

  probes::Reflector::Stats stats{.reflected = 12, .sessions = 4};
  stats.refused.at(static_cast<std::size_t>(probes::Refusal::malformed)) = 2;
  daemon_.reflector = stats;
  auto page = read();
  EXPECT_EQ(page.value("quorumwatch_reflector_reflected_total", {}), 12);
  EXPECT_EQ(page.value("quorumwatch_reflector_refused_total", {{"reason", "malformed"}}), 2);
  EXPECT_EQ(page.value("quorumwatch_reflector_sessions", {}), 4);
}

TEST_F(SelfMetricsTest, SnapshotSeriesAreUniqueAndHaveTheLabelsOfTheirTarget) {
  daemon_.discovery.assign(2, {.id = {"etcd", "a"}, .found = 3});
  daemon_.deliveries.assign(2, {.alertmanager = "http://a", .last_success = {}});
  self_.set_target_labels({{TargetId{"etcd", "a"}, Labels{{"team", "db"}}}});

  auto page = read();
  EXPECT_EQ(page.value("quorumwatch_members_found", {{"system", "etcd"}, {"target", "a"}, {"team", "db"}}),
            3);
  EXPECT_TRUE(page.problems.empty()) << page.problems.front();
}

TEST_F(SelfMetricsTest, TheAgeOfNoNameIsAbsent) {
  daemon_.dns_cache_age = std::chrono::seconds(30);
  EXPECT_TRUE(has(read(), "quorumwatch_dns_cache_age_seconds"));
  daemon_.dns_cache_age.reset();
  EXPECT_FALSE(has(read(), "quorumwatch_dns_cache_age_seconds"));
}

TEST_F(SelfMetricsTest, AFailedReloadKeepsTheTimeOfTheLastGoodOne) {
  EXPECT_FALSE(has(read(), "quorumwatch_config_last_reload_successful"));
  self_.config_reloaded(true, WallTime(std::chrono::seconds(100)));
  self_.config_reloaded(false, WallTime(std::chrono::seconds(200)));
  auto page = read();
  EXPECT_EQ(page.value("quorumwatch_config_last_reload_successful", {}), 0);
  EXPECT_EQ(page.value("quorumwatch_config_last_reload_success_timestamp_seconds", {}), 100);
}

TEST_F(SelfMetricsTest, HistogramsAndEventsCount) {
  self_.probe_started(std::chrono::microseconds(150));
  self_.probe_started(std::chrono::seconds(60));
  self_.loop_lag(std::chrono::milliseconds(2));
  self_.wall_clock_jumped(std::chrono::seconds(-3600));
  self_.task_failed("probe etcd a");
  auto page = read();
  EXPECT_EQ(page.value("quorumwatch_probe_start_lateness_seconds_bucket", {{"le", "0.0001"}}), 0);
  EXPECT_EQ(page.value("quorumwatch_probe_start_lateness_seconds_bucket", {{"le", "0.00025"}}), 1);
  EXPECT_EQ(page.value("quorumwatch_probe_start_lateness_seconds_bucket", {{"le", "10"}}), 1);
  EXPECT_EQ(page.value("quorumwatch_probe_start_lateness_seconds_count", {}), 2);
  EXPECT_EQ(page.value("quorumwatch_event_loop_lag_seconds_count", {}), 1);
  EXPECT_EQ(page.value("quorumwatch_wall_clock_jumps_total", {}), 1);
  EXPECT_EQ(page.value("quorumwatch_wall_clock_last_jump_seconds", {}), -3600);
  EXPECT_EQ(page.value("quorumwatch_coroutine_failures_total", {}), 1);
  EXPECT_TRUE(page.problems.empty()) << page.problems.front();
}

TEST_F(SelfMetricsTest, DescribesItsProcess) {
  auto page = read();
  EXPECT_GT(page.value("process_resident_memory_bytes", {}), 1 << 20);
  EXPECT_GT(page.value("process_virtual_memory_bytes", {}), page.value("process_resident_memory_bytes", {}));
  EXPECT_GT(page.value("process_cpu_seconds_total", {}), 0);
  EXPECT_GE(page.value("process_max_fds", {}), page.value("process_open_fds", {}));
  const double age = seconds(clock_.wall()) - page.value("process_start_time_seconds", {});
  EXPECT_GE(age, -1);
  EXPECT_LT(age, 3600);
  const int extra = ::dup(0);
  EXPECT_EQ(read().value("process_open_fds", {}), page.value("process_open_fds", {}) + 1);
  ::close(extra);
  EXPECT_TRUE(page.problems.empty()) << page.problems.front();
}

TEST_F(SelfMetricsTest, EveryFamilyIsDescribedOnceAndAsItIsExported) {
  self_.round_finished(failed(ErrorKind::timeout));
  self_.round_finished(*RoundBuilder("etcd", "a").build());
  self_.config_reloaded(true, clock_.wall());
  self_.config_reloaded(false, clock_.wall(), "q.yml:3:5: unknown key");
  self_.wall_clock_jumped(std::chrono::seconds(1));
  daemon_.dns_cache_age = daemon_.recording_period = std::chrono::seconds(1);
  daemon_.oldest_jobs["disk"] = {};
  daemon_.started_after_failure = false;
  daemon_.reflector = probes::Reflector::Stats();
  daemon_.discovery.push_back({.id = {"etcd", "a"}, .failed = true, .reasons = {"dns"}});
  daemon_.placement[{"etcd", "a"}].decided = true;
  daemon_.rules.groups["file;group"].rules = 1;
  daemon_.deliveries.push_back({.alertmanager = "http://a", .last_success = clock_.wall()});
  const auto page = read();
  std::set<std::string> described;
  for (const auto& family : SelfMetrics::families()) {
    EXPECT_TRUE(described.emplace(family.name).second) << family.name;
    const auto found = page.families.find(std::string(family.name));
    if (family.name.starts_with("quorumwatch_memory_") && !storage::read_memory_limit()) {
      EXPECT_TRUE(found == page.families.end()) << "without a limit, " << family.name << " is absent";
      continue;
    }
    if (found == page.families.end()) {
      ADD_FAILURE() << family.name << " is described but not exported";
      continue;
    }
    EXPECT_EQ(found->second.type, name(family.type)) << family.name;
    EXPECT_EQ(found->second.help, family.help);
  }
  for (const auto& [name, family] : page.families) EXPECT_TRUE(described.contains(name)) << name;
}

}  // namespace
}  // namespace qw::exporting
