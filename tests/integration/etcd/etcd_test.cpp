// The etcd probe and the signals against real clusters that are broken on purpose. What really happened is
// read from the members' own logs ("became leader at term N"), so that truth never comes from what is tested.
//
// QW_HANDOVERS: forced hand-overs in all (default 8; 40 is the acceptance run). QW_ETCD_BINARY: another
// version of etcd.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <condition_variable>
#include <fstream>
#include <functional>
#include <map>
#include <mutex>
#include <regex>
#include <set>
#include <thread>

#include "daemon/core/base/text.hpp"
#include "probes/systems/etcd/wire/etcd_reply.hpp"
#include "tests/integration/support.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

extern const ProbeKind kEtcd;

namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

constexpr Nanoseconds kInterval = 100ms;
/// Where a member is frozen, each round takes this long.
constexpr Nanoseconds kShortTimeout = 500ms;

/// The only member that claims to lead, when all of them agree on it; else empty.
std::string settled_leader(const Round& round, std::size_t members) {
  if (round.facts->claims.size() < members || !round.facts->unanswered.empty()) return {};
  std::set<std::string> named;
  std::set<std::string> claiming;
  for (const auto& claim : round.facts->claims) {
    named.insert(claim.follows.value_or(""));
    if (claim.claim == Claim::leader) claiming.insert(claim.member);
  }
  return named.size() == 1 && claiming == named ? *named.begin() : "";
}

/// Watches a cluster as the daemon does, in a thread of its own, and keeps every round.
class Watch {
 public:
  Watch(const std::vector<std::string>& members, const std::string& options = "",
        Nanoseconds timeout = kLongTimeout)
      : timeout_(timeout) {
    std::string list;
    for (const auto& member : members) list += (list.empty() ? "" : ", ") + member;
    thread_ = std::thread(&Watch::run, this,
                          fmt::format("members: [{}]{}{}", list, options.empty() ? "" : ", ", options));
  }
  ~Watch() {
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    thread_.join();
  }
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  /// Waits for a round that was started from now on and is as wanted; returns it, or the last one that there
  /// was.
  Round until(const std::function<bool(const Round&)>& wanted) {
    std::unique_lock lock(mutex_);
    const SteadyTime now = std::chrono::steady_clock::now();
    bool found = false;
    std::size_t seen = rounds_.size();
    while (!found && !failure_) {
      if (!news_.wait_until(lock, now + patience(), [&] { return rounds_.size() > seen || failure_; })) break;
      for (; seen < rounds_.size() && !found; ++seen) {
        for (; heard_ <= seen; ++heard_) on_call_.hear(std::make_shared<const Round>(rounds_[heard_]));
        found = rounds_[seen].started >= now && wanted(rounds_[seen]);
      }
      if (std::chrono::steady_clock::now() > now + patience()) break;
    }
    EXPECT_TRUE(found) << fmt::format("not seen within {} s{}; active alerts: {}", seconds(patience()),
                                      failure_.value_or(""), fmt::join(on_call_.active(), ", "));
    return seen == 0 ? Round() : rounds_[seen - 1];
  }
  Round settled(std::size_t members) {
    return until([members](const Round& round) { return !settled_leader(round, members).empty(); });
  }
  std::vector<Round> rounds() {
    const std::lock_guard lock(mutex_);
    return rounds_;
  }
  /// The alerts of all rounds up to the one that until() returned last.
  test::OnCall& on_call() { return on_call_; }

 private:
  void run(const std::string& options) {
    asio::io_context io(1);
    net::Resolver resolver(io.get_executor(), {});
    net::Net net(io.get_executor(), resolver);
    const SystemClock clock;
    auto target = make_target(kEtcd, options, ProbeContext{.net = net, .clock = clock});
    if (!target) return fail_with(target.error().message());
    async::TaskGroup tasks(io.get_executor(),
                           [this](std::string_view, const std::string& what) { fail_with(what); });
    tasks.spawn("watch", watch(**target));
    while (tasks.size() > 0 && io.run_one() > 0) {
    }
  }

  Task<void> watch(Target& target) {
    for (bool stopping = false; !stopping;) {
      const SteadyTime start = std::chrono::steady_clock::now();
      auto round = co_await target.measure(start + timeout_);
      {
        const std::lock_guard lock(mutex_);
        record(round);
        rounds_.push_back(std::move(round));
        stopping = stopping_;
      }
      news_.notify_all();
      co_await async::sleep_until(start + kInterval);
    }
  }

  void fail_with(std::string why) {
    const std::lock_guard lock(mutex_);
    failure_ = ": " + std::move(why);
    news_.notify_all();
  }

  Nanoseconds timeout_;
  std::mutex mutex_;
  std::condition_variable news_;
  std::vector<Round> rounds_;
  std::optional<std::string> failure_;
  bool stopping_ = false;
  test::OnCall on_call_;
  std::size_t heard_ = 0;  ///< rounds that on_call_ has evaluated
  std::thread thread_;
};

std::string post(const std::string& member, const std::string& path, const std::string& body) {
  return shell(fmt::format("curl -s -m 10 -X POST -d '{}' 'http://{}{}'", body, member, path));
}

std::uint64_t id_of(const std::string& member) {
  const auto status = wire::parse_etcd_status(post(member, "/v3/maintenance/status", "{}"));
  return status ? status->member_id : 0;
}

void write_keys(const std::string& member, int number) {
  post(member, fmt::format("/v3/kv/put?[1-{}]", number), R"({"key":"YQ==","value":"Yg=="})");
}

/// One cluster of the lab and what its members' logs say.
class Cluster {
 public:
  explicit Cluster(std::vector<std::string> options) {
    options.insert(options.begin(), "etcd");
    options.emplace_back("--flag=--log-level=info");
    up_ = lab_.up(std::move(options));
  }
  const Result<void>& is_up() const { return up_; }
  lab::Lab& lab() { return lab_; }
  std::vector<std::string> members() const { return lab_.endpoints("etcd"); }
  std::string node_of(const std::string& member) const {
    for (const auto& node : lab_.nodes("etcd")) {
      if (node.endpoint() == member) return node.name;
    }
    return {};
  }

  /// Terms that had a leader, and how many members say that they led in each.
  std::map<std::uint64_t, unsigned> elections() const {
    static const std::regex line(R"(([0-9a-f]+) became leader at term ([0-9]+))");
    std::map<std::uint64_t, unsigned> terms;
    for (const auto& node : lab_.nodes("etcd")) {
      std::ifstream log(node.log);
      std::smatch found;
      for (std::string text; std::getline(log, text);) {
        if (std::regex_search(text, found, line)) ++terms[*parse_uint64(found[2].str())];
      }
    }
    return terms;
  }

 private:
  lab::Lab lab_;
  Result<void> up_;
};

#define START(cluster, ...)                               \
  QW_NEED_LAB();                                          \
  Cluster cluster{std::vector<std::string>{__VA_ARGS__}}; \
  ASSERT_TRUE(cluster.is_up()) << cluster.is_up().error().message()

constexpr std::string_view kElections = "quorumwatch_leader_elections_total";
constexpr std::string_view kOverlaps = "quorumwatch_split_brain_overlaps_total";
constexpr std::string_view kBounds = "quorumwatch_split_brain_overlap_seconds";

TEST(EtcdCluster, SaysWhoLeadsInWhichTerm) {
  START(cluster, "--election-timeout", "1500", "--heartbeat", "150");
  Watch watch(cluster.members());
  const Round round = watch.settled(3);
  const auto leader = settled_leader(round, 3);
  const auto id = id_of(leader);
  EXPECT_EQ(wire::parse_etcd_status(post(leader, "/v3/maintenance/status", "{}"))->leader, id);
  EXPECT_EQ(count(round, "quorumwatch_leaders"), 1);
  EXPECT_EQ(count(round, "quorumwatch_leader_claim", "member", leader), 1);
  EXPECT_EQ(count(round, "quorumwatch_leader_epoch"),
            static_cast<double>(cluster.elections().rbegin()->first));
  EXPECT_EQ(count(round, "quorumwatch_quorum_members"), 3);
  EXPECT_EQ(count(round, "quorumwatch_quorum_failures_tolerated"), 1);
  EXPECT_EQ(round.facts->traits.failure_detection, 1500ms);
  EXPECT_EQ(round.facts->round_trips.size(), 3U);
  EXPECT_EQ(round.facts->clocks.size(), 3U);
  EXPECT_EQ(value(round, "quorumwatch_alarm_active"), 0);
  for (const auto& claim : round.facts->claims) EXPECT_EQ(claim.tenure.lineage.size(), 16U);
  expect_quiet(watch);
}

/// Forces hand-overs of every kind and compares what was counted with the logs after each.
class Handovers {
 public:
  Handovers(Cluster& cluster, bool pre_vote)
      : cluster_(cluster), watch_(cluster.members(), "", kShortTimeout), pre_vote_(pre_vote) {
    watch_.settled(3);
    expect_quiet(watch_);
    last_ = watch_.settled(3);
    base_ = epoch_of(last_);
  }

  void transfer(const std::string& leader) {
    const auto members = cluster_.members();
    const auto other = *std::ranges::find_if(members, [&](const auto& one) { return one != leader; });
    post(leader, "/v3/maintenance/transfer-leadership", fmt::format(R"({{"targetID":"{}"}})", id_of(other)));
    check("transfer", 0);
  }
  void kill(const std::string& leader) {
    const auto node = cluster_.node_of(leader);
    ASSERT_TRUE(cluster_.lab().kill(node));
    replaced(leader);
    expect_alert(watch_, "QuorumwatchQuorumAtRisk");
    ASSERT_TRUE(cluster_.lab().start(node));
    check("kill", 0);
  }
  void pause(const std::string& leader) {
    const auto node = cluster_.node_of(leader);
    ASSERT_TRUE(cluster_.lab().stop(node));
    replaced(leader);
    ASSERT_TRUE(cluster_.lab().cont(node));
    // What it answers in the milliseconds before it hears of its successor is a real overlap, and may be
    // seen.
    check("pause", 1);
  }
  void partition(const std::string& leader) {
    ASSERT_TRUE(cluster_.lab().cut(cluster_.node_of(leader)));
    replaced(leader);
    // Without pre-vote the cut member raises its term with every campaign, and deposes the new leader when it
    // is back.
    if (!pre_vote_) raises_its_term(leader);
    ASSERT_TRUE(cluster_.lab().heal());
    check("partition", pre_vote_ ? 1 : 2);
  }
  const Round& last() const { return last_; }
  Watch& watch() { return watch_; }

 private:
  static constexpr int kQuietRounds = 12;

  static std::uint64_t epoch_of(const Round& round) {
    return static_cast<std::uint64_t>(count(round, "quorumwatch_leader_epoch"));
  }

  /// Waits until another leads and `old` no longer says that it does.
  void replaced(const std::string& old) {
    watch_.until([&](const Round& round) {
      bool another = false;
      for (const auto& claim : round.facts->claims) {
        if (claim.claim != Claim::leader) continue;
        if (claim.member == old) return false;
        another = true;
      }
      return another;
    });
  }

  void raises_its_term(const std::string& member) {
    watch_.until([&](const Round& round) {
      return std::ranges::any_of(round.facts->claims, [&](const auto& claim) {
        return claim.member == member && claim.campaigning && claim.tenure.epoch >= epoch_of(round) + 2;
      });
    });
  }

  void check(std::string_view what, double overlaps_allowed) {
    const Round before = std::move(last_);
    // A member that comes back can depose the leader within two election time-outs: wait until all has stayed
    // the same.
    std::map<std::uint64_t, unsigned> terms;
    std::uint64_t epoch = 0;
    int quiet = 0;
    last_ = watch_.until([&](const Round& round) {
      const bool settled = !settled_leader(round, 3).empty() && epoch_of(round) > epoch_of(before);
      quiet = settled && epoch_of(round) == epoch ? quiet + 1 : 0;
      epoch = epoch_of(round);
      if (quiet < kQuietRounds) return false;
      terms = cluster_.elections();
      return epoch == terms.rbegin()->first;
    });
    const auto elected = std::ranges::count_if(terms, [&](const auto& term) { return term.first > base_; });
    const double failed = count(last_, kElections, "cause", "failed");
    const auto state = fmt::format(
        "{} (pre-vote {}): term {} after {}, in the logs {} elections, planned {}, unplanned {}, unknown {}, "
        "failed {}, overlaps {}",
        what, pre_vote_, epoch_of(last_), base_, elected, count(last_, kElections, "cause", "planned"),
        count(last_, kElections, "cause", "unplanned"), count(last_, kElections, "cause", "unknown"), failed,
        count(last_, kOverlaps));
    fmt::print("  {}\n", state);
    EXPECT_EQ(count(last_, kElections) - failed, static_cast<double>(elected)) << state;
    EXPECT_EQ(count(last_, kElections), static_cast<double>(epoch_of(last_) - base_)) << state;
    EXPECT_LE(count(last_, kOverlaps, "kind", "fenced"),
              count(before, kOverlaps, "kind", "fenced") + overlaps_allowed)
        << state;
    EXPECT_EQ(count(last_, kOverlaps, "kind", "unfenced"), 0) << state;
    EXPECT_EQ(count(last_, "quorumwatch_leader_epoch_regressions_total"), 0) << state;
    for (const auto& round : watch_.rounds()) {
      EXPECT_EQ(count(round, "quorumwatch_split_brain", "kind", "unfenced"), 0) << state;
      EXPECT_EQ(count(round, "quorumwatch_split_brain", "kind", "identity"), 0) << state;
      const auto upper = value(round, kBounds, "bound", "upper");
      if (upper) EXPECT_LE(count(round, kBounds, "bound", "lower"), *upper) << state;
    }
    // Where a look was lost in between, as on a loaded machine, the cause of a transfer may be unknown; it is
    // never a failure.
    const std::string_view impossible = what == "transfer" ? "unplanned" : "planned";
    EXPECT_EQ(count(last_, kElections, "cause", impossible), count(before, kElections, "cause", impossible))
        << state;
  }

  Cluster& cluster_;
  Watch watch_;
  bool pre_vote_;
  Round last_;
  std::uint64_t base_ = 0;
};

int handovers() {
  const char* text = std::getenv("QW_HANDOVERS");
  const auto wanted = parse_uint64(text == nullptr ? "8" : text);
  return wanted && *wanted > 0 && *wanted <= 1000 ? static_cast<int>(*wanted) : 8;
}

class EtcdHandovers : public ::testing::TestWithParam<bool> {};

TEST_P(EtcdHandovers, AreEachCountedOnceAndNeverAFalseSplitBrain) {
  std::vector<std::string> options;
  if (GetParam()) options = {"--pre-vote"};
  QW_NEED_LAB();
  Cluster cluster(options);
  ASSERT_TRUE(cluster.is_up()) << cluster.is_up().error().message();
  Handovers handovers_of(cluster, GetParam());
  for (int i = 0; i < (handovers() + 1) / 2 && !HasFailure(); ++i) {
    const auto leader = settled_leader(handovers_of.last(), 3);
    handovers_of.watch().on_call().separate_failovers();
    switch (i % 4) {
      case 0:
        handovers_of.transfer(leader);
        break;
      case 1:
        handovers_of.kill(leader);
        break;
      case 2:
        handovers_of.pause(leader);
        break;
      default:
        handovers_of.partition(leader);
        break;
    }
  }
  expect_quiet(handovers_of.watch(),
               {{"QuorumwatchUnplannedElections", "the test forces them"},
                {"QuorumwatchElectionStorm", "the test forces the elections"},
                {"QuorumwatchMemberRestarting", "QW_HANDOVERS may force three or more restarts"}});
}

INSTANTIATE_TEST_SUITE_P(PreVote, EtcdHandovers, ::testing::Bool(),
                         [](const auto& pre_vote) { return pre_vote.param ? "On" : "Off"; });

/// The longest time from the start of a round to the end of the next: the resolution of what they measure.
double longest_gap(const std::vector<Round>& rounds) {
  Nanoseconds longest{};
  for (std::size_t i = 1; i < rounds.size(); ++i)
    longest = std::max<Nanoseconds>(longest, rounds[i].finished - rounds[i - 1].started);
  return seconds(longest);
}

TEST(EtcdCluster, AStalledFollowerLagsInEntriesAndSeconds) {
  START(cluster, "--election-timeout", "1000", "--heartbeat", "100");
  Watch watch(cluster.members(), "", kShortTimeout);
  const auto leader = settled_leader(watch.settled(3), 3);
  const auto members = cluster.members();
  const auto follower = *std::ranges::find_if(members, [&](const auto& one) { return one != leader; });
  const auto lag = [&](const Round& round, std::string_view unit) {
    return value(round, fmt::format("quorumwatch_replication_lag_{}", unit), "member", follower);
  };
  watch.until([&](const Round& round) { return lag(round, "entries") == 0 && lag(round, "seconds") == 0; });

  expect_quiet(watch);
  ASSERT_TRUE(cluster.lab().stop(cluster.node_of(follower)));
  write_keys(leader, 300);
  const Round behind = watch.until([&](const Round& round) { return lag(round, "entries") >= 300; });
  const auto first = lag(behind, "seconds");
  ASSERT_TRUE(first);
  const Round later = watch.until([&](const Round& round) { return lag(round, "seconds") >= *first + 1; });
  EXPECT_NEAR(*lag(later, "seconds") - *first, seconds(later.started - behind.started),
              longest_gap(watch.rounds()));
  EXPECT_TRUE(
      std::ranges::any_of(later.facts->unanswered, [&](const auto& one) { return one.member == follower; }));

  expect_alert(watch, "QuorumwatchQuorumAtRisk");
  ASSERT_TRUE(cluster.lab().cont(cluster.node_of(follower)));
  watch.until([&](const Round& round) { return lag(round, "entries") == 0 && lag(round, "seconds") == 0; });
  expect_resolved(watch);
}

// The last member has never received a message from the other follower.
TEST(EtcdCluster, AFrozenLeaderAndFollowerAreALostQuorum) {
  START(cluster);
  Watch watch(cluster.members(), "", kShortTimeout);
  const auto leader = settled_leader(watch.settled(3), 3);
  const auto members = cluster.members();
  const auto follower = *std::ranges::find_if(members, [&](const auto& one) { return one != leader; });
  ASSERT_TRUE(cluster.lab().stop(cluster.node_of(follower)));
  ASSERT_TRUE(cluster.lab().stop(cluster.node_of(leader)));
  watch.until([](const Round& round) { return value(round, "quorumwatch_quorum_failures_tolerated") == -1; });
  expect_alert(watch, "QuorumwatchQuorumLost");
}

// A new leader tells of its dead predecessor that it has nothing at all.
TEST(EtcdCluster, AKilledLeaderIsNotBehindByMoreThanItMissed) {
  START(cluster, "--election-timeout", "1000", "--heartbeat", "100");
  Watch watch(cluster.members());
  const auto dead = settled_leader(watch.settled(3), 3);
  const auto lag = [&](const Round& round, std::string_view unit) {
    return value(round, fmt::format("quorumwatch_replication_lag_{}", unit), "member", dead);
  };
  const auto watched_since = watch.rounds().front().started;
  const Round before = watch.until(
      [&](const Round& round) { return round.started - watched_since > std::chrono::seconds(5); });
  ASSERT_TRUE(cluster.lab().kill(cluster.node_of(dead)));
  const Round behind = watch.until([&](const Round& round) { return lag(round, "seconds") >= 1; });
  // All that it missed is what its successor wrote to be the leader.
  EXPECT_LE(*lag(behind, "entries"), 2);
  EXPECT_LE(*lag(behind, "seconds"), seconds(behind.finished - before.started));
  const Round later = watch.until([&](const Round& round) { return lag(round, "seconds") >= 3; });
  EXPECT_EQ(lag(later, "entries"), lag(behind, "entries"));
  EXPECT_NEAR(*lag(later, "seconds") - *lag(behind, "seconds"), seconds(later.started - behind.started),
              longest_gap(watch.rounds()));
  expect_alert(watch, "QuorumwatchQuorumAtRisk");
}

TEST(EtcdCluster, ALearnerNeitherVotesNorLeads) {
  START(cluster, "--learners", "1");
  Watch watch(cluster.members());
  const Round round = watch.settled(4);
  EXPECT_EQ(count(round, "quorumwatch_quorum_members"), 3);
  const auto learner = cluster.lab().node("etcd-learner-1").endpoint();
  EXPECT_EQ(value(round, "quorumwatch_leader_claim", "member", learner), std::nullopt);
  EXPECT_EQ(value(round, "quorumwatch_replication_lag_entries", "member", learner), 0);
  for (const auto& claim : round.facts->claims) EXPECT_EQ(claim.votes, claim.member != learner);
  expect_quiet(watch);
}

TEST(EtcdCluster, AFullDatabasePages) {
  START(cluster, "--flag=--quota-backend-bytes=1048576");
  Watch watch(cluster.members());
  const auto leader = settled_leader(watch.settled(3), 3);
  expect_quiet(watch);
  const std::string value(80'000, 'A');
  for (int i = 0; i < 30; ++i)
    post(leader, "/v3/kv/put", fmt::format(R"({{"key":"YW{:02}","value":"{}"}})", i, value));
  watch.until([](const Round& round) { return count(round, "quorumwatch_alarm_active") >= 1; });
  EXPECT_TRUE(watch.on_call().paged("QuorumwatchAlarmActive"));
}

// etcd raises it in the name of nobody, as it does not know which member is wrong.
TEST(EtcdCluster, CorruptionPages) {
  START(cluster, "--members", "1");
  const auto member = cluster.members().front();
  Watch watch(cluster.members());
  watch.until([](const Round& round) { return value(round, "quorumwatch_alarm_active") == 0; });
  expect_quiet(watch);
  post(member, "/v3/maintenance/alarm", R"({"action":"ACTIVATE","alarm":"CORRUPT"})");
  const auto round =
      watch.until([](const Round& one) { return count(one, "quorumwatch_alarm_active") == 1; });
  EXPECT_EQ(value(round, "quorumwatch_alarm_active", "alarm", "CORRUPT"), 1);
  EXPECT_TRUE(watch.on_call().paged("QuorumwatchAlarmActive"));
}

TEST(EtcdCluster, PlannedHandOversPageNobody) {
  START(cluster, "--pre-vote");
  Watch watch(cluster.members());
  auto leader = settled_leader(watch.settled(3), 3);
  constexpr int kHandOvers = 8;  // of more than ten a minute somebody should be told
  for (int i = 0; i < kHandOvers && !HasFailure(); ++i) {
    const auto members = cluster.members();
    const auto next = *std::ranges::find_if(members, [&](const auto& one) { return one != leader; });
    post(leader, "/v3/maintenance/transfer-leadership", fmt::format(R"({{"targetID":"{}"}})", id_of(next)));
    watch.until([&](const Round& round) { return settled_leader(round, 3) == next; });
    leader = next;
  }
  const auto rounds = watch.rounds();
  EXPECT_EQ(count(rounds.back(), kElections), kHandOvers);
  EXPECT_EQ(count(rounds.back(), kElections, "cause", "unplanned"), 0);
  expect_quiet(watch);
}

// What 3.4 does by itself when it is started with --config-file.
TEST(EtcdCluster, WithoutItsGatewayItIsWatchedAllTheSame) {
  START(cluster);
  const auto nodes = cluster.lab().nodes("etcd");
  for (const auto& node : nodes) ASSERT_TRUE(cluster.lab().kill(node.name));
  for (const auto& node : nodes) {
    ASSERT_TRUE(cluster.lab().run({"start", node.name, "--flag=--enable-grpc-gateway=false"}));
  }
  Watch watch(cluster.members());
  const Round round = watch.settled(3);
  EXPECT_TRUE(round.success);
  EXPECT_EQ(count(round, "quorumwatch_leaders"), 1);
  EXPECT_GE(count(round, "quorumwatch_leader_epoch"), 3);
  EXPECT_EQ(count(round, "quorumwatch_quorum_failures_tolerated"), 1);
  ASSERT_EQ(round.facts->warnings.size(), 1U);
  EXPECT_THAT(round.facts->warnings[0].text, HasSubstr("enable-grpc-gateway"));
  // Known without the gateway. Who was asked before anybody led is asked again after 15 s.
  watch.until([](const Round& one) { return value(one, "quorumwatch_alarm_active") == 0; });
  // The members have only just begun to tell their positions.
  watch.until([](const Round& one) { return value(one, "quorumwatch_replication_lag_entries").has_value(); });
  expect_quiet(watch);
}

TEST(EtcdCluster, VotersThatNobodyConfiguredAreNoDeadOnes) {
  START(cluster, "--members", "5");
  auto members = cluster.members();
  {
    Watch all(members);
    const auto leader = settled_leader(all.settled(5), 5);
    std::ranges::partition(members, [&](const auto& member) { return member == leader; });
  }
  const auto tolerates = [](double failures) {
    return [failures](const Round& round) {
      return value(round, "quorumwatch_quorum_failures_tolerated") == failures;
    };
  };
  {
    Watch without_leader({members.begin() + 1, members.begin() + 4});
    without_leader.until(tolerates(2));
  }
  const std::string unasked = members.back();
  members.resize(3);
  Watch watch(members);
  const Round round = watch.until(tolerates(2));
  ASSERT_EQ(round.facts->warnings.size(), 1U);
  EXPECT_THAT(round.facts->warnings[0].text, HasSubstr(unasked));
  expect_quiet(watch);
  ASSERT_TRUE(cluster.lab().kill(cluster.node_of(unasked)));
  watch.until(tolerates(1));
  for (const auto& one : watch.rounds()) {
    EXPECT_GE(value(one, "quorumwatch_quorum_failures_tolerated").value_or(1), 1);
  }
  EXPECT_FALSE(watch.on_call().raised("QuorumwatchQuorumAtRisk"));
  EXPECT_FALSE(watch.on_call().raised("QuorumwatchQuorumLost"));
}

TEST(EtcdCluster, AcceptsAUserWithoutRolesAndReportsAWrongPassword) {
  START(cluster, "--auth");
  {
    ::setenv("QW_LAB_PASSWORD", "lab-monitor", 1);
    Watch watch(cluster.members(), "username: monitor, password_file: env:QW_LAB_PASSWORD");
    const Round round = watch.settled(3);
    EXPECT_EQ(round.facts->memberships.size(), 3U);
    EXPECT_TRUE(round.facts->unanswered.empty());
    expect_quiet(watch);
  }
  const auto member = cluster.members().front();
  const bool wanted = !wire::parse_etcd_status(post(member, "/v3/maintenance/status", "{}"));
  ::setenv("QW_LAB_PASSWORD", "wrong", 1);
  Watch watch(cluster.members(), "username: monitor, password_file: env:QW_LAB_PASSWORD");
  if (!wanted) {
    // 3.4 tells everybody its status, so the password is never sent.
    EXPECT_TRUE(watch.settled(3).facts->unanswered.empty());
    return;
  }
  const Round round = watch.until([](const Round& one) { return !one.facts->warnings.empty(); });
  EXPECT_THAT(round.facts->warnings[0].text, HasSubstr("authenticate as monitor"));
}

class EtcdOverTls : public ::testing::Test {
 protected:
  static std::string tls(const lab::Lab& lab, const std::string& client) {
    std::string text = "tls: {ca_file: " + lab.certificate("ca.crt");
    if (!client.empty()) {
      text += ", cert_file: " + lab.certificate(client + ".crt") +
              ", key_file: " + lab.certificate(client + ".key");
    }
    return text + "}";
  }
};

TEST_F(EtcdOverTls, ClientCertificatesAreShownAndRefusalsAreSaid) {
  START(cluster, "--client-cert");
  {
    Watch watch(cluster.members(), tls(cluster.lab(), "client"));
    const Round round = watch.settled(3);
    EXPECT_TRUE(round.success);
    EXPECT_EQ(round.facts->memberships.size(), 3U);
    expect_quiet(watch);
  }
  for (const std::string client : {"", "client-expired", "client-other-ca"}) {
    Watch watch(cluster.members(), tls(cluster.lab(), client));
    const Round round = watch.until([](const Round& one) { return one.facts->unanswered.size() == 3; });
    EXPECT_FALSE(round.success);
    EXPECT_EQ(round.facts->unanswered[0].error.kind(), ErrorKind::rejected)
        << client << ": " << round.facts->unanswered[0].error.message();
  }
  Watch plain(cluster.members());
  const Round round = plain.until([](const Round& one) { return one.facts->unanswered.size() == 3; });
  EXPECT_FALSE(round.success);
  expect_alert(plain, "QuorumwatchTargetDown");
}

TEST_F(EtcdOverTls, AServerThatIsNotWhoItShouldBeIsNotBelieved) {
  QW_NEED_LAB();
  for (const std::string certificate : {"server-expired", "server-wrong-name"}) {
    Cluster cluster({"--members", "1", "--tls", "--server-cert", certificate});
    ASSERT_TRUE(cluster.is_up()) << cluster.is_up().error().message();
    Watch watch(cluster.members(), tls(cluster.lab(), ""));
    const Round round = watch.until([](const Round& one) { return one.facts->unanswered.size() == 1; });
    EXPECT_FALSE(round.success);
    EXPECT_EQ(round.facts->unanswered[0].error.kind(), ErrorKind::rejected)
        << round.facts->unanswered[0].error.message();
    EXPECT_THAT(round.facts->unanswered[0].error.message(), HasSubstr("certificate"));
    expect_alert(watch, "QuorumwatchTargetDown");
  }
}

}  // namespace
}  // namespace qw::probes
