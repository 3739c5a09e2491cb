// Elections of etcd's own client, and of client-go on a real API server.
//
// QW_HANDOVERS: of the Lease in order (default 1), and a quarter as many by a kill.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "probes/common/locks/lock_holders.hpp"
#include "tests/integration/support.hpp"
#include "tests/integration/voters.hpp"

namespace qw::probes {

extern const ProbeKind kApplication, kEtcd, kKubernetes;

namespace {

using namespace std::chrono_literals;

constexpr WatchedTarget::Pace kPace{.interval = 200ms, .timeout = kLongTimeout};

/// The program of the lab that holds the lock; empty: none.
std::string holder_in(const Round& round) {
  if (value(round, "quorumwatch_lock_held") != 1) return "";
  const auto& holder = round.facts->grants.front().holder;
  return holder.substr(0, holder.find('_'));
}

Round until_another(WatchedTarget& target, const std::string& holder) {
  return target.until([&](const Round& now) { return !holder_in(now).empty() && holder_in(now) != holder; });
}

/// The release of a Lease may fall between two polls. The handover is then known to be planned only if a
/// renewal has shown that the Lease could not have expired yet.
void until_renewed(WatchedTarget& target) {
  const auto renewed =
      target.until([](const Round& now) { return !holder_in(now).empty(); }).facts->grants.front().renewed;
  target.until([&](const Round& now) {
    return !holder_in(now).empty() && now.facts->grants.front().renewed != renewed;
  });
}

TEST(EtcdLock, IsHeldByTheOldestCandidate) {
  QW_NEED_LAB();
  lab::Lab lab;
  QW_UP(lab, "etcd", "--members", "1");
  const auto endpoints = "--endpoints=" + lab.node("etcd-1").endpoint();
  WatchedTarget target(kEtcd, members_of(lab, "etcd") + ", locks: jobs, lock_canary: {interval: 0s}", kPace);
  shell("etcdctl " + endpoints + " put jobs-of-others/1 nobody");
  EXPECT_EQ(value(target.round(), "quorumwatch_lock_held"), 0);
  EXPECT_FALSE(value(expect_alert(target, "QuorumwatchLockNotInUse"), "quorumwatch_leader_absent_seconds",
                     "scope", "jobs"));
  ASSERT_TRUE(lab.run({"run", "b", "--", "etcdctl", endpoints, "elect", "jobs", "b"}));
  until_another(target, "");
  ASSERT_TRUE(lab.run({"run", "a", "--", "etcdctl", endpoints, "elect", "jobs", "a"}));
  target.until(
      [&](const Round&) { return shell("etcdctl " + endpoints + " get --prefix jobs/").contains("\na\n"); });
  EXPECT_EQ(holder_in(target.round()), short_hash("b"));
  ASSERT_TRUE(lab.run({"kill", "b", "--in-order"}));
  const auto round = until_another(target, short_hash("b"));
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total", "cause", "planned"), 1);
  EXPECT_EQ(value(round, "quorumwatch_lock_ttl_seconds"), 60);
  EXPECT_EQ(value(round, "quorumwatch_lock_canary_up"), 1);
  EXPECT_EQ(shell("etcdctl " + endpoints + " get --prefix quorumwatch"), "");
  expect_quiet(target);
}

TEST(KubernetesLease, EachChangeOfHandsIsCountedOnceWithItsCause) {
  QW_NEED_LAB();
  lab::Lab lab;
  QW_UP(lab, "kubernetes", "--schedulers", "2", "--lease", "15");
  ::setenv("QW_TEST_TOKEN", "lab-admin", 1);  // NOLINT(concurrency-mt-unsafe)
  const auto tls = fmt::format(", tls: {{ca_file: {}}}", lab.certificate("ca.crt"));
  WatchedTarget leases(kKubernetes,
                       members_of(lab, "kubernetes") + tls +
                           ", token_file: 'env:QW_TEST_TOKEN', leases: kube-system/kube-scheduler",
                       kPace);
  WatchedTarget schedulers(kApplication,
                           members_of(lab, "scheduler") + tls +
                               ", path: /metrics, leader: {metric: leader_election_master_status}",
                           kPace);
  const char* requested = std::getenv("QW_HANDOVERS");
  const int planned = requested ? std::atoi(requested) : 1;
  const int kills = (planned + 3) / 4;
  std::vector<Allowed> forced;
  if (planned + kills > 10) forced.push_back({"QuorumwatchElectionStorm", "the test forces the elections"});
  for (int i = 0; i < planned + kills && !::testing::Test::HasFailure(); ++i) {
    const auto holder = holder_in(leases.until([&](const Round& now) {
      const auto response = schedulers.round();
      const auto stands_by =
          std::ranges::count(response.facts->claims, Claim::not_leader, &LeadershipClaim::claim);
      return stands_by == 1 && !holder_in(now).empty() && leader_in(response, lab).name == holder_in(now);
    }));
    until_renewed(leases);
    ASSERT_TRUE(i < planned ? lab.run({"kill", holder, "--in-order"}) : lab.run({"kill", holder}));
    until_another(leases, holder);
    if (i < planned) expect_quiet(leases, forced);
    ASSERT_TRUE(lab.start(holder));
  }
  const auto round = leases.round();
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total"), planned + kills);
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total", "cause", "planned"), planned);
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total", "cause", "unplanned"), kills);
  forced.push_back({"QuorumwatchUnplannedElections", "QW_HANDOVERS may force three or more"});
  expect_quiet(leases, forced);
  if (planned + kills > 10)
    forced.push_back({"QuorumwatchMemberUnanswered", "the test stops the schedulers for minutes"});
  expect_quiet(schedulers, forced);

  ASSERT_TRUE(lab.kill("apiserver-1-etcd"));
  leases.set_timeout(2s);
  expect_alert(leases, "QuorumwatchLocksUnavailable");
}

}  // namespace
}  // namespace qw::probes
