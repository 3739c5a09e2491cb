#include "probes/systems/cassandra/wire/cassandra_topology.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace qw::wire {
namespace {

/// The nodes are named "0", "1" and so on, in the order of their tokens. Each letter is a node's rack, and
/// upper case means the data center "west".
CassandraTopology ring_of(std::string_view racks, const std::string& replication,
                          const std::string& keyspace = "shop") {
  SqlRows nodes;
  for (std::size_t i = 0; i < racks.size(); ++i) {
    nodes.push_back({{{"host_id", std::to_string(i)},
                      {"data_center", racks[i] < 'a' ? "west" : "east"},
                      {"rack", std::string(1, racks[i])},
                      {"tokens", fmt::format(R"(["{}"])", (static_cast<int>(i) * 10) - 20)}}});
  }
  return {nodes, {{{{"keyspace_name", keyspace}, {"replication", replication}}}}};
}

std::string in_east(int factor) {
  return fmt::format(R"({{"class": "org.apache.cassandra.locator.NetworkTopologyStrategy", "east": "{}"}})",
                     factor);
}

TEST(CassandraTopology, TwoNodesCostTheQuorumOnlyIfTheyShareARange) {
  const auto ring = ring_of("aaaaaa", in_east(3));
  EXPECT_TRUE(ring.lacks_quorum({"0", "2"}));
  EXPECT_TRUE(ring.lacks_quorum({"5", "0"}));
  EXPECT_FALSE(ring.lacks_quorum({"0", "3"}));
  EXPECT_FALSE(ring_of("aaaaaa", in_east(5)).lacks_quorum({"0", "1"}));
}

TEST(CassandraTopology, AWholeRackMayBeDown) {
  const auto ring = ring_of("aabbcc", in_east(3));
  EXPECT_FALSE(ring.lacks_quorum({"0", "1"}));
  EXPECT_TRUE(ring.lacks_quorum({"0", "2"}));
  const std::string simple = R"({"class": "SimpleStrategy", "replication_factor": "3"})";
  EXPECT_TRUE(ring_of("aabbcc", simple).lacks_quorum({"0", "1"}));
}

TEST(CassandraTopology, EachDataCenterHasItsOwnQuorum) {
  const auto ring = ring_of("aAaAaA", in_east(3));
  EXPECT_FALSE(ring.lacks_quorum({"0", "1", "3"}));
  EXPECT_TRUE(ring.lacks_quorum({"0", "4"}));
}

TEST(CassandraTopology, KeyspacesOfTheSystemOrWithFewReplicasDoNotCount) {
  EXPECT_FALSE(ring_of("aaaaa", in_east(2)).lacks_quorum({"0", "1"}));
  EXPECT_FALSE(ring_of("aaaaa", in_east(3), "system_distributed").lacks_quorum({"0", "1"}));
}

}  // namespace
}  // namespace qw::wire
