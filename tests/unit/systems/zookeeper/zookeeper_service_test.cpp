#include "probes/systems/zookeeper/zookeeper_service.hpp"

#include <gtest/gtest.h>

namespace qw::probes {
namespace {

Facts observed(ZookeeperEvidence& evidence, std::uint64_t zxid, std::uint64_t received,
               const wire::ZookeeperFollowers& counters = {}) {
  Facts facts;
  LeadershipClaim claim;
  claim.member = "a";
  evidence.observe(claim, true, {.mode = wire::ZookeeperMode::leader, .zxid = zxid, .received = received},
                   counters, facts);
  return facts;
}

TEST(ZookeeperEvidence, ARestartTakesARefusedConnectionAndNewCounters) {
  ZookeeperEvidence evidence;
  const auto refused = Error(ErrorKind::refused, "refused").at(ErrorStep::connect);
  const auto first = observed(evidence, 1, 50).processes.at(0).run;
  EXPECT_EQ(observed(evidence, 1, 5).processes.at(0).run, first) << "an election";
  evidence.observe_failure(Error(ErrorKind::refused, "closed by peer").at(ErrorStep::request));
  EXPECT_EQ(observed(evidence, 1, 4).processes.at(0).run, first) << "an election during a probe";
  evidence.observe_failure(refused);
  EXPECT_EQ(observed(evidence, 1, 6).processes.at(0).run, first) << "a firewall";
  evidence.observe_failure(refused);
  EXPECT_NE(observed(evidence, 1, 1).processes.at(0).run, first);
}

TEST(ZookeeperEvidence, OnlyProposalsSinceTheLastCommitWait) {
  ZookeeperEvidence evidence;
  const auto pending = [&evidence](std::uint64_t proposals, std::uint64_t commits) {
    return observed(evidence, 1, 1, {.voters = 3, .synced = 2, .proposals = proposals, .commits = commits})
        .pending_work;
  };
  EXPECT_TRUE(pending(20, 15).empty());
  EXPECT_TRUE(pending(20, 15).empty()) << "abandoned in an earlier epoch";
  EXPECT_EQ(pending(23, 15).at(0).waiting, 3U);
  EXPECT_TRUE(pending(23, 18).empty());
}

TEST(ZookeeperEvidence, AStandaloneServerThatOnlyServesReadsMakesProgress) {
  ZookeeperEvidence evidence;
  const auto progress = [&evidence](std::uint64_t sent, std::uint64_t outstanding) {
    Facts facts;
    evidence.observe({}, true,
                     {.mode = wire::ZookeeperMode::standalone, .sent = sent, .outstanding = outstanding}, {},
                     facts);
    return facts.pending_work.at(0).progress;
  };
  const auto first = progress(100, 4);
  EXPECT_EQ(progress(102, 6), first) << "replies to monitors";
  const auto busy = progress(5000, 6);
  EXPECT_NE(busy, first);
  EXPECT_NE(progress(5003, 5), busy);
}

TEST(ZookeeperEvidence, AnAppliedReconfigurationDoesNotWait) {
  ZookeeperEvidence evidence;
  observed(evidence, 2, 1, {.voters = 3, .synced = 2, .proposals = 2, .commits = 2});
  const wire::ZookeeperFollowers proposed{.voters = 3, .synced = 2, .proposals = 3, .commits = 2};
  EXPECT_EQ(observed(evidence, 2, 2, proposed).pending_work.size(), 1U);
  EXPECT_TRUE(observed(evidence, 3, 3, proposed).pending_work.empty());
  EXPECT_TRUE(observed(evidence, 3, 4, proposed).pending_work.empty());
}

TEST(ZookeeperEvidence, TheLogOfTheFirstEpochIsItsCounter) {
  ZookeeperEvidence evidence;
  EXPECT_TRUE(observed(evidence, 0x1'0000'0040, 1).histories.empty())
      << "a new leader may report an old epoch";
  EXPECT_EQ(observed(evidence, 0x1'0000'0040, 2).histories.at(0).position, 0x40U);
  observed(evidence, 0x2'0000'0000, 3);
  EXPECT_EQ(observed(evidence, 0x2'0000'0000, 4).histories.at(0).position, 0x2'0000'0000U);
}

}  // namespace
}  // namespace qw::probes
