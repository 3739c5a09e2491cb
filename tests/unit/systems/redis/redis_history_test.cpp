// What RedisHistory derives about a leader from earlier polls.
#include "probes/systems/redis/redis_history.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace qw::probes {
namespace {

/// The response of a leader in one poll.
RedisResponse leader(std::string member, std::string replid, std::uint64_t offset, std::uint64_t changes,
                     std::string run_id = "run") {
  RedisNodeState node;
  node.member = std::move(member);
  node.role = wire::RedisRole::master;
  node.info.role = node.role;
  node.info.run_id = std::move(run_id);
  node.info.replid = std::move(replid);
  node.info.repl_offset = offset;
  node.info.changes = changes;
  return node;
}

RedisResponse promoted(std::string member, std::string replid, std::string from,
                       std::uint64_t second_offset) {
  RedisResponse response = leader(std::move(member), std::move(replid), second_offset, 0);
  auto& node = std::get<RedisNodeState>(response);
  node.info.replid2 = std::move(from);
  node.info.second_offset = second_offset;
  return response;
}

RedisNodeState amended(RedisHistory& history, std::vector<RedisResponse> responses) {
  history.amend(responses);
  return std::get<RedisNodeState>(responses.front());
}

TEST(RedisHistory, DistinguishesSentinelHellosFromWrites) {
  RedisHistory history;
  EXPECT_FALSE(amended(history, {leader("old", "a", 100, 7)}).data_until);
  EXPECT_EQ(amended(history, {leader("old", "a", 380, 7), promoted("new", "b", "a", 111)}).data_until, 110u);
  EXPECT_EQ(amended(history, {leader("old", "a", 520, 7)}).data_until, 110u)
      << "a second look asks one member only";
  EXPECT_FALSE(amended(history, {leader("old", "a", 560, 8)}).data_until) << "now it has taken a write";
  EXPECT_FALSE(amended(history, {leader("old", "a", 700, 8)}).data_until) << "and that stays so";
}

TEST(RedisHistory, APingAfterTheLastReplicatedWriteIsNoData) {
  const auto data_until = [](std::uint64_t bytes_after_fork) {
    RedisHistory history;
    amended(history, {leader("old", "a", 100, 7)});
    return amended(history, {leader("old", "a", 500 + bytes_after_fork, 12), promoted("new", "b", "a", 501)})
        .data_until;
  };
  EXPECT_EQ(data_until(std::string_view("*1\r\n$4\r\nPING\r\n").size()), 500U);
  EXPECT_FALSE(data_until(std::string_view("*1\r\n$7\r\nFLUSHDB\r\n").size())) << "the shortest write";
}

TEST(RedisHistory, DoesNotTakeTheWriteCheckForAClient) {
  const auto checked = [](std::uint64_t offset, std::uint64_t changes) {
    RedisResponse response = leader("old", "a", offset, changes);
    std::get<RedisNodeState>(response).own_writes = 1;
    return response;
  };
  RedisHistory history;
  amended(history, {leader("old", "a", 100, 7)});
  EXPECT_EQ(amended(history, {checked(380, 8), promoted("new", "b", "a", 111)}).data_until, 110U);
  EXPECT_FALSE(amended(history, {checked(560, 10)}).data_until) << "a client has written too";
}

TEST(RedisHistory, AFewChangesMayBeTheChecksOfOtherDaemons) {
  RedisHistory history;
  const auto writes_at = [&history](std::uint64_t changes, bool has_aof) {
    RedisResponse response = leader("m", "a", 100 * changes, changes);
    std::get<RedisNodeState>(response).is_checked = true;
    std::get<RedisNodeState>(response).info.has_aof = has_aof;
    return amended(history, {response}).writes;
  };
  writes_at(1, true);
  EXPECT_EQ(writes_at(3, true), ClientWrites::possible);
  EXPECT_EQ(writes_at(50, true), ClientWrites::some);
  EXPECT_EQ(writes_at(51, false), ClientWrites::some) << "without an AOF, the check changes nothing";
}

TEST(RedisHistory, ExcusesNothingThatItHasNotSeen) {
  RedisHistory history;
  EXPECT_FALSE(amended(history, {leader("old", "a", 380, 7), promoted("new", "b", "a", 111)}).data_until)
      << "the first look is past the fork already";
  RedisHistory cut_off;
  amended(cut_off, {leader("old", "a", 100, 7)});
  amended(cut_off, {leader("old", "a", 150, 8)});
  EXPECT_FALSE(amended(cut_off, {leader("old", "a", 380, 8), promoted("new", "b", "a", 111)}).data_until)
      << "it took a write after the fork, before the other was promoted";
  RedisHistory restarted;
  amended(restarted, {leader("old", "a", 100, 0)});
  EXPECT_FALSE(
      amended(restarted, {leader("old", "a", 380, 0, "again"), promoted("new", "b", "a", 111)}).data_until)
      << "another process counts anew";
}

TEST(RedisHistory, ExcusesNothingWhenASaveHasSetTheCountBack) {
  RedisHistory history;
  const auto saved = [](std::uint64_t offset, std::uint64_t at) {
    RedisResponse response = leader("old", "a", offset, 0);
    std::get<RedisNodeState>(response).info.last_save = at;
    return response;
  };
  amended(history, {saved(100, 1000)});
  EXPECT_FALSE(amended(history, {saved(380, 4600), promoted("new", "b", "a", 111)}).data_until)
      << "a write was saved between the two looks";
}

TEST(RedisHistory, KeepsTheTenureWhenOnlyTheBacklogWasGivenUp) {
  RedisHistory history;
  EXPECT_EQ(amended(history, {leader("m", "a", 100, 0)}).tenure, "a");
  EXPECT_EQ(amended(history, {leader("m", "b", 100, 0)}).tenure, "a");
  EXPECT_EQ(amended(history, {leader("m", "c", 100, 0)}).tenure, "a");
  EXPECT_EQ(amended(history, {promoted("m", "d", "c", 101)}).tenure, "d")
      << "a promotion leaves a second replid";
  EXPECT_EQ(amended(history, {leader("m", "e", 0, 0, "again")}).tenure, "e");
}

TEST(RedisHistory, ForgetsOnlyDepartedMembersWhenItIsFull) {
  RedisHistory history;
  amended(history, {leader("stays", "a", 100, 7), leader("departs", "b", 100, 7)});
  for (int member = 0; member < 3000; ++member)
    amended(history, {leader("stays", "c", 100, 7), leader(std::to_string(member), "d", 100, 7)});
  EXPECT_EQ(amended(history, {leader("stays", "c", 100, 7)}).tenure, "a");
  EXPECT_EQ(amended(history, {leader("departs", "e", 100, 7)}).tenure, "e");
}

}  // namespace
}  // namespace qw::probes
