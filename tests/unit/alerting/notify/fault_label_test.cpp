#include "daemon/core/model/fault_label.hpp"

#include <gtest/gtest.h>

#include "daemon/alerting/notify/notifier.hpp"

namespace qw::notify {
namespace {

using faults::fault_of;

Labels labels_of_page(const std::string& name, const Labels& more = {}) {
  Labels out{{"alertname", "Quorumwatch" + name},
             {"severity", "critical"},
             {"system", "postgres"},
             {"target", "orders"}};
  for (const auto& [label, value] : more) out.set(label, value);
  return out;
}

std::string fault_name(const std::string& name, const Labels& more = {}) {
  return fault_of(labels_of_page(name, more)).name();
}

std::string fault_name_of_cause(const std::string& name, Labels labels) {
  labels.set("alertname", "Quorumwatch" + name);
  return fault_of(labels).name();
}

TEST(FaultLabel, NamesTheTargetAndTheKindOfHarm) {
  EXPECT_EQ(fault_name("NoLeader", {{"instance", "a"}}), "postgres orders: outage");
  EXPECT_EQ(fault_name("CommitsHang", {{"host", "db-1"}, {"daemon", "b"}}), "postgres orders: outage");
  EXPECT_EQ(fault_name("NoLeader", {{"scope", "shard-1"}}), "postgres orders: partial outage");
  EXPECT_EQ(fault_name("DivergedWrites"), "postgres orders: split brain");
  EXPECT_EQ(fault_name("IsolatedLeader"), "postgres orders: outage");
  EXPECT_EQ(fault_name("IsolatedLeader", {{"system", "redis"}}), "redis orders: split brain");
  EXPECT_EQ(fault_name("QuorumLost", {{"system", "redis"}}), "redis orders: no failover");
  EXPECT_EQ(fault_name("ReplicationLagLong", {{"host", "db-2"}}), "postgres orders: replication lag");
  EXPECT_EQ(fault_name("SlotLost", {{"host", "db-1"}}), "postgres orders: slot lost on db-1");
  EXPECT_EQ(fault_name("ConsumerStopped", {{"topic", "a"}, {"worsened", "4"}}),
            "postgres orders: consumer stopped (worsened: 4)");
}

TEST(FaultLabel, NamesTheHostOfACause) {
  EXPECT_EQ(fault_name_of_cause("HostUnreachable", {{"severity", "warning"}, {"host", "db-1"}}),
            "host db-1: unreachable");
  EXPECT_EQ(fault_name_of_cause("HostUnreachable",
                                {{"severity", "warning"}, {"host", "db-1"}, {"kind", "lost_together"}}),
            "several hosts: unreachable");
  EXPECT_EQ(fault_name_of_cause("LinkFault", {{"severity", "critical"}, {"host", "a"}, {"peer", "b"}}),
            "host a: network fault");
  EXPECT_EQ(fault_name_of_cause("ConfigNotLoaded", {{"severity", "warning"}}),
            "quorumwatch: config not loaded (warning)");
}

TEST(FaultLabel, IsTheSameForAllClocksOfASite) {
  EXPECT_EQ(fault_name("ClocksApart"), "clock fault");
  EXPECT_EQ(fault_name("ClockSkewed", {{"target", "mesh"}, {"host", "db-1"}}), "clock fault");
  EXPECT_EQ(fault_name_of_cause("HostClockSkewed", {{"severity", "critical"}, {"host", "a"}}), "clock fault");
  EXPECT_EQ(fault_name("ClockOutlier", {{"severity", "warning"}}), "clock fault (warning)");
}

TEST(FaultLabel, JoinsOnlyTheBuiltInWarningsOfATarget) {
  EXPECT_EQ(fault_name("NoLeader", {{"severity", "warning"}}), "postgres orders: warnings");
  EXPECT_EQ(fault_name("MethodDegraded", {{"severity", "info"}}), "postgres orders: warnings");
  EXPECT_EQ(fault_name("NoLeader", {{"severity", "P1"}}), "postgres orders: outage (P1)");
  EXPECT_EQ(fault_name("TestAlert", {{"severity", "warning"}}), "postgres orders: test alert (warning)");
  EXPECT_EQ(fault_name("", {{"alertname", "NoLeader"}, {"severity", "warning"}}),
            "postgres orders: NoLeader (warning)");
  EXPECT_EQ(fault_of({{"alertname", "BackupMissing"}}).name(), "BackupMissing");
}

class GroupLabel : public testing::Test {
 protected:
  AlertPtr sent(const std::string& name) const {
    Alert alert;
    alert.labels = labels_of_page(name);
    alert.annotations.set("summary", "Summary of " + name);
    return options.as_sent(std::make_shared<const Alert>(std::move(alert)));
  }
  void replace(const std::string& label, const std::string& value) {
    options.relabel.push_back({.source_labels = {},
                               .regex = Pattern::compile(".*").value(),
                               .target_label = label,
                               .replacement = value});
  }

  Options options;
};

TEST_F(GroupLabel, GivesThePagesOfAFaultOneSummary) {
  const auto split = sent("SplitBrain");
  const auto diverged = sent("DivergedWrites");
  EXPECT_EQ(split->labels.get("fault"), "postgres orders: split brain");
  EXPECT_EQ(split->annotations.get("summary"), diverged->annotations.get("summary"));
  EXPECT_EQ(diverged->annotations.get("symptom"), "Summary of DivergedWrites");
  EXPECT_EQ(sent("SlotLost")->annotations, (Labels{{"summary", "Summary of SlotLost"}}));
}

TEST_F(GroupLabel, CanHaveAnotherName) {
  options.group_label = "harm";
  EXPECT_EQ(sent("SplitBrain")->labels,
            labels_of_page("SplitBrain", {{"harm", "postgres orders: split brain"}}));
}

TEST_F(GroupLabel, ChangesNothingIfItsNameIsEmpty) {
  options.group_label.clear();
  EXPECT_EQ(sent("SplitBrain")->labels, labels_of_page("SplitBrain"));
  EXPECT_EQ(sent("SplitBrain")->annotations, (Labels{{"summary", "Summary of SplitBrain"}}));
}

TEST_F(GroupLabel, KeepsADroppedTargetAndFollowsARelabelledSeverity) {
  replace("target", "");
  EXPECT_EQ(sent("NoLeader")->labels.get("fault"), "postgres orders: outage");
  replace("severity", "warning");
  EXPECT_EQ(sent("NoLeader")->labels.get("fault"), "postgres orders: warnings");
  replace("fault", "mine");
  EXPECT_EQ(sent("NoLeader")->labels.get("fault"), "mine");
}

}  // namespace
}  // namespace qw::notify
