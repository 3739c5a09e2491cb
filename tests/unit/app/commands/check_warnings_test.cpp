#include "daemon/app/commands/check_warnings.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemon/core/model/effective_thresholds.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class CheckWarnings : public testing::Test {
 protected:
  /// "LINE: TEXT" for each warning.
  std::vector<std::string> warnings_of(const std::string& text) const {
    const auto inputs = read_inputs(folder.write("q.yml", text), "");
    EXPECT_THAT(inputs.problems, IsEmpty()) << inputs.problems.front().print();
    std::vector<std::string> out;
    for (const auto& warning : lost_alert_warnings(inputs))
      out.push_back(fmt::format("{}: {}", warning.line, warning.text));
    return out;
  }

  test::TempFolder folder;
  std::string local = "alertmanagers: [{url: 'http://localhost:9093'}]\n";
};

TEST_F(CheckWarnings, OwnRuleFilesRaiseNoWarning) {
  folder.write("own.yml", "groups: [{name: own, rules: [{alert: Own, expr: up == 0}]}]");
  const auto with_rules = [this](const std::string& rules) {
    return warnings_of(local + "targets: []\nrules: " + rules);
  };
  EXPECT_THAT(with_rules("{files: [own.yml]}"), IsEmpty());
  EXPECT_THAT(with_rules("{files: [own.yml], builtin: true}"), IsEmpty());
  EXPECT_THAT(with_rules("{files: [own.yml], builtin: false}"), IsEmpty());
  EXPECT_THAT(with_rules("{files: ['" + test::source_dir() + "/dashboards/alerts/*.rules.yml']}"), IsEmpty());
}

TEST_F(CheckWarnings, AlertsNeedAnAlertmanagerAndLinksThatOpen) {
  const std::string remote = "targets: []\nalertmanagers: [{url: 'http://am.example:9093'}]\n";
  EXPECT_THAT(warnings_of("targets: []"), ElementsAre(HasSubstr("no Alertmanager is configured")));
  EXPECT_THAT(warnings_of("targets: []\nrules: {builtin: false}"), IsEmpty());
  EXPECT_THAT(warnings_of(remote), ElementsAre(HasSubstr("2: alerts leave this machine")));
  EXPECT_THAT(warnings_of(remote + "rules: {external_url: 'http://watch.example'}"), IsEmpty());
}

TEST_F(CheckWarnings, OnlyATargetsOwnThresholdsMustApply) {
  EXPECT_THAT(
      warnings_of(local + "defaults: {thresholds: {consumer_lag: 1m}}\ntargets:\n"
                          "- {system: etcd, name: a, members: [a], thresholds: {replication_lag: 1m}}\n"
                          "- {system: Valkey, name: b, members: [a], thresholds: {consumer_lag: 1m}}\n"
                          "- {system: etcd, name: c, members: [c], thresholds: {stale_reads: 1m}}\n"),
      ElementsAre(HasSubstr("6: the threshold stale_reads has no effect")));
}

TEST_F(CheckWarnings, AMemberBelongsToOneTargetOfItsSystem) {
  folder.write("team.yml", "targets:\n- {system: valkey, name: b, members: ['db-2:6379', 'DB-1:6379']}\n");
  EXPECT_THAT(warnings_of(local + "target_files: [team.yml]\ntargets:\n"
                                  "- {system: redis, name: a, members: ['db-1:6379']}\n"
                                  "- {system: certificates, name: c, members: ['db-1:6379']}\n"),
              ElementsAre(HasSubstr("2: 'DB-1:6379' is also a member of the target 'a'")));
}

TEST(ThresholdsOfSystems, MatchTheirSignals) {
  for (const auto& directory : std::filesystem::directory_iterator(test::source_dir() + "/probes/systems")) {
    if (!directory.is_directory()) continue;
    std::stringstream text;
    text << std::ifstream(directory.path() / "system.toml").rdbuf();
    const auto system = directory.path().filename().string();
    for (const auto& [signal, threshold] :
         {std::pair("leader", Threshold::no_leader), std::pair("replication_lag", Threshold::replication_lag),
          std::pair("consumer_lag", Threshold::consumer_lag)}) {
      EXPECT_EQ(threshold_applies(threshold, system), text.str().contains(fmt::format("\n{} = ", signal)))
          << system << ": " << signal
          << " in system.toml differs from daemon/core/model/effective_thresholds.cpp";
    }
  }
}

}  // namespace
}  // namespace qw
