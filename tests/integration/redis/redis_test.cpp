// The Redis probe and the signals against real servers and Sentinels that are broken on purpose. What really
// happened is read with redis-cli, so that truth never comes from what is tested.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <fstream>
#include <functional>
#include <map>
#include <regex>

#include "daemon/core/base/text.hpp"
#include "tests/integration/redis_cli.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

extern const ProbeKind kRedis;

namespace {

using namespace std::chrono_literals;

constexpr WatchedTarget::Pace kPace{.interval = 200ms, .timeout = kLongTimeout};

std::optional<double> of_member(const Round& round, std::string_view family, std::string_view member) {
  return value(round, family, "member", member);
}

std::optional<double> split_brain(const Round& round) {
  return value(round, "quorumwatch_split_brain", "kind", "unfenced");
}

double elections(const Round& round) {
  return value(round, "quorumwatch_leader_elections_total").value_or(-1);
}

const LeadershipClaim* claim_of(const Round& round, std::string_view member) {
  const auto found = std::ranges::find(round.facts->claims, member, &LeadershipClaim::member);
  return found == round.facts->claims.end() ? nullptr : &*found;
}

const Unanswered* unanswered_by(const Round& round, std::string_view member) {
  const auto found = std::ranges::find(round.facts->unanswered, member, &Unanswered::member);
  return found == round.facts->unanswered.end() ? nullptr : &*found;
}

/// Every position that was told, in one text.
std::string positions(const Round& round) {
  std::string text;
  for (const auto& one : round.facts->positions) {
    text += fmt::format("{} by {}: {} in {}, data until {}, forked at {}\n", one.member, one.reported_by,
                        one.position, one.lineage, one.data_until.value_or(0),
                        one.forked_from ? one.forked_from->position : 0);
  }
  return text;
}

/// A number of INFO replication, as redis-cli shows it.
std::int64_t shown(const lab::Node& node, const std::string& key) {
  const std::string info = cli(node, "info replication");
  std::smatch found;
  return std::regex_search(info, found, std::regex(key + ":(-?[0-9]+)")) ? std::stoll(found[1]) : -2;
}

/// The config epoch of the master as a Sentinel tells it: what counts the fail-overs, failed attempts among
/// them.
double config_epoch(const lab::Node& sentinel) {
  const std::string master = cli(sentinel, "sentinel master mymaster");
  std::smatch found;
  return std::regex_search(master, found, std::regex("config-epoch\n([0-9]+)")) ? std::stod(found[1]) : -1;
}

/// The completed failovers in a Sentinel's log.
double count_failovers(const lab::Node& sentinel) {
  std::ifstream log(sentinel.log);
  double count = 0;
  for (std::string line; std::getline(log, line);) count += line.contains("+switch-master") ? 1 : 0;
  return count;
}

/// A Sentinel disconnects itself from each server that it reconfigures, and cannot promote it meanwhile.
bool has_usable_replicas(const lab::Node& sentinel) {
  const std::string replicas = cli(sentinel, "sentinel replicas mymaster");
  return !replicas.contains("disconnected") && !replicas.contains("s_down") &&
         !replicas.contains("role-reported\nmaster");
}

/// Returns when the Sentinel has completed one failover. Its OK does not promise that: it aborts the failover
/// if the replicas are slow to respond at that moment. Such an attempt uses up an epoch.
void fail_over(WatchedTarget& watched, const lab::Node& sentinel) {
  const double epoch = config_epoch(sentinel);
  watched.until([&](const Round&) {
    if (cli(sentinel, "sentinel master mymaster").contains("failover_in_progress")) return false;
    if (config_epoch(sentinel) > epoch) return true;
    if (has_usable_replicas(sentinel)) cli(sentinel, "sentinel failover mymaster");
    return false;
  });
}

bool leads(const lab::Node& node) {
  return cli(node, "role").starts_with("master");
}

std::string list(const std::vector<std::string>& members) {
  std::string text;
  for (const auto& member : members) text += (text.empty() ? "" : ", ") + member;
  return "[" + text + "]";
}

/// A target as the daemon makes it from its configuration; each round is measured when it is asked for.
class Watched : public WatchedTarget {
 public:
  explicit Watched(const std::string& options, const std::filesystem::path& folder = "/tmp")
      : WatchedTarget(kRedis, options, kPace, folder) {}
};

std::string members_of(const lab::Lab& lab) {
  return fmt::format("members: {}, sentinels: {}", list(lab.endpoints("redis")),
                     list(lab.endpoints("sentinel")));
}

std::string file(const lab::Lab& lab, const std::string& name, const std::string& content) {
  std::ofstream(lab.directory() / name) << content;
  return (lab.directory() / name).string();
}

bool is_healthy(const Round& round) {
  return value(round, "quorumwatch_leaders") == 1 && value(round, "quorumwatch_leader_views") == 1 &&
         round.facts->unanswered.empty();
}

TEST(Redis, SeesAHealthyClusterAsItIs) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis"});
  ASSERT_TRUE(up) << up.error().message();
  Watched watched(members_of(lab));
  watched.until(is_healthy);
  const Round round = watched.round();

  const std::string primary = lab.node("redis-1").endpoint();
  EXPECT_TRUE(round.success);
  EXPECT_EQ(value(round, "quorumwatch_leaders"), 1);
  EXPECT_EQ(value(round, "quorumwatch_leader_views"), 1);
  EXPECT_EQ(value(round, "quorumwatch_quorum_members"), 3);
  EXPECT_EQ(value(round, "quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(value(round, "quorumwatch_split_brain"), 0);
  EXPECT_EQ(value(round, "quorumwatch_leader_elections_total"), 0);
  EXPECT_EQ(of_member(round, "quorumwatch_leader_claim", primary), 1);
  for (const std::string name : {"redis-2", "redis-3"}) {
    const std::string replica = lab.node(name).endpoint();
    EXPECT_EQ(of_member(round, "quorumwatch_leader_claim", replica), 0);
    EXPECT_EQ(claim_of(round, replica)->follows, primary);
    EXPECT_EQ(of_member(round, "quorumwatch_replication_link_up", replica), 1);
    EXPECT_LT(of_member(round, "quorumwatch_replication_lag_seconds", replica).value_or(99), 0.5);
  }
  for (const std::string& sentinel : lab.endpoints("sentinel")) {
    EXPECT_EQ(claim_of(round, sentinel)->follows, primary);
    EXPECT_FALSE(of_member(round, "quorumwatch_leader_claim", sentinel)) << "a Sentinel cannot lead";
    EXPECT_EQ(of_member(round, "quorumwatch_sentinel_tilt", sentinel), 0);
    EXPECT_EQ(of_member(round, "quorumwatch_sentinel_quorum", sentinel), 2);
    EXPECT_EQ(of_member(round, "quorumwatch_sentinel_quorum_reachable", sentinel), 1);
    EXPECT_EQ(of_member(round, "quorumwatch_sentinel_master_down", sentinel), 0);
  }
  EXPECT_EQ(round.facts->round_trips.size(), 6u);
  EXPECT_EQ(round.facts->clocks.size(), 6u);
  for (const auto& clock : round.facts->clocks) {
    EXPECT_LE(clock.remote, clock.local_received) << clock.member << " runs on our own clock";
    EXPECT_GE(clock.remote + clock.resolution, clock.local_sent) << clock.member;
  }
  EXPECT_EQ(round.facts->traits.failure_detection, 1s) << "read from the Sentinels";
  expect_quiet(watched);
}

class RedisWriteCheck : public ::testing::TestWithParam<bool> {};

INSTANTIATE_TEST_SUITE_P(Redis, RedisWriteCheck, ::testing::Bool(),
                         [](const auto& enabled) { return enabled.param ? "On" : "Off"; });

TEST_P(RedisWriteCheck, PlannedFailOversPageNobody) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--fast"});
  ASSERT_TRUE(up) << up.error().message();
  // In a long interval, a Sentinel's hello usually follows the check's write and the promotion.
  const WatchedTarget::Pace pace{.interval = GetParam() ? 2s : kPace.interval, .timeout = kLongTimeout};
  WatchedTarget watched(kRedis, fmt::format("{}, write_check: {}", members_of(lab), GetParam()), pace);
  ASSERT_EQ(elections(watched.until(is_healthy)), 0);
  const auto sentinel = lab.node("sentinel-1");
  constexpr int kFailOvers = 4;
  for (int i = 1; i <= kFailOvers && !HasFailure(); ++i) {
    fail_over(watched, sentinel);
    const double attempts = config_epoch(sentinel);
    const Round after =
        watched.until([&](const Round& round) { return elections(round) >= attempts && is_healthy(round); });
    ASSERT_EQ(count_failovers(sentinel), i);
    ASSERT_EQ(elections(after), attempts);
    ASSERT_EQ(value(after, "quorumwatch_leader_elections_total", "cause", "failed"), attempts - i);
  }
  EXPECT_EQ(value(watched.round(), "quorumwatch_leader_elections_total", "cause", "unplanned"), 0);
  expect_quiet(watched);
}

TEST(Redis, KnowsAReplicaByAnAddressThatOnlyItsPrimaryKnows) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--replicas", "1", "--sentinels", "0", "--set",
                          "replica-announce-ip=redis-2.example", "--set", "replica-announce-port=7000"});
  ASSERT_TRUE(up) << up.error().message();
  ASSERT_TRUE(cli(lab.node("redis-1"), "info replication").contains("ip=redis-2.example,port=7000"));
  const std::string replica = lab.node("redis-2").endpoint();
  Watched watched(fmt::format("members: {}", list(lab.endpoints("redis"))));
  const Round round = watched.until([&](const Round& one) {
    return value(one, "quorumwatch_replication_link_up") == 1 &&
           std::ranges::any_of(one.facts->positions, [&](const ReplicaPosition& position) {
             return position.member == replica && position.reported_by != replica;
           });
  });
  for (const auto& position : round.facts->positions) EXPECT_FALSE(position.member.contains("example"));
  expect_quiet(watched);
}

// As in containers whose ports are not open to each other: all look healthy until the primary dies.
TEST(Redis, CountsNoVoteOfSentinelsThatDoNotReachEachOther) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--replicas", "1"});
  ASSERT_TRUE(up) << up.error().message();
  Watched watched(members_of(lab));
  watched.until(is_healthy);
  expect_quiet(watched);
  for (const auto& sentinel : lab.nodes("sentinel")) cli(sentinel, "sentinel config set announce-port 1");
  const Round alone = watched.until([&](const Round& round) {
    return value(round, "quorumwatch_quorum_failures_tolerated") == -1 &&
           cli(lab.node("sentinel-1"), "sentinel ckquorum mymaster").starts_with("NOQUORUM 1 usable");
  });
  EXPECT_EQ(value(alone, "quorumwatch_leaders"), 1);
  expect_alert(watched, "QuorumwatchQuorumLost");
}

TEST(Redis, FollowsThePrimaryToTheNameThatItsSentinelsGiveItAnew) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--replicas", "1"});
  ASSERT_TRUE(up) << up.error().message();
  Watched watched(members_of(lab) + ", sentinel_master: mymaster");
  watched.until(is_healthy);
  const auto primary = lab.node("redis-1");
  for (const auto& sentinel : lab.nodes("sentinel")) {
    cli(sentinel, "sentinel remove mymaster");
    cli(sentinel, fmt::format("sentinel monitor orders {} {} 2", primary.address, primary.port));
    for (int i = 0; i < 5; ++i) EXPECT_EQ(value(watched.round(), "quorumwatch_leaders"), 1);
  }
  const Round renamed = watched.until(
      [](const Round& round) { return value(round, "quorumwatch_quorum_failures_tolerated") == 1; });
  ASSERT_EQ(renamed.facts->warnings.size(), 3u);
  EXPECT_TRUE(renamed.facts->warnings[0].text.contains("'orders'")) << renamed.facts->warnings[0].text;
  expect_quiet(watched);
}

TEST(Redis, CountsNoVoteOfASentinelThatHasForgottenTheMaster) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis"});
  ASSERT_TRUE(up) << up.error().message();
  Watched watched(members_of(lab));
  EXPECT_TRUE(watched.until(is_healthy).facts->warnings.empty());

  cli(lab.node("sentinel-3"), "sentinel remove mymaster");
  const std::string counting = lab.node("sentinel-1").endpoint();
  const Round forgotten = watched.round();
  EXPECT_TRUE(claim_of(forgotten, lab.node("sentinel-3").endpoint())->abstains);
  EXPECT_EQ(of_member(forgotten, "quorumwatch_sentinel_quorum_reachable", counting), 1);
  EXPECT_EQ(forgotten.facts->warnings.size(), 1u);
  expect_alert(watched, "QuorumwatchQuorumAtRisk");

  ASSERT_TRUE(lab.kill("sentinel-2"));
  watched.until([&](const Round& round) {
    return of_member(round, "quorumwatch_sentinel_quorum_reachable", counting) == 0;
  });
  EXPECT_TRUE(cli(lab.node("sentinel-1"), "sentinel ckquorum mymaster").starts_with("OK 2 usable"))
      << "it counts on the one that has forgotten";
  expect_alert(watched, "QuorumwatchQuorumLost");
}

TEST(Redis, CountsOneElectionThoughTheSentinelsHadOthersMeanwhile) {
  QW_NEED_LAB();
  lab::Lab lab;
  auto up = lab.up({"redis", "--fast"});
  ASSERT_TRUE(up) << up.error().message();
  const std::string members = list(lab.endpoints("redis"));
  up = lab.up({"redis", "--replicas", "1", "--sentinels", "0"});
  ASSERT_TRUE(up) << up.error().message();
  const auto other = lab.node("redis-4");
  for (const std::string name : {"sentinel-1", "sentinel-2", "sentinel-3"}) {
    cli(lab.node(name), fmt::format("sentinel monitor other {} {} 2", other.address, other.port));
  }
  Watched watched(fmt::format("members: {}, sentinels: {}, sentinel_master: mymaster", members,
                              list(lab.endpoints("sentinel"))));
  const double before = elections(watched.until(is_healthy));

  const auto sentinel = lab.node("sentinel-1");
  int others = 0;
  watched.until([&](const Round&) {
    others += cli(sentinel, "sentinel failover other").starts_with("OK") ? 1 : 0;
    return others == 2;
  });
  fail_over(watched, sentinel);
  const Round after =
      watched.until([&](const Round& round) { return elections(round) > before && is_healthy(round); });
  EXPECT_EQ(elections(after), before + 1);
  EXPECT_EQ(value(after, "quorumwatch_leader_elections_total", "cause", "failed"), 0);
  EXPECT_GE(config_epoch(sentinel), 3) << "the others took the epochs before it";
  expect_quiet(watched);
}

TEST(Redis, ProvesTheSplitBrainOfAnIsolatedPrimaryAndMeasuresWhatIsLost) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--fast"});
  ASSERT_TRUE(up) << up.error().message();
  const auto old = lab.node("redis-1");
  Watched watched(members_of(lab));
  watched.until(is_healthy);
  expect_quiet(watched);

  ASSERT_TRUE(lab.cut("redis-1"));
  const auto promoted = [&lab] {
    for (const std::string name : {"redis-2", "redis-3"}) {
      if (leads(lab.node(name))) return std::optional(lab.node(name));
    }
    return std::optional<lab::Node>();
  };
  watched.until([&](const Round&) { return promoted().has_value(); });
  const auto fresh = promoted();
  ASSERT_TRUE(fresh);
  // Nothing is lost so far, and two leaders are what every fail-over has for a while.
  const Round overlapping = watched.round();
  EXPECT_EQ(split_brain(overlapping), 0) << positions(overlapping) << cli(old, "info persistence")
                                         << cli(old, "info replication") << cli(*fresh, "info replication");
  EXPECT_EQ(cli(old, "set lost 1"), "OK\n") << "it still takes writes, and the monitor still reaches it";

  const Round split = watched.until([](const Round& round) { return split_brain(round) == 1; });
  EXPECT_LE(split.number, overlapping.number + 3) << "the write is what proves it, not the time";
  EXPECT_EQ(value(split, "quorumwatch_leaders"), 2);
  EXPECT_TRUE(watched.on_call().paged("QuorumwatchSplitBrain"));

  // The Sentinel on the old side keeps publishing, so the truth is taken before and after, until it stands
  // still.
  const auto lost = [&] {
    return shown(old, "master_repl_offset") - (shown(*fresh, "second_repl_offset") - 1);
  };
  const auto [steady, truth] = watched.until_unchanged(lost);
  EXPECT_EQ(value(steady, "quorumwatch_split_brain_diverged_bytes"), static_cast<double>(truth));
  EXPECT_GT(truth, 0);
  expect_alert(watched, "QuorumwatchDivergedWrites");
  // The isolated Sentinel notices the loss of its peers by its own timer.
  const std::string isolated = lab.node("sentinel-1").endpoint();
  const Round cut = watched.until([&](const Round& round) {
    return of_member(round, "quorumwatch_sentinel_quorum_reachable", isolated) == 0;
  });
  EXPECT_EQ(of_member(cut, "quorumwatch_sentinel_quorum_reachable", lab.node("sentinel-2").endpoint()), 1);
  // The Sentinel of the new side lists the old master as a replica.
  Watched through_sentinel(fmt::format("sentinels: ['{}']", lab.node("sentinel-2").endpoint()));
  EXPECT_EQ(value(through_sentinel.round(), "quorumwatch_leaders"), 2);

  ASSERT_TRUE(lab.heal());
  const Round healed =
      watched.until([](const Round& round) { return is_healthy(round) && split_brain(round) == 0; });
  // On a slow machine the Sentinels may need a second attempt; every epoch counts once.
  EXPECT_EQ(elections(healed), config_epoch(lab.node("sentinel-2")));
  EXPECT_EQ(cli(*fresh, "get lost"), "\n") << "the write is lost, as was said";
  expect_resolved(
      watched, {{"QuorumwatchDivergedWrites", "the lost bytes are still reported after the split"},
                {"QuorumwatchUnplannedElections", "on a busy machine the Sentinels need several attempts"}});
}

TEST(Redis, KnowsOfAStoppedReplicaWhatItsMasterKnows) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--replicas", "1", "--sentinels", "0"});
  ASSERT_TRUE(up) << up.error().message();
  const auto primary = lab.node("redis-1");
  const std::string replica = lab.node("redis-2").endpoint();
  Watched watched(fmt::format("members: {}", list(lab.endpoints("redis"))));
  cli(primary, "set key value");
  // A replica acknowledges once a second; until it has, its master knows no position of it.
  watched.until([&](const Round& round) {
    return of_member(round, "quorumwatch_replication_lag_bytes", replica) == 0 &&
           std::ranges::any_of(round.facts->positions, [&](const ReplicaPosition& position) {
             return position.member == replica && position.reported_by == primary.endpoint();
           });
  });

  expect_quiet(watched);
  watched.set_timeout(2s);
  ASSERT_TRUE(lab.stop("redis-2"));
  cli(primary, "set key other");
  const Round first =
      watched.until([&](const Round& round) { return unanswered_by(round, replica) != nullptr; });
  const Round second = watched.round();
  EXPECT_EQ(unanswered_by(second, replica)->error.kind(), ErrorKind::timeout);
  EXPECT_FALSE(of_member(second, "quorumwatch_leader_claim", replica)) << "unknown, not 0";
  EXPECT_GT(of_member(second, "quorumwatch_replication_lag_seconds", replica).value_or(0),
            of_member(first, "quorumwatch_replication_lag_seconds", replica).value_or(99));
  EXPECT_GT(of_member(second, "quorumwatch_replication_lag_bytes", replica).value_or(0), 0);

  ASSERT_TRUE(lab.cont("redis-2"));
  watched.until([&](const Round& round) {
    return !unanswered_by(round, replica) &&
           of_member(round, "quorumwatch_replication_lag_bytes", replica) == 0;
  });
  expect_resolved(watched);
}

/// The rights that the probe's own documentation asks for: "(ACL: +ping ...)", first of the data nodes, then
/// of the Sentinels.
std::vector<std::string> documented_rights() {
  const std::string asks(kRedis.asks);
  const std::regex rights(R"(\(ACL: ([^)]*)\))");
  std::vector<std::string> found;
  for (std::sregex_iterator it(asks.begin(), asks.end(), rights), end; it != end; ++it)
    found.push_back((*it)[1]);
  return found;
}

TEST(Redis, NeedsNoMoreRightsThanItDocumentsAndNeverShowsItsPassword) {
  QW_NEED_LAB();
  const auto rights = documented_rights();
  ASSERT_EQ(rights.size(), 2u);
  lab::Lab lab;
  const auto up =
      lab.up({"redis", "--replicas", "1", "--acl", "monitor on >Zu-Geheim4711 " + rights[0], "--sentinel-acl",
              "watcher on >Auch-Geheim42 " + rights[1], "--password", "Master-Geheim1"});
  ASSERT_TRUE(up) << up.error().message();
  const std::string good = file(lab, "good", "Zu-Geheim4711\n");
  const std::string bad = file(lab, "bad", "Zu-Geheim4712\n");
  const std::string sentinels = file(lab, "sentinels", "Auch-Geheim42");
  const std::string master = file(lab, "master", "Master-Geheim1");

  Watched watched(members_of(lab) +
                  fmt::format(", username: monitor, password_file: {}, sentinel_username: watcher, "
                              "sentinel_password_file: {}",
                              good, sentinels));
  // Two positions of their own, and one that the master sees once the replica has acknowledged something.
  const Round round = watched.until([](const Round& r) {
    return is_healthy(r) && r.facts->positions.size() == 3 &&
           value(r, "quorumwatch_sentinel_quorum_reachable") == 3;
  });
  EXPECT_EQ(reasons_in(round), "");
  EXPECT_EQ(round.facts->clocks.size(), 5u);
  expect_quiet(watched);

  Watched wrong(
      fmt::format("members: {}, username: monitor, password_file: {}", list(lab.endpoints("redis")), bad));
  const Round refused = wrong.round();
  EXPECT_FALSE(refused.success);
  ASSERT_EQ(refused.facts->unanswered.size(), 2u);
  EXPECT_EQ(refused.facts->unanswered[0].error,
            Error(ErrorKind::rejected,
                  "AUTH: WRONGPASS invalid username-password pair or user is disabled: check 'username' and "
                  "'password_file', or their 'sentinel_' keys for a Sentinel",
                  "WRONGPASS")
                .at(ErrorStep::login));
  EXPECT_EQ(reasons_in(refused).find("Geheim"), std::string::npos);
  expect_alert(wrong, "QuorumwatchTargetDown");

  Watched without(fmt::format("members: {}", list(lab.endpoints("redis"))));
  EXPECT_EQ(without.round().facts->unanswered.at(0).error,
            Error(ErrorKind::rejected,
                  "INFO: NOAUTH Authentication required: set 'password_file', or 'sentinel_password_file' "
                  "for a Sentinel",
                  "NOAUTH")
                .at(ErrorStep::login));

  Watched by_password(fmt::format("members: {}, password_file: {}", list(lab.endpoints("redis")), master));
  EXPECT_EQ(reasons_in(by_password.round()), "");
}

TEST(Redis, FindsTheDataNodesThroughTheSentinels) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--replicas", "2"});
  ASSERT_TRUE(up) << up.error().message();
  Watched watched(fmt::format("sentinels: {}", list(lab.endpoints("sentinel"))));
  const Round round =
      watched.until([](const Round& r) { return is_healthy(r) && r.facts->responded.size() == 6; });
  EXPECT_EQ(reasons_in(round), "");
  EXPECT_EQ(value(round, "quorumwatch_leaders"), 1);
  expect_quiet(watched);
}

TEST(Redis, SpeaksTlsWithACertificateOfItsOwn) {
  QW_NEED_LAB();
  lab::Lab lab;
  const auto up = lab.up({"redis", "--replicas", "1", "--client-cert"});
  ASSERT_TRUE(up) << up.error().message();
  const auto tls = [&lab](std::string_view ca, std::string_view client) {
    std::string options =
        members_of(lab) + fmt::format(", tls: {{ca_file: {}", lab.certificate(std::string(ca)));
    if (!client.empty()) {
      options += fmt::format(", cert_file: {}, key_file: {}", lab.certificate(fmt::format("{}.crt", client)),
                             lab.certificate(fmt::format("{}.key", client)));
    }
    return options + "}";
  };
  Watched watched(tls("ca.crt", "client"));
  const Round round = watched.until(is_healthy);
  EXPECT_EQ(reasons_in(round), "");
  expect_quiet(watched);

  for (const std::string_view client : {"", "client-other-ca", "client-expired"}) {
    Watched refused(tls("ca.crt", client));
    const Round none = refused.round();
    EXPECT_FALSE(none.success) << client;
    ASSERT_EQ(none.facts->unanswered.size(), 5u) << client;
    for (const auto& one : none.facts->unanswered) {
      EXPECT_EQ(one.error.kind(), ErrorKind::rejected) << client << ": " << one.error.message();
    }
  }
  Watched stranger(tls("client-other-ca.crt", "client"));
  EXPECT_EQ(stranger.round().facts->unanswered.at(0).error.kind(), ErrorKind::rejected);
}

TEST(Redis, RefusesAServerWhoseCertificateIsNotItsOwn) {
  QW_NEED_LAB();
  for (const std::string certificate : {"server-expired", "server-wrong-name"}) {
    lab::Lab lab;
    const auto up =
        lab.up({"redis", "--replicas", "0", "--sentinels", "0", "--tls", "--server-cert", certificate});
    ASSERT_TRUE(up) << up.error().message();
    const std::string members = fmt::format("members: {}", list(lab.endpoints("redis")));
    Watched strict(members + fmt::format(", tls: {{ca_file: {}}}", lab.certificate("ca.crt")));
    const Round refused = strict.round();
    ASSERT_EQ(refused.facts->unanswered.size(), 1u) << certificate;
    EXPECT_EQ(refused.facts->unanswered[0].error.kind(), ErrorKind::rejected) << reasons_in(refused);
    expect_alert(strict, "QuorumwatchTargetDown");
    Watched lenient(members + ", tls: {insecure_skip_verify: true}");
    EXPECT_TRUE(lenient.round().success) << certificate;
  }
}

}  // namespace
}  // namespace qw::probes
