#include "probes/signals/round_trip/safety_margin.hpp"

#include <gtest/gtest.h>

#include "story.hpp"

namespace qw::signals {
namespace {

using std::chrono::milliseconds;

Traits raft(std::optional<Nanoseconds> election, std::optional<Nanoseconds> heartbeat = {}) {
  auto traits = etcd();
  traits.election_timeout = election;
  traits.heartbeat_interval = heartbeat;
  return traits;
}

/// a and b are 5 ms apart, and c is 200 ms from both. Only one end of each pair measures.
Look with_one_distant_member(std::string_view leader) {
  auto look = led_by(0, leader);
  look.facts().member_round_trips = {{"a", "b", "mesh", milliseconds(5)},
                                     {"a", "c", "mesh", milliseconds(200)},
                                     {"b", "c", "mesh", milliseconds(200)}};
  return look;
}

double election_margin(const Story& story, const std::string& member) {
  return story.value("election_timeout_margin_ratio{member=" + member + ",method=mesh}").value_or(-1);
}

TEST(SafetyMargin, IsLowOnlyForTheDistantMember) {
  Story story(raft(milliseconds(1000), milliseconds(100)));
  story.round({with_one_distant_member("a")});
  EXPECT_EQ(story.value("election_timeout_seconds"), 1);
  EXPECT_EQ(story.value("heartbeat_interval_seconds"), 0.1);
  EXPECT_DOUBLE_EQ(election_margin(story, "a"), 20);
  EXPECT_DOUBLE_EQ(election_margin(story, "b"), 20);
  EXPECT_DOUBLE_EQ(election_margin(story, "c"), 0.5);
  EXPECT_EQ(story.value("heartbeat_margin_ratio{member=c,method=mesh}"), 0.5);
}

TEST(SafetyMargin, OnlyAMeasurementReplacesTheMesh) {
  Story story(raft(milliseconds(1000)));
  auto look = with_one_distant_member("a");
  look.facts().member_round_trips.push_back({"b", "a", "coordinates", milliseconds(400)});
  look.facts().member_round_trips.push_back({"a", "c", "peer_probe", milliseconds(50)});
  look.facts().member_round_trips.push_back({"b", "c", "peer_probe", milliseconds(50)});
  story.round({look});
  EXPECT_DOUBLE_EQ(election_margin(story, "b"), 20);
  EXPECT_EQ(story.value("election_timeout_margin_ratio{member=b,method=coordinates}"), 0.25);
  EXPECT_EQ(story.value("election_timeout_margin_ratio{member=c,method=peer_probe}"), 2);
  EXPECT_EQ(election_margin(story, "c"), -1);
}

TEST(SafetyMargin, IsLowForAllFollowersOfADistantLeader) {
  Story story(raft(milliseconds(1000)));
  story.round({with_one_distant_member("c")});
  for (const auto* member : {"a", "b", "c"}) EXPECT_DOUBLE_EQ(election_margin(story, member), 0.5) << member;
  EXPECT_EQ(story.value("heartbeat_margin_ratio{member=c,method=mesh}"), std::nullopt);
}

TEST(SafetyMargin, IgnoresAMemberThatDoesNotVote) {
  Story story(raft(milliseconds(1000)));
  auto look = with_one_distant_member("a");
  story.round({look.without_vote()});
  EXPECT_DOUBLE_EQ(election_margin(story, "a"), 20);
  EXPECT_EQ(election_margin(story, "c"), -1);
}

TEST(SafetyMargin, IsAbsentWithoutATimeout) {
  Story story(raft({}));
  story.round({with_one_distant_member("a")});
  EXPECT_EQ(story.value("election_timeout_seconds"), std::nullopt);
  EXPECT_EQ(election_margin(story, "c"), -1);
}

RoundTrip response(std::string member, std::string method, int start, int millis) {
  return {.member = std::move(member),
          .method = std::move(method),
          .asked = asked(start, start + 1),
          .value = milliseconds(millis),
          .error = {}};
}

TEST(SafetyMargin, IgnoresTheResponseTimeOfTheDaemonsProbes) {
  Story story(raft(milliseconds(1000), milliseconds(100)));
  for (int start = 0; start < 20'000; start += 1000) {
    auto look = led_by(start);
    look.facts().member_round_trips = {{"a", "b", "mesh", milliseconds(5)}};
    look.facts().round_trips = {response("a", "http", start, 200)};
    story.round({look});
  }
  EXPECT_DOUBLE_EQ(election_margin(story, "a"), 20);
  EXPECT_EQ(story.value("election_timeout_margin_ratio{member=a,method=http}"), std::nullopt);
  EXPECT_EQ(story.value("heartbeat_margin_ratio{member=a,method=http}"), std::nullopt);
}

}  // namespace
}  // namespace qw::signals
