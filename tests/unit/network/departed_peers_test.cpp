#include "probes/network/nodes/departed_peers.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

using std::chrono::seconds;

Peer peer(std::string name, bool listed) {
  return {.name = std::move(name), .addresses = {}, .listed = listed};
}

std::vector<Unanswered> unreachable(const std::vector<std::string>& names) {
  std::vector<Unanswered> out;
  for (const auto& name : names)
    out.push_back({.member = name, .asked = {}, .error = Error(ErrorKind::timeout, "no answer")});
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
    auto unanswered = unreachable(gone);
    peers.leave_out_gone(unanswered, listed, SteadyTime(seconds(1000 + at)));
    EXPECT_TRUE(unanswered.empty()) << at;
  }
}

TEST(DepartedPeers, APeerThatStaysListedAndUnreachableIsReported) {
  DepartedPeers peers;
  const std::vector<Peer> listed{peer("a", true), peer("b", false)};
  auto unanswered = unreachable({"a", "b"});
  peers.leave_out_gone(unanswered, listed, SteadyTime(seconds(1000)));
  ASSERT_EQ(unanswered.size(), 1U) << "who is configured by his address is meant to be there";
  EXPECT_EQ(unanswered[0].member, "b");
  unanswered = unreachable({"a", "b"});
  peers.leave_out_gone(unanswered, listed, SteadyTime(seconds(1040)));
  EXPECT_EQ(unanswered.size(), 2U);
  unanswered = unreachable({});
  peers.leave_out_gone(unanswered, listed, SteadyTime(seconds(1045)));
  unanswered = unreachable({"a"});
  peers.leave_out_gone(unanswered, listed, SteadyTime(seconds(1050)));
  EXPECT_TRUE(unanswered.empty()) << "it answered in between";
}

}  // namespace
}  // namespace qw::probes
