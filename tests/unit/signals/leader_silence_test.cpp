#include "probes/signals/leadership/leader_silence.hpp"

#include <gtest/gtest.h>

namespace qw::signals {
namespace {

class SilentLeader : public ::testing::Test {
 protected:
  /// In each of these rounds, 5 s apart, the replica advances by `bytes`.
  void run_rounds(int count, std::uint64_t bytes, std::optional<ErrorKind> failure = std::nullopt) {
    for (int round = 0; round < count; ++round) {
      now_ += std::chrono::seconds(5);
      Facts facts;
      auto& replica = facts.positions.emplace_back();
      replica.member = replica.reported_by = replica.lineage = "b";
      replica.role = Role::replica;
      replica.position = position_ += bytes;
      if (!failure && lost_replica_bytes_ > 0) {
        auto lost = replica;
        lost.member = lost.reported_by = "c";
        lost.position = lost_position_ += lost_replica_bytes_;
        facts.positions.push_back(lost);
      }
      if (failure) {
        facts.unanswered.push_back({.member = "a", .asked = {now_, now_}, .error = {*failure, ""}});
      } else {
        auto& claim = facts.claims.emplace_back();
        claim.member = "a";
        claim.asked = {now_, now_};
        claim.claim = Claim::leader;
        facts.positions.emplace_back().role = Role::leader;
        facts.positions.back().writes = ClientWrites::possible;
      }
      silence_.begin();
      silence_.observe(facts);
    }
  }

  SteadyTime now_{std::chrono::hours(1)};
  std::uint64_t position_ = 0, lost_position_ = 0;
  std::uint64_t lost_replica_bytes_ = 0;  ///< in each round, on a second replica that fails with the leader
  LeaderSilence silence_;
};

TEST_F(SilentLeader, HasStoppedWhenItsWritesEndWithItsResponses) {
  run_rounds(4, 1000);
  const auto last_response = now_;
  run_rounds(1, 600, ErrorKind::timeout);
  EXPECT_FALSE(silence_.has_stopped());
  run_rounds(1, 0, ErrorKind::timeout);
  EXPECT_TRUE(silence_.has_stopped());
  EXPECT_EQ(silence_.last_work(), last_response);
  run_rounds(13, 0, ErrorKind::timeout);
  EXPECT_FALSE(silence_.has_stopped()) << "by now, the state of the link decides";
}

TEST_F(SilentLeader, HasStoppedAlthoughAnotherReplicaIsLostWithIt) {
  lost_replica_bytes_ = 1000;
  run_rounds(4, 1000);
  run_rounds(2, 0, ErrorKind::timeout);
  EXPECT_TRUE(silence_.has_stopped());
}

TEST_F(SilentLeader, IsNotJudgedByAReplicaThatWasAlreadyPaused) {
  lost_replica_bytes_ = 1000;
  run_rounds(4, 1000);
  run_rounds(1, 0);
  run_rounds(2, 0, ErrorKind::timeout);
  EXPECT_FALSE(silence_.has_stopped());
}

TEST_F(SilentLeader, MayPauseAfterWritesHaveContinued) {
  run_rounds(4, 1000);
  run_rounds(2, 1000, ErrorKind::timeout);
  run_rounds(3, 0, ErrorKind::timeout);
  EXPECT_FALSE(silence_.has_stopped());
}

TEST_F(SilentLeader, IsNotJudgedByTheWritesOfTheWriteCheck) {
  run_rounds(4, 100);
  run_rounds(3, 0, ErrorKind::timeout);
  EXPECT_FALSE(silence_.has_stopped());
}

TEST_F(SilentLeader, IsNotSilentIfItRejectsTheLogin) {
  run_rounds(4, 1000);
  run_rounds(3, 0, ErrorKind::rejected);
  EXPECT_FALSE(silence_.last_work());
}

}  // namespace
}  // namespace qw::signals
