#include "probes/systems/redis/redis_slots.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

/// A replica of `a` lists these lines beside its own.
void learn_lines(RedisSlots& slots, int second, const std::string& lines) {
  const auto nodes = wire::parse_cluster_nodes("r :6379@16379 myself,slave a 0 0 1 connected\n" + lines);
  ASSERT_TRUE(nodes) << nodes.error().message();
  RedisSlots::Nodes by_id;
  for (const auto& node : *nodes) by_id[node.id] = node;
  slots.learn(by_id, SteadyTime(std::chrono::seconds(second)));
}
std::string master_line(const std::string& id, int epoch, const std::string& slots) {
  return id + " 10.0.0.1:6379@16379 master - 0 0 " + std::to_string(epoch) + " connected " + slots + "\n";
}

TEST(RedisSlots, TheNewerOfTwoMastersHasTheSlotsAndOneWithoutAnyIsNoShard) {
  RedisSlots slots;
  learn_lines(slots, 0,
              master_line("a", 1, "0-5460") + master_line("b", 7, "0-5460") + master_line("dead", 2, ""));
  for (const auto* id : {"a", "b", "r"}) EXPECT_EQ(slots.shard_of(id), "0-5460") << id;
  EXPECT_TRUE(slots.is_deposed("a"));
  EXPECT_EQ(slots.shard_of("dead"), "");
  EXPECT_EQ(slots.master_of(5460), "b");
  EXPECT_EQ(slots.master_of(5461), "");
}

TEST(RedisSlots, AShardKeepsItsNameWhileSlotsMove) {
  RedisSlots slots;
  learn_lines(slots, 0, master_line("a", 1, "0-99"));
  const auto moved = master_line("a", 1, "1 3 5-6 8-99 [8->-b]") + master_line("b", 2, "0");
  learn_lines(slots, 100, moved);
  learn_lines(slots, 159, moved);
  EXPECT_EQ(slots.shard_of("r"), "0-99");
  EXPECT_EQ(slots.shard_of("b"), "0");
  learn_lines(slots, 160, moved);
  EXPECT_EQ(slots.shard_of("r"), "1,3,5-6,...");
}

TEST(RedisSlots, ReadsAddressesAndKeysAsRedisDoes) {
  const auto node_at = [](const std::string& address) {
    return wire::parse_cluster_nodes("a " + address + " myself,master - 0 0 1 connected")->at(0);
  };
  EXPECT_EQ(node_at("fd00::1:7000@17000,,shard-id=3").host, "fd00::1");
  EXPECT_EQ(node_at("10.0.0.1:7000@17000,redis-0").host, "redis-0");
  EXPECT_FALSE(wire::parse_cluster_nodes("a :1 myself,master - 0 0 1 connected 0-16384"));
  EXPECT_EQ(wire::slot_of("123456789"), 0x31C3);
  EXPECT_EQ(wire::slot_of("a{123456789}b}"), 0x31C3);
}

}  // namespace
}  // namespace qw::probes
