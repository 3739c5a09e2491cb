#include "probes/network/nodes/node_names.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace qw::probes {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class NamedNodes : public testing::Test {
 protected:
  /// One probe round in which DNS lists these Pods. Returns "NAME ADDRESS..." for each peer to probe.
  std::vector<std::string> round(int second, std::initializer_list<std::string> pods) {
    const SteadyTime now(std::chrono::seconds(1000 + second));
    std::vector<Peer> listed;
    for (const auto& pod : pods)
      listed.push_back({.name = pod + ".svc", .addresses = {asio::ip::make_address(pod)}, .listed = true});
    auto probed = names.update(listed, own, now);
    std::erase_if(probed, [this](const Peer& peer) { return is_own(peer, own); });
    fetched.clear();
    for (const auto& address : names.take_due(probed, now)) {
      fetched.push_back(address.to_string());
      if (daemons.contains(fetched.back())) names.learn(address, daemons.at(fetched.back()), now);
    }
    std::vector<std::string> out;
    for (const auto& peer : names.named(probed, now)) {
      out.push_back(peer.name);
      for (const auto& address : peer.addresses) out.back() += " " + address.to_string();
    }
    return out;
  }
  void start(const std::string& node, const std::string& address) {
    daemons[address] = {.sender = node, .addresses = {{.address = address, .node = node}}};
  }

  NodeNames names{"node1"};
  std::set<asio::ip::address> own{asio::ip::make_address("10.0.1.1")};
  std::map<std::string, wire::NodeList> daemons;
  std::vector<std::string> fetched;
};

TEST_F(NamedNodes, ANewPodContinuesTheMemberOfItsNode) {
  start("node2", "10.0.2.1");
  EXPECT_THAT(round(0, {"10.0.1.1", "10.0.2.1"}), ElementsAre("node2 10.0.2.1"));
  daemons.clear();
  EXPECT_THAT(round(5, {"10.0.1.1", "10.0.2.1", "10.0.2.2"}), ElementsAre("node2 10.0.2.1"));
  EXPECT_THAT(fetched, ElementsAre("10.0.2.2")) << "a known name is not fetched in every round";
  start("node2", "10.0.2.2");
  EXPECT_THAT(round(10, {"10.0.1.1", "10.0.2.1", "10.0.2.2"}), ElementsAre("node2 10.0.2.2"));
}

TEST_F(NamedNodes, APeerKnowsTheNamesOfADeadNodeAndOfThisDaemonsPreviousPod) {
  start("node2", "10.0.2.1");
  daemons["10.0.2.1"].addresses.push_back({.address = "10.0.3.1", .node = "node3"});
  daemons["10.0.2.1"].addresses.push_back({.address = "10.0.1.9", .node = "node1"});
  daemons["10.0.2.1"].addresses.push_back({.address = "192.0.2.1", .node = "not-in-dns"});
  EXPECT_THAT(round(0, {"10.0.1.9", "10.0.2.1", "10.0.3.1"}),
              ElementsAre("node2 10.0.2.1", "node3 10.0.3.1"));
  EXPECT_EQ(names.list().addresses.size(), 3U);
}

TEST_F(NamedNodes, APeerCannotRenameANodeThatHasNamedItself) {
  start("node2", "10.0.2.1");
  start("node3", "10.0.3.1");
  daemons["10.0.3.1"].addresses.push_back({.address = "10.0.2.1", .node = "other"});
  EXPECT_THAT(round(0, {"10.0.2.1", "10.0.3.1"}), ElementsAre("node2 10.0.2.1", "node3 10.0.3.1"));
}

TEST_F(NamedNodes, APeerWithoutANameIsProbedUnderItsDnsName) {
  EXPECT_THAT(round(0, {"10.0.2.1"}), IsEmpty());
  EXPECT_THAT(round(40, {"10.0.2.1"}), ElementsAre("10.0.2.1.svc 10.0.2.1"));
  round(45, {"10.0.2.1"});
  EXPECT_THAT(fetched, IsEmpty());
  start("node2", "10.0.2.1");
  EXPECT_THAT(round(100, {"10.0.2.1"}), ElementsAre("node2 10.0.2.1"));
}

TEST_F(NamedNodes, ADualStackNodeIsOnePeer) {
  own.insert(asio::ip::make_address("fd00::1"));
  start("node2", "10.0.2.1");
  daemons["10.0.2.1"].addresses.push_back({.address = "fd00::2", .node = "node2"});
  EXPECT_THAT(round(0, {"10.0.2.1", "fd00::2"}), ElementsAre("node2 10.0.2.1 fd00::2"));
  EXPECT_THAT(round(5, {"10.0.1.1", "10.0.2.1", "fd00::1", "fd00::2"}),
              ElementsAre("node2 10.0.2.1 fd00::2"));
}

TEST_F(NamedNodes, AnIpv6ServiceInADualStackClusterKeepsItsPeers) {
  own.insert(asio::ip::make_address("fd00::1"));
  start("node2", "fd00::2");
  EXPECT_THAT(round(0, {"fd00::2"}), ElementsAre("node2 fd00::2"));
  EXPECT_THAT(round(5, {"fd00::1", "fd00::2"}), ElementsAre("node2 fd00::2"));
}

TEST(NodeLists, RejectWhatIsNoNameOrAddress) {
  EXPECT_TRUE(wire::parse_node_list("quorumwatch-nodes 1\nnode1\n10.0.0.1\tnode1\tlater field\n"));
  for (const auto* text : {"", "quorumwatch-nodes 1\n", "quorumwatch-nodes 1\n<b>\n",
                           "quorumwatch-nodes 1\nnode1\nhost.example\tnode2\n",
                           "quorumwatch-nodes 1\nnode1\n10.0.0.2\tnode 2\n"})
    EXPECT_FALSE(wire::parse_node_list(text)) << text;
}

}  // namespace
}  // namespace qw::probes
