#include "daemon/core/model/blind_spots.hpp"

#include <gmock/gmock.h>

#include "daemon/core/model/facts.hpp"

namespace qw {
namespace {

Round responding_round(const std::string& system, std::vector<Responded> members) {
  Round round;
  round.target = {.system = system, .name = "t"};
  round.success = true;
  round.facts->responded = std::move(members);
  return round;
}

void add_replica(Round& round, const std::string& member, const std::string& reported_by) {
  auto& position = round.facts->positions.emplace_back();
  position.member = member;
  position.reported_by = reported_by;
  position.role = Role::replica;
}

TEST(BlindSpots, NameAReplicaThatOnlyItsLeaderReports) {
  auto round = responding_round("redis", {{.member = "a:1"}});
  add_replica(round, "b:1", "a:1");
  const auto spots = blind_spots(round);
  ASSERT_EQ(spots.size(), 1U);
  EXPECT_EQ(spots[0].id(), "unlisted_replicas");
  EXPECT_THAT(spots[0].advice, testing::HasSubstr("b:1"));
  round.facts->responded.push_back({.member = "b:1"});
  EXPECT_TRUE(blind_spots(round).empty());
}

TEST(BlindSpots, AListedReplicaMayHaveAnotherNameAtItsLeader) {
  auto round = responding_round("postgres", {{.member = "a:1"}, {.member = "b:1"}});
  add_replica(round, "b:1", "b:1");
  add_replica(round, "walreceiver", "a:1");
  EXPECT_TRUE(blind_spots(round).empty());
}

TEST(BlindSpots, IncludeAnElectionTimeoutThatTheUserCanSupply) {
  auto round = responding_round("etcd", {{.member = "a:1"}, {.member = "b:1"}});
  ASSERT_EQ(blind_spots(round).size(), 1U);
  EXPECT_THAT(blind_spots(round)[0].advice, testing::HasSubstr("`election_timeout`"));
  round.facts->traits.election_timeout = std::chrono::seconds(1);
  EXPECT_TRUE(blind_spots(round).empty());
}

}  // namespace
}  // namespace qw
