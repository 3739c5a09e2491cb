#include "daemon/targets/discovery/pod_set.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/targets/discovery/pod_state.hpp"
#include "tests/unit/targets/discovery/pod_json.hpp"

namespace qw::members {
namespace {

using std::chrono::hours;
using std::chrono::seconds;
using test::page_json;
using test::pod_json;
using testing::ElementsAre;
using testing::IsEmpty;

const WallTime kNoon = *parse_timestamp("2026-01-01T12:00:00Z");
constexpr std::string_view kDeleting =
    R"(,"deletionTimestamp":"2026-01-01T12:00:30Z","deletionGracePeriodSeconds":30)";

PodSet set_of(const std::string& pods) {
  PodSet set;
  set.replace(wire::parse_pod_page(page_json(pods), "cluster").value().pods, kNoon);
  return set;
}

std::string unready_since(std::string_view time) {
  return fmt::format(R"(,"conditions":[{{"type":"Ready","status":"False","lastTransitionTime":"{}"}}])",
                     time);
}

TEST(PodSet, APodThatIsNotReadyOrHasNoAddressIsAMember) {
  const auto pods = set_of(pod_json("a-1", "10.0.0.1", "", unready_since("2026-01-01T11:00:00Z")) + "," +
                           pod_json("a-2", ""))
                        .members("a", kNoon);
  ASSERT_EQ(pods.size(), 2U);
  EXPECT_EQ(pods[0].address, "10.0.0.1");
  EXPECT_EQ(pods[0].node, "node-a");
  EXPECT_EQ(pods[1].no_address, "the Pod has no IP address");
}

TEST(PodSet, ADeletedPodHasLeftUntilItsGracePeriodIsOver) {
  const auto set = set_of(pod_json("a-1", "10.0.0.1", kDeleting, unready_since("2026-01-01T12:00:00Z")));
  EXPECT_THAT(set.members("a", kNoon + seconds(40)), IsEmpty());
  EXPECT_THAT(set.members("a", kNoon + seconds(41)), ElementsAre(testing::Field(&Pod::overdue, true)));
}

TEST(PodSet, APodThatIsEvictedFromAFailedNodeNeverLeaves) {
  const auto set = set_of(pod_json("a-1", "10.0.0.1", kDeleting, unready_since("2026-01-01T11:55:00Z")));
  EXPECT_THAT(set.members("a", kNoon + seconds(1)), ElementsAre(testing::Field(&Pod::overdue, false)));
}

TEST(PodSet, AStoppedPodIsNotProbedAndIsNoMemberIfItIsReplaced) {
  constexpr std::string_view kEvicted = R"(,"phase":"Failed","reason":"Evicted")";
  const auto pods =
      set_of(pod_json("a-1", "10.0.0.1", R"(,"ownerReferences":[{"kind":"StatefulSet"}])", kEvicted) + "," +
             pod_json("a-2", "10.0.0.2", R"(,"ownerReferences":[{"kind":"ReplicaSet"}])", kEvicted) + "," +
             pod_json("a-3", "10.0.0.3", "", R"(,"phase":"Succeeded")"))
          .members("a", kNoon);
  ASSERT_EQ(pods.size(), 1U);
  EXPECT_EQ(pods[0].address, "");
  EXPECT_EQ(pods[0].no_address, "the Pod has stopped (Evicted)");
}

TEST(PodSet, AGroupWithoutPodsIsRememberedFromTheTimeItLostThem) {
  auto set = set_of(pod_json("a-1", "10.0.0.1") + "," + pod_json("b-1", "10.0.0.2"));
  set.erase("a-1", kNoon);
  set.replace({}, kNoon + hours(1));
  EXPECT_THAT(set.group_names(kNoon + hours(1), hours(2)), ElementsAre("a", "b"));
  EXPECT_THAT(set.group_names(kNoon + hours(2), hours(2)), ElementsAre("b"));
}

TEST(PodSet, APodWhoseLabelChangesIsInOneGroup) {
  auto set = set_of(pod_json("a-1", "10.0.0.1"));
  auto pod = set.groups().at("a").pods.at("a-1");
  const auto revision = set.revision();
  set.put(pod, kNoon);
  EXPECT_EQ(set.revision(), revision);
  pod.group = "b";
  set.put(pod, kNoon);
  EXPECT_THAT(set.members("a", kNoon), IsEmpty());
  EXPECT_EQ(set.members("b", kNoon).size(), 1U);
}

TEST(PodReplies, OtherJsonIsNoEmptyList) {
  EXPECT_FALSE(wire::parse_pod_page(R"({"metadata":{"resourceVersion":"1"}})", ""));
  EXPECT_FALSE(wire::parse_pod_page(page_json(pod_json("../a", "10.0.0.1")), ""));
  EXPECT_FALSE(wire::parse_pod_page(page_json(pod_json("a-1", "db.example")), ""));
  EXPECT_FALSE(wire::WatchLines().put(std::string(wire::kMaxPodEventBytes + 1, 'x')));
}

TEST(PodState, ReadsVersion1WithRecordsAndFieldsOfLaterReleases) {
  const auto [saved, damage] = parse_pod_state(
      "quorumwatch-pods 1\nquery\t\tshop\tapp=db\tcluster\ngroup\ta\t1970-01-01T00:00:00Z\n"
      "pod\ta-1\t10.0.0.1\tnode-a\t\t2026-01-01T11:00:00Z\t0\t10.9.0.1\tmore\nfuture\tx\ngroup\tb\t2026-01-"
      "01T11:30:"
      "00Z\n");
  ASSERT_TRUE(saved);
  EXPECT_EQ(damage, "");
  config::PodSource source;
  source.namespace_name = "shop";
  source.selector = "app=db";
  source.group_by = "cluster";
  const auto& set = saved->at(query_key(source));
  EXPECT_THAT(set.group_names(kNoon, hours(1)), ElementsAre("a", "b"));
  EXPECT_THAT(set.members("a", kNoon), ElementsAre(Pod{.name = "a-1",
                                                       .address = "10.0.0.1",
                                                       .node = "node-a",
                                                       .no_address = "",
                                                       .overdue = true,
                                                       .node_address = "10.9.0.1"}));
  EXPECT_EQ(parse_pod_state(print_pod_state(*saved)).value.value().at(query_key(source)).groups(),
            set.groups());
  EXPECT_NE(parse_pod_state("quorumwatch-pods 1\npod\ta-1\n").damage, "");
  EXPECT_THAT(set.group_names(kNoon - hours(24 * 365), hours(1)), ElementsAre("a"))
      << "emptied by a clock that was ahead";
}

TEST(PodState, ALostLineMovesNoPodToAnotherCluster) {
  const std::string head =
      "quorumwatch-pods "
      "1\nquery\t\tshop\tapp=db\tcluster\ngroup\ta\t1970-01-01T00:00:00Z\npod\ta-1\t10.0.0.1\tn\t\t\t0\n";
  for (const auto* lost : {"###\n", "group\tb\n", "query\t\n", "\xFF\ngroup\ta\t1970-01-01T00:00:00Z\n"}) {
    const auto saved = parse_pod_state(head + lost + "pod\tb-1\t10.0.0.2\tn\t\t\t0\n").value;
    ASSERT_TRUE(saved);
    EXPECT_EQ(saved->begin()->second.size(), 1U) << lost;
  }
}

TEST(PodSet, APodThatTerminatesForDaysIsProbedAgainAfterMinutes) {
  const auto set =
      set_of(pod_json("a-1", "10.0.0.1",
                      R"(,"deletionTimestamp":"2026-01-08T12:00:00Z","deletionGracePeriodSeconds":604800)"));
  EXPECT_THAT(set.members("a", kNoon + seconds(300)), IsEmpty());
  EXPECT_THAT(set.members("a", kNoon + seconds(311)), ElementsAre(testing::Field(&Pod::overdue, true)));
}

}  // namespace
}  // namespace qw::members
