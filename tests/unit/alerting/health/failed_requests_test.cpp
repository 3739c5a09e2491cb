#include <gmock/gmock.h>

#include "daemon/alerting/health/description.hpp"
#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class LockedWrites : public testing::Test {
 protected:
  LockedWrites() { EXPECT_THAT(cluster_.run(90, "writes_locked"), ElementsAre("WritesFailing")); }

  std::string description() {
    const auto problems = cluster_.problems();
    return describe_problem({.problems = problems}, problems.at(0));
  }

  JudgedCluster cluster_;
};

TEST_F(LockedWrites, ThePageStaysWhenTheClientsGiveUp) {
  EXPECT_THAT(cluster_.run(300, "writes_locked; clients_gone"), ElementsAre("WritesFailing"));
  EXPECT_THAT(description(), HasSubstr("none has been seen to succeed"));
  EXPECT_THAT(cluster_.run(60, "clients_gone"), ElementsAre("WritesFailing")) << "nothing shows the repair";
  EXPECT_THAT(cluster_.run(40), IsEmpty());
}

TEST_F(LockedWrites, ARestartedDaemonStillNeedsEvidence) {
  cluster_.run(30, "writes_locked; clients_gone");
  cluster_.restart();
  EXPECT_THAT(cluster_.run(300, "writes_locked; clients_gone"), ElementsAre("WritesFailing"));
  EXPECT_THAT(cluster_.run(40), IsEmpty());
}

TEST_F(LockedWrites, WithoutClientsThePageEndsAfter15MinutesAndClaimsNoRecovery) {
  ASSERT_THAT(cluster_.run(14 * 60, "writes_locked; clients_gone"), ElementsAre("WritesFailing"));
  EXPECT_TRUE(will_end_without_evidence(cluster_.problems().at(0)));
  EXPECT_THAT(cluster_.run(90, "writes_locked; clients_gone"), IsEmpty());
}

TEST(Evidence, ALimitThatIsOnlyReachedDoesNotPage) {
  EXPECT_THAT(JudgedCluster().run(600, "database_full"), IsEmpty());
}

TEST(Evidence, APausedReplicaPagesOnlyIfItIsNotKnownToBePaused) {
  EXPECT_THAT(JudgedCluster().run(900, "backup_pause part=1"), IsEmpty());
  EXPECT_THAT(JudgedCluster().run(900, "replay_paused part=1"), ElementsAre("ReplicationLagLong"));
}

TEST(Evidence, APauseDoesNotEndThePageAboutLag) {
  JudgedCluster cluster;
  cluster.run(900, "replay_paused part=1");
  EXPECT_THAT(cluster.run(300, "backup_pause part=1"), ElementsAre("ReplicationLagLong"));
  EXPECT_THAT(cluster.run(60), IsEmpty());
}

}  // namespace
}  // namespace qw::health
