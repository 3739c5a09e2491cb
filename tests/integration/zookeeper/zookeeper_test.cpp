// The ZooKeeper probe and the signals against real ensembles that are broken on purpose. How many elections
// there were is read from the members' own files, so that truth never comes from what is tested.
//
// QW_HANDOVERS: forced hand-overs in all (default 6; 100 is the acceptance run).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include "daemon/core/base/text.hpp"
#include "tests/integration/support.hpp"
#include "tests/integration/voters.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

extern const ProbeKind kZookeeper;

namespace {

using namespace std::chrono_literals;

constexpr WatchedTarget::Pace kPace{.interval = 100ms, .timeout = kLongTimeout};

/// The newest epoch that a member has taken part in, by its own disk.
std::uint64_t epoch_on_disk(const lab::Lab& lab) {
  std::uint64_t newest = 0;
  for (const auto& node : lab.nodes("zookeeper")) {
    std::ifstream file(lab.directory() / "data" / node.name / "version-2" / "currentEpoch");
    std::string text;
    std::getline(file, text);
    newest = std::max(newest, parse_uint64(text).value_or(0));
  }
  return newest;
}

TEST(ZookeeperEnsemble, CountsEachElectionOnceWhateverForcedIt) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();  // whose jars bring ZooKeeper
  lab::Lab lab;
  const auto up = lab.up({"zookeeper", "--tick", "400"});
  ASSERT_TRUE(up) << up.error().message();
  WatchedTarget target(kZookeeper, members_of(lab, "zookeeper"), kPace);
  const auto whole = [](const Round& round) { return is_whole(round, 3); };
  target.until(whole);
  expect_quiet(target);
  auto round = target.until(whole);
  const auto first = epoch_on_disk(lab);
  EXPECT_EQ(count(round, "quorumwatch_leader_epoch"), static_cast<double>(first));

  const char* requested = std::getenv("QW_HANDOVERS");
  const int handovers = requested ? std::atoi(requested) : 6;
  double longest_absence = 0;
  for (int i = 0; i < handovers && !::testing::Test::HasFailure(); ++i) {
    const auto leader = leader_in(round, lab).name;
    target.on_call().separate_failovers();
    constexpr std::string_view kHow[] = {"kill", "stop", "cut"};
    const auto how = kHow[i % 3];
    const SteadyTime since = round.started;
    target.set_timeout(how == "stop" ? 500ms : kLongTimeout);
    ASSERT_TRUE(lab.run({std::string(how), leader}));
    round = target.until([&](const Round& now) {
      longest_absence = std::max(longest_absence, count(now, "quorumwatch_leader_absent_seconds"));
      const auto next = leader_in(now, lab).name;
      EXPECT_LE(count(now, "quorumwatch_leader_absent_seconds"), seconds(now.finished - since));
      return count(now, "quorumwatch_leaders") == 1 && !next.empty() && next != leader;
    });
    expect_alert(target, "QuorumwatchQuorumAtRisk");
    ASSERT_TRUE(how == "kill" ? lab.start(leader) : how == "stop" ? lab.cont(leader) : lab.heal());
    round = target.until(whole);
    const auto elections = epoch_on_disk(lab) - first;
    EXPECT_EQ(count(round, "quorumwatch_leader_elections_total"), static_cast<double>(elections))
        << how << " number " << i;
    EXPECT_EQ(count(round, "quorumwatch_split_brain_overlaps_total", "kind", "unfenced"), 0);
  }
  expect_quiet(target, {{"QuorumwatchUnplannedElections", "the test forces them"},
                        {"QuorumwatchElectionStorm", "the test forces the elections"},
                        {"QuorumwatchMemberRestarting", "QW_HANDOVERS may force three or more restarts"}});
  std::cout << handovers << " hand-overs, " << epoch_on_disk(lab) - first << " epochs, nobody led for "
            << longest_absence << " s at most\n";
}

TEST(ZookeeperEnsemble, PagesOnlyWhenTheQuorumIsAtRisk) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();
  lab::Lab lab;
  const auto up = lab.up({"zookeeper", "--tick", "2000", "--observers", "1", "--words", "srvr,mntr"});
  ASSERT_TRUE(up) << up.error().message();
  WatchedTarget target(kZookeeper, members_of(lab, "zookeeper"), kPace);
  auto round = target.until([](const Round& now) { return is_whole(now, 4); });
  EXPECT_EQ(count(round, "quorumwatch_quorum_members"), 3);
  EXPECT_EQ(count(round, "quorumwatch_quorum_failures_tolerated"), 1);
  expect_quiet(target);
  ASSERT_TRUE(lab.kill("zookeeper-4"));
  for (int i = 0; i < 10; ++i) round = target.round();
  EXPECT_EQ(count(round, "quorumwatch_quorum_failures_tolerated"), 1) << "an observer has no vote";
  EXPECT_FALSE(target.on_call().active().contains("QuorumwatchQuorumAtRisk"));
  const auto leader = leader_in(round, lab).name;
  ASSERT_TRUE(lab.kill(leader == "zookeeper-1" ? "zookeeper-2" : "zookeeper-1"));
  target.until([](const Round& now) { return value(now, "quorumwatch_quorum_failures_tolerated") == 0; });
  expect_alert(target, "QuorumwatchQuorumAtRisk");
  ASSERT_TRUE(lab.kill(leader));
  round =
      target.until([](const Round& now) { return count(now, "quorumwatch_quorum_failures_tolerated") < 0; });
  EXPECT_NE(count(round, "quorumwatch_leaders"), 1);
  expect_alert(target, "QuorumwatchQuorumLost");

  WatchedTarget restarted(kZookeeper, members_of(lab, "zookeeper"), kPace);
  restarted.until([](const Round& now) {
    return count(now, "quorumwatch_quorum_failures_tolerated") < 0 &&
           count(now, "quorumwatch_leader_absent_seconds") > 0;
  });
  expect_alert(restarted, "QuorumwatchQuorumLost");
}

TEST(ZookeeperEnsemble, ALeaderThatServesNoClientsIsNotMissed) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();
  lab::Lab lab;
  const auto up = lab.up({"zookeeper", "--tick", "2000", "--leader-serves-no"});
  ASSERT_TRUE(up) << up.error().message();
  WatchedTarget target(kZookeeper, members_of(lab, "zookeeper"), kPace);
  for (int i = 0; i < 20; ++i) {
    const auto round = target.round();
    EXPECT_EQ(value(round, "quorumwatch_leader_absent_seconds"), 0) << reasons_in(round);
  }
  expect_quiet(target);
}

}  // namespace
}  // namespace qw::probes
