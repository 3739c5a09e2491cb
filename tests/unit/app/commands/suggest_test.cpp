// `replay --suggest`, from a recording through the real signals and the shipped rules.
#include "daemon/app/commands/suggest.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/targets/target_plan.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw {
namespace {

using testing::HasSubstr;
using testing::Not;

/// The lag in seconds at a minute of the recording.
using LagAt = std::function<std::int64_t(int)>;

/// One round per minute, with a replica and a consumer that have the given lags.
std::string record_lags(int minutes, const LagAt& replica, const LagAt& consumer) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  std::string text = "quorumwatch-recording 1\nrun began=1797870600000000000 line=1797870600000000000\n";
  for (int minute = 1; minute <= minutes; ++minute) {
    const auto started = kSecond * 60 * minute;
    text +=
        fmt::format("round system=redis target=jobs number={} started={} at={} took=1000\nlook ended=1000\n",
                    minute, started, 1'797'870'600 * kSecond + started);
    text += "claim member=a:6379 claim=leader\n";
    text += fmt::format("position member=b:6379 reported_by=b:6379 role=replica link=up told_lag={}\n",
                        replica(minute) * kSecond);
    text += fmt::format(
        "backlog topic=mail.out group=send asked=0+1000 waiting=1 consumers=1 oldest={} done={}\n",
        consumer(minute) * kSecond, minute);
  }
  return text + "end\n";
}

std::string suggestions_for(const std::string& recording, const std::string& keys = "") {
  std::vector<rules::RuleGroup> groups;
  for (const std::string file : {"consumers", "replication"}) {
    std::string text;
    EXPECT_TRUE(storage::read_file(test::source_dir() + "/dashboards/alerts/" + file + ".rules.yml",
                                   [&text](std::string_view block) { text += block; }));
    groups.push_back(rules::read_rule_file(text, file).groups.at(0));
  }
  rules::GroupSettings settings;
  settings.interval = 30'000;
  settings.external_labels = std::make_shared<const Labels>();
  const auto loaded = config::load_text(
      "targets:\n  - system: redis\n    name: jobs\n    members: [a]\n" + keys, "qw.yml", config_kinds());
  for (const auto& problem : loaded.problems) ADD_FAILURE() << problem.print();
  const auto read = [&](recording::Reader& into) {
    into.add(recording);
    into.end();
    return Result<void>();
  };
  const auto replayer = [&](const replay::Tunings& tunings, const replay::OnRound& on_round) {
    return replay::play(read, WallTime(), {groups}, settings, {}, tunings, on_round);
  };
  return suggest_thresholds(replayer, replay::tunings_of(loaded.config)).value_or("failed");
}

std::int64_t no_lag(int /*minute*/) {
  return 0;
}

TEST(Suggest, SilencesRecurringLagAndKeepsTheIncident) {
  const auto replica = [](int minute) {
    return minute >= 120 && minute < 160 ? 500 : minute % 20 >= 16 && minute < 100 ? 80 : 0;
  };
  const auto consumer = [](int minute) { return minute % 40 >= 30 && minute < 160 ? 900 : 0; };
  const auto recording = record_lags(170, replica, consumer);
  const auto text = suggestions_for(recording, "    consumers: [{match: 's.*', labels: {team: mail}}]\n");
  EXPECT_THAT(text, HasSubstr("too short to judge"));
  EXPECT_THAT(text, HasSubstr("    # Replicas: 6 lag alerts before, 1 after.\n    #   still alerts: "));
  EXPECT_THAT(text,
              HasSubstr("for 40m, with a lag of up to 8m 20s\n    thresholds: {replication_lag: 2m}\n"));
  EXPECT_THAT(text, HasSubstr("# send on mail.out: 4 lag alerts before, 0 after.\n"));
  EXPECT_THAT(text, HasSubstr(R"(- {match: "send", topic: "mail\\.out", thresholds: {consumer_lag: 20m}, )"
                              R"(labels: {team: "mail"}})"));

  const auto pasted = text.substr(text.find("    # Replicas"));
  EXPECT_THAT(suggestions_for(recording, pasted), HasSubstr("No suggestions"));
}

TEST(Suggest, ANewEntryKeepsTheSettingsOfTheEntryThatItShadows) {
  const auto recording =
      record_lags(170, no_lag, [](int minute) { return minute % 40 >= 30 && minute < 160 ? 900 : 0; });
  const auto text = suggestions_for(recording,
                                    "    consumers: [{match: send, purpose: work, thresholds: "
                                    "{consumer_lag_critical: never, rebalances: 5}}]\n");
  EXPECT_THAT(text,
              HasSubstr("thresholds: {consumer_lag: 20m, consumer_lag_critical: never}, purpose: work}"));
}

TEST(Suggest, KeepsACriticalThresholdAboveTheWarning) {
  const auto text =
      suggestions_for(record_lags(65, [](int minute) { return minute % 20 >= 16 ? 550 : 0; }, no_lag));
  EXPECT_THAT(text, HasSubstr("thresholds: {replication_lag: 15m, replication_lag_critical: 30m}"));
}

TEST(Suggest, TwoEpisodesInADayAreNotNoise) {
  const auto text =
      suggestions_for(record_lags(1450, [](int minute) { return minute % 600 >= 590 ? 80 : 0; }, no_lag));
  EXPECT_THAT(text, HasSubstr("No suggestions"));
  EXPECT_THAT(text, Not(HasSubstr("too short")));
}

}  // namespace
}  // namespace qw
