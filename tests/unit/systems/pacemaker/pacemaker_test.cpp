#include <fmt/format.h>
#include <gmock/gmock.h>
#include "probes/systems/pacemaker/pacemaker_cluster.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

using ::testing::HasSubstr;

std::string vip_on(const std::string& node, const std::string& more = R"(role="Started")") {
  return fmt::format(R"(<resource id="vip" managed="true" {}>{}</resource>)", more,
                     node.empty() ? "" : R"(<node name=")" + node + R"("/>)");
}

class PacemakerNodes : public ::testing::Test {
 protected:
  void reports(const std::string& self, const std::string& resources,
               std::string_view other = R"(online="true")", bool quorate = true) {
    const auto text = fmt::format(R"({0}
<pacemaker-result><summary><current_dc with_quorum="{4}"/><cluster_options fencing-enabled="{5}"/></summary>
<nodes><node name="{0}" online="true"/><node name="{1}" {2}/></nodes><resources>{3}</resources>
<failures><failure op_key="vip_monitor_0" node="a"/></failures></pacemaker-result>)",
                                  self, self == "a" ? "b" : "a", other, resources, quorate, fencing_);
    answers_.push_back({self, {}, wire::parse_pacemaker_status(text).value()});
  }
  void probe_twice() {
    for (int i = 0; i < 2; ++i) {
      for (auto& answer : answers_) answer.times = seen_.asked();
      seen_.round(pacemaker_facts(answers_));
    }
    answers_.clear();
  }

  std::vector<Answer<wire::PacemakerStatus>> answers_;
  bool fencing_ = true;
  SignalRounds seen_;
};

TEST_F(PacemakerNodes, TwoQuorateSidesThatWaitForFencingAreNoSplit) {
  for (const auto* self : {"a", "b"}) reports(self, vip_on("a"), R"(unclean="true")");
  probe_twice();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("pacemaker_unclean_nodes"), 2);
  EXPECT_EQ(seen_("split_brain"), 0);
  EXPECT_FALSE(seen_("quorum_failures_tolerated"));
}

TEST_F(PacemakerNodes, ATakeoverIsReportedOnlyWithoutFencing) {
  for (const bool fencing : {true, false}) {
    fencing_ = fencing;
    reports("a", vip_on("b"));
    probe_twice();
    reports("a", vip_on("a"), R"(online="false" expected_up="true")");
    probe_twice();
    EXPECT_EQ(seen_("pacemaker_unfenced_takeover", "scope", "vip"),
              fencing ? std::nullopt : std::optional(1.0));
  }
}

TEST_F(PacemakerNodes, ANodeWithoutQuorumKnowsNothingOfTheOthers) {
  reports("a", vip_on(""), "", false);
  probe_twice();
  EXPECT_FALSE(seen_("leader_absent_seconds"));
}

TEST_F(PacemakerNodes, AResourceOfAnUnprobedNodeIsAbsentOnceItStops) {
  reports("a", vip_on("b"));
  probe_twice();
  EXPECT_EQ(seen_("leader_absent_seconds"), 0);
  reports("a", vip_on(""));
  probe_twice();
  EXPECT_GT(seen_("leader_absent_seconds"), 0);
  reports("a", vip_on("", R"(target_role="Stopped")"), R"(online="true" standby="true")");
  probe_twice();
  EXPECT_FALSE(seen_("leader_absent_seconds"));
  EXPECT_EQ(seen_("pacemaker_standby_nodes"), 1);
}

TEST_F(PacemakerNodes, OfAClonesInstancesOnlyThePromotedOneLeads) {
  for (const auto* self : {"a", "b"}) reports(self, "<clone>" + vip_on("a") + vip_on("b") + "</clone>");
  probe_twice();
  EXPECT_FALSE(seen_("leaders"));
  reports("a", R"(<clone multi_state="true">)" + vip_on("a", R"(role="Master")") +
                   vip_on("b", R"(role="Slave")") + "</clone>");
  reports("b", R"(<clone multi_state="true">)" + vip_on("b", R"(role="Promoted")") + "</clone>");
  probe_twice();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(PacemakerNodes, AFailedResourceDoesNotLeadButStillCountsInASplitBrain) {
  const std::string blocked =
      R"(<resource id="vip" role="Started" active="true" blocked="true" managed="false" failed="true"><node name="a"/></resource>)";
  for (const auto* self : {"a", "b"}) reports(self, vip_on("a", R"(failed="true" failure_ignored="true")"));
  probe_twice();
  EXPECT_EQ(seen_("leaders"), 1);
  for (const auto* self : {"a", "b"}) reports(self, blocked);
  probe_twice();
  EXPECT_EQ(seen_("leaders"), 0);
  EXPECT_GT(seen_("leader_absent_seconds"), 0);
  reports("a", blocked);
  reports("b", vip_on("b"));
  probe_twice();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(PacemakerNodes, ADeviceThatIsStoppedCannotFence) {
  reports("a", R"(<resource id="ipmi" resource_agent="stonith:fence_ipmilan" active="false"/>)");
  probe_twice();
  EXPECT_EQ(seen_("pacemaker_fencing_ready"), 0);
}

TEST_F(PacemakerNodes, ACloneCountsItsWorkingInstancesWhileTheNodeHasQuorum) {
  const auto failed = vip_on("a", R"(active="true" failed="true")");
  reports("a", "<clone>" + failed + vip_on("b", R"(active="true")") + "</clone>");
  probe_twice();
  EXPECT_EQ(seen_("pacemaker_clone_instances", "scope", "vip"), 1);
  reports("a", "<clone>" + failed + vip_on("") + "</clone>");
  probe_twice();
  EXPECT_EQ(seen_("pacemaker_clone_instances", "scope", "vip"), 0);
  reports("a", "<clone>" + vip_on("") + "</clone>", "", false);
  probe_twice();
  EXPECT_FALSE(seen_("pacemaker_clone_instances"));
}

TEST(PacemakerStatus, AReplicaOfABundleWorksOnlyIfAllItsResourcesDo) {
  const auto replica = [](std::string_view inner) {
    return fmt::format(
        R"(<replica><resource id="db" managed="true" {}/><resource id="b-podman-0" managed="true" active="true"/></replica>)",
        inner);
  };
  const auto text = fmt::format(R"(a
<pacemaker-result><nodes><node name="a"/></nodes><resources><bundle id="b">{}{}{}</bundle></resources></pacemaker-result>)",
                                replica(R"(active="false")"), replica(R"(active="true")"),
                                replica(R"(active="true" failed="true")"));
  const auto status = wire::parse_pacemaker_status(text).value();
  EXPECT_TRUE(status.clones.at("b").should_run);
  EXPECT_EQ(status.clones.at("b").instances, 1U);
}

TEST(PacemakerStatus, PeersGetNoWordsOfAgents) {
  EXPECT_EQ(
      wire::without_exit_reasons(
          R"(<failure exitreason="psql &quot;secret&quot;" task="start"/><fence_event exit-reason="-p secret"/>)"),
      R"(<failure task="start"/><fence_event/>)");
}

/// The stopped resources that should run, if `off` is disabled.
std::string missed_resources(std::string_view constraints, std::string_view tickets = "") {
  const auto stopped = [](std::string_view id) {
    return fmt::format(R"(<resource id="{}" managed="true" target_role="{}"/>)", id,
                       id == "off" ? "Stopped" : "");
  };
  const auto status = wire::parse_pacemaker_status(
                          fmt::format(R"(a
<xpath-query><constraints>{}</constraints><tickets>{}</tickets></xpath-query>
<pacemaker-result><nodes><node name="a"/></nodes><resources><group id="g">{}{}{}</group><group id="h">{}{}</group>
<clone id="c">{}</clone></resources></pacemaker-result>)",
                                      constraints, tickets, stopped("before"), stopped("off"),
                                      stopped("after"), stopped("h1"), stopped("h2"), stopped("cloned")))
                          .value();
  std::string out;
  for (const auto& [name, resource] : status.resources) out += resource.should_run ? name + " " : "";
  return out + (status.clones.at("cloned").should_run ? "cloned" : "");
}

TEST(PacemakerStatus, WhatNeedsADisabledResourceIsStoppedOnPurpose) {
  const auto sets = [](std::string_view first, std::string_view second) {
    return fmt::format(
        R"(<resource_set><resource_ref id="{}"/></resource_set><resource_set><resource_ref id="{}"/></resource_set>)",
        first, second);
  };
  const std::string all = "before h1 h2 cloned";
  const std::pair<std::string, std::string> cases[] = {
      {"", all},
      {R"(<rsc_order first="g" then="h"/>)", "before cloned"},
      {R"(<rsc_order first="after" then="h2"/><rsc_colocation rsc="c" with-rsc="h2" score="INFINITY"/>)",
       "before h1 "},
      {R"(<rsc_order first="h" then="off"/>)", all},
      {R"(<rsc_order first="off" then="h" kind="Optional"/>)", all},
      {R"(<rsc_order first="off" first-action="stop" then="h"/>)", all},
      {R"(<rsc_colocation rsc="h" with-rsc="off" score="-INFINITY"/>)", all},
      {"<rsc_order>" + sets("off", "c") + "</rsc_order>", "before h1 h2 "},
      {R"(<rsc_colocation score="INFINITY">)" + sets("off", "c") + "</rsc_colocation>", all},
      {R"(<rsc_colocation score="INFINITY">)" + sets("c", "off") + "</rsc_colocation>", "before h1 h2 "},
  };
  for (const auto& [constraints, missed] : cases)
    EXPECT_EQ(missed_resources(constraints), missed) << constraints;
}

TEST(PacemakerStatus, WhatNeedsTheTicketOfAnotherSiteIsStoppedOnPurpose) {
  const std::string_view constraints = R"(<rsc_ticket ticket="t" rsc="h"/>
<rsc_ticket ticket="u"><resource_set><resource_ref id="c"/></resource_set></rsc_ticket>)";
  const std::string all = "before h1 h2 cloned";
  const std::pair<std::string, std::string> cases[] = {
      {R"(<ticket_state id="t" granted="false" owner="-99"/>)", "before cloned"},
      {R"(<ticket_state id="u" granted="true" standby="true"/>)", "before h1 h2 "},
      {R"(<ticket_state id="t" granted="true" owner="99"/>)", all},
      {R"(<ticket_state id="t" granted="false" owner="-1"/>)", all},
      {R"(<ticket_state id="t" granted="false"/>)", all},
  };
  for (const auto& [tickets, missed] : cases)
    EXPECT_EQ(missed_resources(constraints, tickets), missed) << tickets;
}

TEST(PacemakerQuorum, FollowsWhatTheClusterReports) {
  const auto tolerated = [](std::string_view dc, bool second_online, std::string_view policy = "stop") {
    const auto text = fmt::format(R"(a
<pacemaker-result><summary><current_dc {}/><cluster_options no-quorum-policy="{}"/></summary>
<nodes><node name="a" online="true"/><node name="b" online="{}"/><node name="c"/>
<node name="r" online="true" type="remote"/></nodes></pacemaker-result>)",
                                  dc, policy, second_online);
    const std::vector<Answer<wire::PacemakerStatus>> answers{
        {"a", {}, wire::parse_pacemaker_status(text).value()}};
    SignalRounds seen;
    seen.round(pacemaker_facts(answers));
    return seen("quorum_failures_tolerated");
  };
  EXPECT_EQ(tolerated(R"(present="true" with_quorum="true")", true), 0);
  EXPECT_EQ(tolerated(R"(present="true" with_quorum="false")", false), -1);
  EXPECT_EQ(tolerated(R"(present="true" with_quorum="false")", false, "ignore"), std::nullopt);
  EXPECT_EQ(tolerated(R"(present="false")", false), std::nullopt);
}

TEST(PacemakerStatus, WithoutAStateItNamesTheRights) {
  for (const auto* text :
       {"a\ncrm_mon: Permission denied", "a\n<pacemaker-result><crm-mon-disconnected/></pacemaker-result>"})
    EXPECT_THAT(wire::parse_pacemaker_status(text).error().message(), HasSubstr("haclient"));
}

}  // namespace
}  // namespace qw::probes
