// The Consul probe and the signals against real servers that are broken on purpose.
//
// QW_HANDOVERS: forced hand-overs in all (default 4; 100 is the acceptance run).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"
#include "tests/integration/support.hpp"
#include "tests/integration/voters.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

extern const ProbeKind kConsul;

namespace {

using namespace std::chrono_literals;

constexpr WatchedTarget::Pace kPace{.interval = 100ms, .timeout = kLongTimeout};

/// The raft term, as Consul's own tool would have it.
std::uint64_t term_of(const lab::Node& server) {
  const auto text = shell("curl -s -m 30 http://" + server.endpoint() +
                          "/v1/agent/self | grep -o '\"term\":\"[0-9]*' | head -1");
  return parse_uint64(text.substr(text.rfind('"') + 1, text.find('\n') - text.rfind('"') - 1)).value_or(0);
}

/// A server that rejoins after leaving becomes a voter 10 s later.
bool all_vote(const Round& round) {
  return is_whole(round, 3) && value(round, "quorumwatch_quorum_members") == 3;
}

TEST(ConsulServers, CountEachElectionOnceWhateverForcedIt) {
  QW_NEED_LAB();
  lab::Lab lab;
  QW_UP(lab, "consul", "--members", "3");
  WatchedTarget target(kConsul, members_of(lab, "consul"), kPace);
  target.until(&all_vote);
  expect_quiet(target);
  auto round = target.until(&all_vote);
  const auto first = term_of(leader_in(round, lab));
  EXPECT_EQ(count(round, "quorumwatch_leader_epoch"), static_cast<double>(first));
  EXPECT_EQ(count(round, "quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(round.facts->traits.election_timeout, 1s);
  EXPECT_EQ(round.facts->clocks.size(), 3U);

  const char* requested = std::getenv("QW_HANDOVERS");
  const int handovers = requested ? std::atoi(requested) : 4;
  double longest_absence = 0;
  for (int i = 0; i < handovers && !::testing::Test::HasFailure(); ++i) {
    const auto leader = leader_in(round, lab);
    target.on_call().separate_failovers();
    constexpr std::string_view kHow[] = {"kill", "stop", "cut", "leave"};
    const auto how = kHow[i % 4];
    const SteadyTime since = round.started;
    const auto planned = count(round, "quorumwatch_leader_elections_total", "cause", "planned");
    target.set_timeout(how == "stop" ? 500ms : kLongTimeout);
    if (how == "leave") {
      shell("curl -s -m 30 -X PUT http://" + leader.endpoint() + "/v1/agent/leave");
    } else {
      ASSERT_TRUE(lab.run({std::string(how), leader.name}));
    }
    // Autopilot soon removes the old leader, possibly before the new one answers our probes: an agent that
    // was syncing with a frozen leader blocks its API for half a minute.
    bool at_risk = false;
    round = target.until([&](const Round& now) {
      at_risk = at_risk || target.on_call().active().contains("QuorumwatchQuorumAtRisk");
      longest_absence = std::max(longest_absence, count(now, "quorumwatch_leader_absent_seconds"));
      const auto next = leader_in(now, lab).name;
      EXPECT_LE(count(now, "quorumwatch_leader_absent_seconds"), seconds(now.finished - since));
      return count(now, "quorumwatch_leaders") == 1 && !next.empty() && next != leader.name;
    });
    if (how != "leave" && !at_risk) expect_alert(target, "QuorumwatchQuorumAtRisk");
    if (how == "leave") {
      // The Raft configuration no longer has the server, as after autopilot's cleanup.
      target.until([](const Round& now) { return value(now, "quorumwatch_quorum_members") == 2; });
      EXPECT_EQ(value(expect_alert(target, "QuorumwatchQuorumAtRisk"), "quorumwatch_quorum_expected_members"),
                3);
      EXPECT_EQ(count(round, "quorumwatch_leader_elections_total", "cause", "planned"), planned + 1);
    }
    if (how == "leave") target.until([&](const Round&) { return lab.node(leader.name).state == "dead"; });
    if (how == "kill" || how == "leave") ASSERT_TRUE(lab.start(leader.name));
    if (how == "stop") ASSERT_TRUE(lab.cont(leader.name));
    if (how == "cut") ASSERT_TRUE(lab.heal());
    round = target.until(&all_vote);
    const auto terms = term_of(leader_in(round, lab)) - first;
    EXPECT_EQ(count(round, "quorumwatch_leader_elections_total"), static_cast<double>(terms))
        << how << " number " << i;
    EXPECT_EQ(count(round, "quorumwatch_split_brain_overlaps_total"), 0) << how << " number " << i;
  }
  expect_quiet(target,
               {{"QuorumwatchUnplannedElections", "the test forces them"},
                {"QuorumwatchElectionStorm", "the test forces the elections"},
                {"QuorumwatchMemberUnanswered", "QW_HANDOVERS may keep stopping members for minutes"}});
  std::cout << handovers << " hand-overs, " << term_of(leader_in(round, lab)) - first
            << " terms, nobody led for " << longest_absence << " s at most\n";
}

std::string put(const lab::Node& server, const std::string& path, const std::string& body = "") {
  return std::string(trim(
      shell("curl -s -m 30 -X PUT -d '" + body + "' 'http://" + server.endpoint() + "/v1/" + path + "'")));
}

std::string new_session(const lab::Node& server, const std::string& name) {
  return std::string(
      split(put(server, "session/create", R"({"Checks":[],"TTL":"600s","Name":")" + name + "\"}"), '"')
          .at(3));
}

TEST(ConsulServers, ALockChangesHands47TimesAndGossipParts) {
  QW_NEED_LAB();
  lab::Lab lab;
  QW_UP(lab, "consul", "--multiplier", "2");
  WatchedTarget target(
      kConsul, members_of(lab, "consul") + ", locks: jobs/leader, lock_canary: {interval: 200ms}", kPace);
  const auto server = leader_in(target.until([](const Round& now) {
    return all_vote(now) && value(now, "quorumwatch_lock_canary_up") == 1;
  }),
                                lab);
  expect_quiet(target, {{"QuorumwatchLockNotInUse", "no session has acquired the lock yet"}});
  const std::array sessions{new_session(server, "a"), new_session(server, "b")};
  for (std::size_t i = 0; i < 47; ++i) {
    if (i > 0) put(server, "kv/jobs/leader?release=" + sessions[(i + 1) % 2]);
    ASSERT_EQ(put(server, "kv/jobs/leader?acquire=" + sessions[i % 2]), "true");
    if (i % 6 == 0) target.round();
  }
  auto round = target.round();
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total", "scope", "jobs/leader"), 47);
  EXPECT_EQ(value(round, "quorumwatch_lock_holder", "holder", "a@" + server.name), 1);
  EXPECT_EQ(value(round, "quorumwatch_leaders", "scope", ""), 1);
  EXPECT_TRUE(target.on_call().paged("QuorumwatchElectionStorm"));

  put(server, "session/destroy/" + sessions[0]);
  round = target.round();
  EXPECT_EQ(put(server, "kv/jobs/leader?acquire=" + sessions[1]), "false") << "it is held back";
  EXPECT_EQ(value(round, "quorumwatch_lock_held"), 0);
  EXPECT_EQ(value(round, "quorumwatch_leader_absent_seconds", "scope", "jobs/leader"), 0);
  EXPECT_EQ(value(round, "quorumwatch_gossip_members", "state", "alive"), 9);
  EXPECT_EQ(value(round, "quorumwatch_members_unseen"), 0);

  ASSERT_TRUE(lab.cut(server.name == "consul-1" ? "consul-2" : "consul-1"));
  target.until([&](const Round& now) {
    return value(now, "quorumwatch_members_unseen", "member", server.endpoint()) == 1;
  });
  expect_alert(target, "QuorumwatchViewsDiffer");
  expect_alert(target, "QuorumwatchViewsDiffer");
}

}  // namespace
}  // namespace qw::probes
