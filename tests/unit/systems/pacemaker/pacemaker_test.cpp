#include <fmt/format.h>
#include <gmock/gmock.h>
#include "probes/systems/pacemaker/pacemaker_cluster.hpp"
#include "tests/judged.hpp"

namespace qw::probes {
namespace {

using ::testing::HasSubstr;

std::string vip_on(const std::string& node, const std::string& more = R"(role="Started")") {
  return fmt::format(R"(<resource id="vip" managed="true" {}>{}</resource>)", more,
                     node.empty() ? "" : R"(<node name=")" + node + R"("/>)");
}

class PacemakerNodes : public ::testing::Test {
 protected:
  void says(const std::string& self, const std::string& resources,
            std::string_view other = R"(online="true")", bool quorate = true) {
    const auto text = fmt::format(R"({0}
<pacemaker-result><summary><current_dc with_quorum="{4}"/><cluster_options fencing-enabled="true"/></summary>
<nodes><node name="{0}" online="true"/><node name="{1}" {2}/></nodes><resources>{3}</resources>
<failures><failure op_key="vip_monitor_0" node="a"/></failures></pacemaker-result>)",
                                  self, self == "a" ? "b" : "a", other, resources, quorate);
    answers_.push_back({self, {}, wire::parse_pacemaker_status(text).value()});
  }
  void look() {
    for (int i = 0; i < 2; ++i) {
      for (auto& answer : answers_) answer.asked = seen_.asked();
      seen_.round(cluster_.read(answers_));
    }
    answers_.clear();
  }

  std::vector<Answer<wire::PacemakerStatus>> answers_;
  PacemakerCluster cluster_;
  Judged seen_;
};

TEST_F(PacemakerNodes, TwoQuorateSidesThatWaitForFencingAreNoSplit) {
  for (const auto* self : {"a", "b"}) says(self, vip_on("a"), R"(unclean="true")");
  look();
  EXPECT_EQ(seen_("leaders"), 1);
  EXPECT_EQ(seen_("pacemaker_unclean_nodes"), 2);
  EXPECT_EQ(seen_("split_brain"), 0);
  EXPECT_FALSE(seen_("quorum_failures_tolerated"));
}

TEST_F(PacemakerNodes, ANodeWithoutQuorumKnowsNothingOfTheOthers) {
  says("a", vip_on(""), "", false);
  look();
  EXPECT_FALSE(seen_("leader_absent_seconds"));
}

TEST_F(PacemakerNodes, AResourceOfANodeThatIsNotAskedIsMissedOnceItStops) {
  says("a", vip_on("b"));
  look();
  EXPECT_EQ(seen_("leader_absent_seconds"), 0);
  says("a", vip_on(""));
  look();
  EXPECT_GT(seen_("leader_absent_seconds"), 0);
  says("a", vip_on("", R"(target_role="Stopped")"), R"(online="true" standby="true")");
  look();
  EXPECT_FALSE(seen_("leader_absent_seconds"));
  EXPECT_EQ(seen_("pacemaker_standby_nodes"), 1);
}

TEST_F(PacemakerNodes, OfAClonesInstancesOnlyThePromotedOneLeads) {
  for (const auto* self : {"a", "b"}) says(self, "<clone>" + vip_on("a") + vip_on("b") + "</clone>");
  look();
  EXPECT_FALSE(seen_("leaders"));
  says("a", R"(<clone multi_state="true">)" + vip_on("a", R"(role="Master")") +
                vip_on("b", R"(role="Slave")") + "</clone>");
  says("b", R"(<clone multi_state="true">)" + vip_on("b", R"(role="Promoted")") + "</clone>");
  look();
  EXPECT_EQ(seen_("split_brain", "kind", "unfenced"), 1);
}

TEST_F(PacemakerNodes, ADeviceThatIsStoppedCannotFence) {
  says("a", R"(<resource id="ipmi" resource_agent="stonith:fence_ipmilan" active="false"/>)");
  look();
  EXPECT_EQ(seen_("pacemaker_fencing_ready"), 0);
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
    Judged seen;
    seen.round(PacemakerCluster().read(answers));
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
