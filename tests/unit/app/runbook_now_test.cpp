// A runbook page lists the firing alerts, with their targets and the variables for its commands.
#include "daemon/app/runbook_now.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace qw {
namespace {

using testing::HasSubstr;
using testing::Not;

std::vector<config::WrittenTarget> load(const std::string& targets) {
  return config::written_targets("defaults: {interval: 1s}\ntargets:\n" + targets);
}

status::AlertView alert(const std::vector<config::WrittenTarget>& targets, Labels labels) {
  status::AlertView out;
  out.name = "QuorumwatchNoLeader";
  out.firing = true;
  if (!targets.empty()) out.target = {.system = targets[0].system, .name = targets[0].name};
  out.labels = std::move(labels);
  return out;
}

std::string variables(const std::string& page, const std::string& target, Labels labels = {}) {
  const auto targets = load(target);
  return runbook_variables(page, alert(targets, std::move(labels)), targets.data(), "https://mon-1:10979");
}

TEST(RunbookNow, SetsWhatThePageUsesAndNothingElse) {
  const std::string etcd = "  - {system: etcd, name: a, members: ['10.0.0.1', '10.0.0.2:2380'], tls: {}}\n";
  EXPECT_EQ(variables("$TARGET $TARGETS ${ETCDCTL_ENDPOINTS}", etcd),
            "export TARGET='etcd/a'\n"
            "export ETCDCTL_ENDPOINTS='https://10.0.0.1:2379,https://10.0.0.2:2380'\n");
  EXPECT_EQ(variables("$TARGETS ETCDCTL_ENDPOINTS", etcd), "");
  EXPECT_EQ(variables("\"$ETCD_MEMBER\" $QUORUMWATCH_URL/", etcd, Labels{{"member", "10.0.0.1:2379"}}),
            "export QUORUMWATCH_URL='https://mon-1:10979'\nexport ETCD_MEMBER='https://10.0.0.1:2379'\n");
}

TEST(RunbookNow, KnowsTheAddressesOfEachSystem) {
  EXPECT_EQ(
      variables("$REDIS_CLI $REDIS_NODES $REDIS_MEMBER $SENTINELS $SENTINEL_MASTER",
                "  - {system: redis, name: r, members: [a, 'b:1'], sentinels: [s], sentinel_master: m}\n",
                Labels{{"member", "b:1"}}),
      "export REDIS_CLI='redis-cli'\nexport REDIS_NODES='a:6379 b:1'\nexport REDIS_MEMBER='b:1'\n"
      "export SENTINELS='s:26379'\nexport SENTINEL_MASTER='m'\n");
  EXPECT_EQ(variables("psql $PG_NODES $PG_PRIMARY $PG_STANDBY",
                      "  - {system: postgres, name: p, username: u, members: ['a:5433', 'b:5433']}\n",
                      Labels{{"member", "b:5433"}}),
            "export PG_NODES='a b'\nexport PG_PRIMARY='host=a,b target_session_attrs=read-write'\n"
            "export PG_STANDBY='b'\nexport PGPORT='5433'\n");
  EXPECT_EQ(variables("$KAFKA $KAFKA_GROUP $KAFKA_TOPIC",
                      "  - {system: kafka, name: k, bootstrap: [a, b], tls: {}}\n",
                      Labels{{"consumer_group", "g"}, {"topic", "t"}}),
            "export KAFKA='--bootstrap-server a:9092,b:9092 --command-config client.properties'\n"
            "export KAFKA_GROUP='g'\nexport KAFKA_TOPIC='t'\n");
  EXPECT_EQ(variables("$ZOOKEEPER_NODES", "  - {system: zookeeper, name: z, members: [a, 'b:1']}\n"),
            "export ZOOKEEPER_NODES='a:2181 b:1'\n");
  EXPECT_EQ(variables("$CLOCK_HOST $CLOCK_HOSTS",
                      "  - {system: clocks, name: c, members: ['ntp://a', 'chrony://b']}\n",
                      Labels{{"member", "ntp://a"}}),
            "export CLOCK_HOST='a'\nexport CLOCK_HOSTS='a b'\n");
}

TEST(RunbookNow, FindsATargetThatIsConfiguredByAnAlias) {
  const auto targets = load("  - {system: opensearch, name: s, members: ['https://a', 'https://b:1']}\n");
  status::AlertViews alerts;
  alerts.shown.push_back(alert(targets, {}));
  alerts.shown.back().target.system = "elasticsearch";
  EXPECT_THAT(runbook_now("$ES_NODES", alerts, targets, "", {}), HasSubstr("https://a:9200 https://b:1"));
}

TEST(RunbookNow, LeavesOutWhatStandsInNoFile) {
  EXPECT_EQ(variables("$ETCDCTL_ENDPOINTS $TARGET",
                      "  - {system: etcd, name: a, members: {dns: [etcd.example]}}\n"),
            "export TARGET='etcd/a'\n");
  EXPECT_EQ(variables("psql $PG_PRIMARY", "  - {system: postgres, name: a, members: {files: [f]}}\n"), "");
  EXPECT_TRUE(load("  {").empty());
}

TEST(RunbookNow, WhatATargetCallsItsPartsIsTextToAShell) {
  EXPECT_EQ(variables("$KAFKA_GROUP", "  - {system: kafka, name: k, bootstrap: [a]}\n",
                      Labels{{"consumer_group", "'; reboot; '"}}),
            "export KAFKA_GROUP=''\\''; reboot; '\\'''\n");
}

TEST(RunbookNow, NamesEachAlertWithItsTargetAndItsLines) {
  const auto targets = load("  - {system: etcd, name: a, members: [m]}\n");
  status::AlertViews alerts;
  EXPECT_THAT(runbook_now("", alerts, targets, "", {}), HasSubstr("has no rule for this alert"));
  alerts.any_rules = true;
  EXPECT_THAT(runbook_now("", alerts, targets, "", {}),
              HasSubstr("This alert is not firing on this daemon."));
  alerts.shown = std::vector(12, alert(targets, Labels{{"member", "<m>"}}));
  alerts.firing = 12;
  const auto html = runbook_now("$TARGET $QUORUMWATCH_URL", alerts, targets, "http://h:1", {});
  EXPECT_THAT(html, HasSubstr("<a href=\"../target/etcd/a\">etcd <strong>a</strong></a> member &lt;m&gt;, "
                              "firing, active since "));
  EXPECT_THAT(
      html,
      HasSubstr("<pre>export QUORUMWATCH_URL=&#39;http://h:1&#39;\nexport TARGET=&#39;etcd/a&#39;\n</pre>"));
  EXPECT_THAT(html, HasSubstr("And 2 more"));
  EXPECT_THAT(html, Not(HasSubstr("<m>")));
}

}  // namespace
}  // namespace qw
