#include "probes/network/nodes/departed_peers.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

using std::chrono::seconds;

Peer peer(std::string name, bool listed) {
  return {.name = std::move(name), .addresses = {}, .listed = listed};
}

Facts unreachable(const std::vector<std::string>& names) {
  Facts out;
  for (const auto& name : names) {
    out.unanswered.push_back({.member = name, .asked = {}, .error = Error(ErrorKind::timeout, "no answer")});
    out.trains.emplace_back().member = name;
  }
  return out;
}

// A DaemonSet is rolled out, a Pod every 10 s, and DNS lists each old address for 30 s more.
TEST(DepartedPeers, ARolloutIsNotReported) {
  DepartedPeers peers;
  for (int at = 0; at < 300; at += 5) {
    std::vector<Peer> listed;
    std::vector<std::string> gone;
    for (int pod = 0; pod < 30; ++pod) {
      const auto name = "10.0.0." + std::to_string(pod);
      if (pod * 10 + 30 > at) listed.push_back(peer(name, true));
      if (pod * 10 <= at && pod * 10 + 30 > at) gone.push_back(name);
    }
    auto facts = unreachable(gone);
    peers.leave_out_gone(facts, listed, SteadyTime(seconds(1000 + at)));
    EXPECT_TRUE(facts.unanswered.empty()) << at;
    EXPECT_TRUE(facts.trains.empty()) << "the packets to a deleted Pod are not lost on a path";
  }
}

TEST(DepartedPeers, APeerThatStaysListedAndUnreachableIsReported) {
  DepartedPeers peers;
  const std::vector<Peer> listed{peer("a", true), peer("b", false)};
  auto facts = unreachable({"a", "b"});
  peers.leave_out_gone(facts, listed, SteadyTime(seconds(1000)));
  ASSERT_EQ(facts.unanswered.size(), 1U) << "who is configured by his address is meant to be there";
  EXPECT_EQ(facts.unanswered[0].member, "b");
  facts = unreachable({"a", "b"});
  peers.leave_out_gone(facts, listed, SteadyTime(seconds(1040)));
  EXPECT_EQ(facts.unanswered.size(), 2U);
  facts = unreachable({});
  peers.leave_out_gone(facts, listed, SteadyTime(seconds(1045)));
  facts = unreachable({"a"});
  peers.leave_out_gone(facts, listed, SteadyTime(seconds(1050)));
  EXPECT_TRUE(facts.unanswered.empty()) << "it answered in between";
}

bool is_reported(DepartedPeers& peers, const Peer& listed, int second) {
  auto facts = unreachable({listed.name});
  peers.leave_out_gone(facts, std::span(&listed, 1), SteadyTime(seconds(second)));
  return !facts.unanswered.empty();
}

TEST(DepartedPeers, WaitsForTheNextPollOfTheEndpointSlices) {
  DepartedPeers peers;
  auto pod = peer("node-1", true);
  pod.node = "node-1";
  EXPECT_FALSE(is_reported(peers, pod, 1000));
  EXPECT_FALSE(is_reported(peers, pod, 1050));
  EXPECT_TRUE(is_reported(peers, pod, 1055));
}

TEST(DepartedPeers, AServiceThatHadPodsMayBeEmptyForFiveMinutes) {
  DepartedPeers peers;
  auto service = peer("_stamp._udp.nodes.example", false);
  service.error = Error(ErrorKind::unreachable, "no such service");
  EXPECT_TRUE(is_reported(peers, service, 995)) << "the name may be wrong";
  EXPECT_FALSE(is_reported(peers, peer("a", true), 1000));
  EXPECT_FALSE(is_reported(peers, service, 1295));
  EXPECT_TRUE(is_reported(peers, service, 1300));
}

}  // namespace
}  // namespace qw::probes
