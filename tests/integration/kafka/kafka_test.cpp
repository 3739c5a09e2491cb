// The Kafka probe and the signals against real brokers that are broken on purpose. What really happened is
// read by librdkafka's clients and from the brokers' own logs, so that truth never comes from what is tested.
//
// QW_KAFKA_VERSION: another version of Kafka (tests/support/lab/kafka-jars). QW_CONTROLLER_FAULTS: kills,
// freezes and cuts of the active controller, in turn (default 3; 20 is the acceptance run).
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include <algorithm>
#include <any>
#include <fstream>
#include <map>
#include <set>
#include <stdexcept>

#include "config/config.hpp"
#include "daemon/core/base/text.hpp"
#include "tests/integration/kafka/kafka_support.hpp"
#include "tests/integration/support.hpp"
#include "tests/support/lab/lab.hpp"

namespace qw::probes {

extern const ProbeKind kKafka;

namespace {

using namespace std::chrono_literals;

constexpr WatchedTarget::Pace kPace{.interval = 500ms, .timeout = kLongTimeout};

double elections(const Round& round, std::string_view cause) {
  return count(round, "quorumwatch_leader_elections_total", "cause", cause);
}

std::string leader_of(const Round& round) {
  for (const auto& claim : round.facts->claims) {
    if (claim.claim == Claim::leader) return claim.member;
  }
  return {};
}

std::string node_of_controller(const lab::Lab& lab, const std::string& controller) {
  for (const auto& node : lab.nodes("kafka")) {
    if (node.controller() == controller) return node.name;
  }
  return {};
}

/// A change of a controller's role, from its log.
struct Transition {
  std::int64_t at = 0;  ///< the time of day in milliseconds
  std::string role;
  std::uint64_t epoch = 0;
};

std::vector<Transition> roles_of(const lab::Node& node) {
  static const RE2 change(
      R"((\d\d):(\d\d):(\d\d)\.(\d{3}).*Completed transition to ([A-Za-z]+).*?epoch=(\d+))");
  std::vector<Transition> found;
  std::ifstream in(node.log);
  for (std::string line; std::getline(in, line);) {
    std::int64_t hour = 0, minute = 0, second = 0;
    Transition one;
    if (!RE2::PartialMatch(line, change, &hour, &minute, &second, &one.at, &one.role, &one.epoch)) continue;
    one.at += ((hour * 60 + minute) * 60 + second) * 1000;
    found.push_back(std::move(one));
  }
  return found;
}

/// When the leader of each epoch was elected, by the controllers' own logs.
std::map<std::uint64_t, std::int64_t> elected(const lab::Lab& lab) {
  std::map<std::uint64_t, std::int64_t> found;
  for (const auto& node : lab.nodes("kafka")) {
    for (const auto& [at, role, epoch] : roles_of(node)) {
      if (role == "Leader") found[epoch] = at;
    }
  }
  if (found.empty()) throw std::runtime_error("the controllers' logs name no leader");
  return found;
}

void reports_every_offset_as_a_consumer_sees_it(const lab::Lab& lab) {
  WatchedTarget watched(kKafka, kafka_options_of(lab), kPace);
  const Round round = watched.until(is_whole);
  const std::string truth = kafka_client(lab, "describe orders --group shop");
  EXPECT_EQ(ends_in(round), shown(truth, "end")) << truth;
  EXPECT_EQ(commits_in(round, "shop"), shown(truth, "committed"));
  const auto starts = shown(truth, "start");
  ASSERT_NE(orders_in(round), nullptr);
  for (const auto& partition : orders_in(round)->partitions) {
    EXPECT_EQ(static_cast<std::int64_t>(partition.start.value_or(99)), starts.at(partition.partition));
    EXPECT_EQ(partition.stable_end, partition.end);
  }
  EXPECT_EQ(orders_in(round)->retention, Nanoseconds(168h));
  EXPECT_FALSE(orders_in(round)->may_have_transactions);
  EXPECT_EQ(round.facts->groups.at(0).state, ConsumerState::unknown) << "nobody ever joined it";
  EXPECT_EQ(value(round, "quorumwatch_kafka_brokers"), 3);
  EXPECT_EQ(value(round, "quorumwatch_kafka_partitions_leaderless"), 0);
  EXPECT_EQ(value(round, "quorumwatch_quorum_members"), 3);
  EXPECT_EQ(round.facts->round_trips.size(), 6U);
  expect_quiet(watched);
}

/// The signals decide what is asked beside the rounds; here it is asked by hand, of the probe alone.
Facts ask_by_hand(const lab::Lab& lab, Question question) {
  asio::io_context io(1);
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  const SystemClock clock;
  const config::Kind table{.system = kKafka.system, .summary = "", .read = [](config::Fields& fields) {
                             return std::any(kKafka.read(fields));
                           }};
  auto loaded = config::load_text("targets: [{system: kafka, name: lab, " + kafka_options_of(lab) + "}]",
                                  "/tmp/lab.yml", std::span(&table, 1));
  auto probe =
      std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(ProbeContext{.net = net, .clock = clock});
  EXPECT_TRUE(probe);
  async::TaskGroup tasks(io.get_executor(),
                         [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
  const auto look = [](Probe& asked, Question what, SteadyTime until, Facts& into) -> Task<void> {
    auto round = co_await asked.ask(Question(), until);
    EXPECT_TRUE(round);
    auto facts = co_await asked.ask(std::move(what), until);
    if (facts) into = std::move(*facts);
  };
  Facts facts;
  tasks.spawn("look", look(**probe, std::move(question), clock.steady() + patience(), facts));
  while (tasks.size() > 0) io.run_one();
  return facts;
}

void finds_the_first_message_after_an_instant(const lab::Lab& lab) {
  const WallTime between = std::chrono::system_clock::now() + 5ms;
  kafka_client(lab, "produce orders --rate 1000 --count 60 --partition 0");
  const std::vector<OffsetQuestion> questions{
      {"orders", 0, WallTime(0s)}, {"orders", 0, between}, {"orders", 0, between + 1h}};
  const Facts facts = ask_by_hand(lab, Question(questions));
  ASSERT_EQ(facts.offsets.size(), 3U);
  EXPECT_EQ(facts.offsets[0].offset, 0U);
  EXPECT_EQ(facts.offsets[1].offset, 1000U) << "the first of the second batch";
  EXPECT_GE(facts.offsets[1].timestamp.value_or(WallTime()), between);
  EXPECT_FALSE(facts.offsets[2].offset);
}

void skips_transaction_markers_and_aborted_transactions(const lab::Lab& lab) {
  kafka_client(lab, "topic create payments --partitions 1 --copies 1");
  kafka_client(lab, "produce payments --rate 1000 --count 5 --transactional a");  // 0 to 4, its mark 5
  kafka_client(lab,
               "produce payments --rate 1000 --count 5 --transactional b --abort");  // 6 to 10, its mark 11
  const auto first = [&lab](std::uint64_t from) {
    const auto answers =
        ask_by_hand(lab, Question(std::vector<ReadQuestion>{{"payments", 0, from}})).first_readable;
    EXPECT_EQ(answers.size(), 1U) << from;
    return answers.empty() ? FirstReadable() : answers[0];
  };
  EXPECT_EQ(first(0).offset, 0U);
  EXPECT_EQ(first(3).offset, 3U);
  for (const std::uint64_t from : {5U, 6U, 8U, 11U, 12U}) {
    EXPECT_EQ(first(from).offset, std::nullopt) << from;
    EXPECT_EQ(first(from).until, 12U) << from;
  }
  kafka_client(lab, "produce payments --rate 1000 --count 1");
  EXPECT_EQ(first(5).offset, 12U);

  WatchedTarget watched(kKafka, kafka_options_of(lab), kPace);
  const Round round = watched.until(is_whole);
  ASSERT_NE(orders_in(round), nullptr);
  EXPECT_TRUE(orders_in(round)->may_have_transactions);
}

void the_canary_survives_the_death_of_a_broker(lab::Lab& lab) {
  const SteadyTime began = std::chrono::steady_clock::now();
  kafka_client(lab, "topic create canary --partitions 3 --copies 3");
  std::optional<WatchedTarget> target;
  auto& watched =
      target.emplace(kKafka, kafka_options_of(lab) + ", canary: {topic: canary, interval: 50ms}", kPace);
  const auto received = [](const Round& round) {
    return value(round, "quorumwatch_kafka_canary_received_total").value_or(0);
  };
  watched.until([&](const Round& round) { return received(round) >= 10; });
  expect_quiet(watched);
  ASSERT_TRUE(lab.kill("kafka-2"));
  const Round dead = watched.until([](const Round& round) { return !round.facts->unanswered.empty(); });
  const Round later =
      watched.until([&](const Round& round) { return received(round) >= received(dead) + 100; });
  EXPECT_EQ(value(later, "quorumwatch_kafka_canary_lost_total"), 0);
  EXPECT_EQ(value(later, "quorumwatch_kafka_canary_duplicated_total"), 0);
  EXPECT_EQ(value(later, "quorumwatch_kafka_canary_reordered_total"), 0);
  EXPECT_LT(value(later, "quorumwatch_kafka_canary_latency_seconds").value_or(1e9),
            seconds(later.finished - began));
  expect_alert(watched, "QuorumwatchPartitionsUnderReplicated");
  expect_alert(watched, "QuorumwatchQuorumAtRisk");
  EXPECT_FALSE(watched.on_call().raised("QuorumwatchCanaryLost"));
  target.reset();
  EXPECT_TRUE(kKafka.threads_ended(patience()));
}

// A cluster costs more CPU to start than all of these checks together, so they share one.
TEST(Kafka, ReadsOffsetsAndTransactionsAndItsCanarySurvivesABroker) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();
  lab::Lab lab;
  ASSERT_NO_FATAL_FAILURE(begin_kafka(lab, 3));
  reports_every_offset_as_a_consumer_sees_it(lab);
  finds_the_first_message_after_an_instant(lab);
  skips_transaction_markers_and_aborted_transactions(lab);
  // librdkafka is not instrumented: what its threads hand over looks like a race.
  if (!__has_feature(thread_sanitizer)) the_canary_survives_the_death_of_a_broker(lab);
}

/// A broker fails and recovers by these verbs of the lab; its partitions have no other replica.
void darkens_only_its_share(lab::Lab& lab, const std::string& fail, const std::string& recover) {
  SCOPED_TRACE(fail);
  WatchedTarget watched(kKafka, kafka_options_of(lab), kPace);
  watched.until(is_whole);
  expect_quiet(watched);
  const Round before = watched.until(is_whole);
  const auto truth = ends_in(before);
  const auto commits = commits_in(before, "shop");
  const std::string coordinator = before.facts->groups.at(0).coordinator;
  // A broker that leads partitions and does not coordinate the group, nor is the active controller.
  std::string victim;
  for (const auto& node : lab.nodes("kafka")) {
    if (node.endpoint() != coordinator && node.controller() != leader_of(before)) victim = node.name;
  }
  const std::string member = lab.node(victim).endpoint();
  ASSERT_TRUE(lab.run({fail, victim}));
  watched.set_timeout(4s);
  // Before and after the controller fences it.
  int fenced = 0;
  watched.until([&](const Round& dark) {
    EXPECT_TRUE(dark.success);
    fenced += value(dark, "quorumwatch_kafka_partitions_leaderless") > 0 ? 1 : 0;
    const auto ends = ends_in(dark);
    EXPECT_EQ(ends.size(), 4U) << "two of six partitions are its own" << reasons_in(dark);
    for (const auto& [partition, end] : ends) EXPECT_EQ(end, truth.at(partition));
    EXPECT_EQ(commits_in(dark, "shop"), commits);
    EXPECT_EQ(std::ranges::count(dark.facts->unanswered, member, &Unanswered::member), 1);
    EXPECT_EQ(value(dark, "quorumwatch_kafka_broker_up", "member", member), 0);
    EXPECT_EQ(value(dark, "quorumwatch_kafka_broker_up"), 2);
    return fenced == 2 || ::testing::Test::HasFailure();
  });
  expect_alert(watched, "QuorumwatchPartitionsLeaderless");
  ASSERT_TRUE(lab.run({recover, victim}));
  watched.set_timeout(kLongTimeout);
  // From when the brokers themselves count it in again and lead everything, one round may still lack
  // something.
  const auto is_back = [&](const Round& round) {
    return value(round, "quorumwatch_kafka_brokers") == 3 &&
           value(round, "quorumwatch_kafka_partitions_leaderless") == 0 &&
           value(round, "quorumwatch_kafka_broker_up", "member", member) == 1;
  };
  watched.until(is_back);
  const Round second = watched.round();
  EXPECT_EQ(ends_in(second), truth) << reasons_in(second);
  expect_resolved(watched,
                  {{"QuorumwatchUnplannedElections", "a controller that returns may force elections"}});
}

TEST(Kafka, AFrozenOrKilledBrokerDarkensOnlyItsShare) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();
  lab::Lab lab;
  ASSERT_NO_FATAL_FAILURE(begin_kafka(lab, 1));
  darkens_only_its_share(lab, "stop", "cont");
  darkens_only_its_share(lab, "kill", "start");
}

/// Forces elections of the controller, and compares the counters with the controllers' logs after each.
class ControllerFaults {
 public:
  explicit ControllerFaults(lab::Lab& lab)
      : lab_(lab), watched_(kKafka, kafka_options_of(lab), {.interval = 100ms, .timeout = kLongTimeout}) {
    settle();
    first_epoch_ = *seen_.begin();
    expect_quiet(watched_);
    settle();
  }

  /// The leader stops answering, so rounds find the others without one: the election is unplanned.
  void fail(const std::string& verb, const std::string& recover) {
    SCOPED_TRACE(verb);
    const Round before = last_;
    const std::string victim = node_of_controller(lab_, leader_of(before));
    ASSERT_TRUE(lab_.run({verb, victim}));
    watched_.set_timeout(1s);
    replace(leader_of(before));
    EXPECT_EQ(elections(last_, "unplanned"), elections(before, "unplanned") + 1);
    EXPECT_EQ(elections(last_, "unknown"), elections(before, "unknown"));
    until([&](const Round&) { return watched_.on_call().active().contains("QuorumwatchQuorumAtRisk"); });
    ASSERT_TRUE(lab_.run({recover, victim}));
    watched_.set_timeout(kLongTimeout);
    settle();
    compare_counts();
  }

  /// The old leader resigns one and a half fetch timeouts after the cut; the new one is elected after one.
  void cut() {
    const Round before = last_;
    const auto old = lab_.node(node_of_controller(lab_, leader_of(before)));
    const std::size_t roles_before = roles_of(old).size();
    ASSERT_TRUE(lab_.cut(old.name));
    // Requests for partitions may now hang, and must not delay the next round.
    watched_.set_timeout(500ms);
    until([](const Round&) { return true; });
    longest_gap_ = {};
    overlapping_rounds_ = 0;
    replace(old.controller());
    watched_.set_timeout(kLongTimeout);
    const auto roles = roles_of(old);
    ASSERT_GT(roles.size(), roles_before);
    const auto leaders = elected(lab_);
    const auto successor = leaders.upper_bound(roles[roles_before - 1].epoch);
    ASSERT_NE(successor, leaders.end());
    overlap_ = static_cast<double>(roles[roles_before].at - successor->second) / 1000;
    // After a split vote the successor comes too late for an overlap.
    if (overlapping_rounds_ >= 2) compare_overlap(before);
    ASSERT_TRUE(lab_.heal());
    settle();
    compare_counts();
  }

  bool proved_an_overlap() const { return proved_an_overlap_; }
  WatchedTarget& watched() { return watched_; }

 private:
  void until(const std::function<bool(const Round&)>& wanted) {
    watched_.until([&](const Round& round) {
      EXPECT_NE(value(round, "quorumwatch_split_brain", "kind", "unfenced"), 1);
      for (const auto& claim : round.facts->claims) {
        if (claim.follows && claim.tenure.epoch) seen_.insert(*claim.tenure.epoch);
      }
      longest_gap_ = std::max<Nanoseconds>(longest_gap_, round.finished - last_.started);
      overlapping_rounds_ += value(round, "quorumwatch_leaders") == 2 ? 1 : 0;
      last_ = round;
      return wanted(round);
    });
  }

  void replace(const std::string& old) {
    until([&](const Round& round) {
      return value(round, "quorumwatch_leaders") == 1 && !leader_of(round).empty() && leader_of(round) != old;
    });
  }

  /// All controllers follow the leader that was elected last.
  void settle() {
    until([&](const Round& round) {
      if (!is_whole(round)) return false;
      const auto newest = elected(lab_).rbegin()->first;
      return std::ranges::all_of(round.facts->claims, [&](const auto& claim) {
        return claim.follows && claim.tenure.epoch == newest;
      });
    });
  }

  /// Each epoch counts exactly once: as an election if a controller named its leader in some round, otherwise
  /// as failed. A controller that returns with a higher epoch can depose a leader between two rounds.
  void compare_counts() {
    const auto logged = elected(lab_);
    for (const auto epoch : seen_) EXPECT_TRUE(logged.contains(epoch)) << "no leader in epoch " << epoch;
    EXPECT_EQ(count(last_, "quorumwatch_leader_elections_total"),
              static_cast<double>(logged.rbegin()->first - first_epoch_));
    EXPECT_EQ(elections(last_, "unplanned") + elections(last_, "unknown"),
              static_cast<double>(seen_.size() - 1));
    EXPECT_EQ(elections(last_, "planned"), 0);
  }

  void compare_overlap(const Round& before) {
    const double lower =
        value(last_, "quorumwatch_split_brain_overlap_seconds", "bound", "lower").value_or(-1);
    const double upper =
        value(last_, "quorumwatch_split_brain_overlap_seconds", "bound", "upper").value_or(-1);
    EXPECT_GT(lower, 0);
    // The logs count whole milliseconds, and a role is logged just after it is taken.
    EXPECT_LE(lower, overlap_ + 0.05);
    EXPECT_GE(upper, overlap_ - 0.05);
    EXPECT_LE(upper - lower, 2 * seconds(longest_gap_));
    constexpr std::string_view kOverlaps = "quorumwatch_split_brain_overlaps_total";
    EXPECT_EQ(count(last_, kOverlaps, "kind", "fenced"), count(before, kOverlaps, "kind", "fenced") + 1);
    EXPECT_TRUE(watched_.on_call().raised("QuorumwatchStaleLeader"));
    proved_an_overlap_ = true;
  }

  lab::Lab& lab_;
  WatchedTarget watched_;
  Round last_;
  std::set<std::uint64_t> seen_;  ///< epochs whose leader a controller has named
  std::uint64_t first_epoch_ = 0;
  Nanoseconds longest_gap_{};  ///< from the start of a round to the end of the next
  double overlap_ = 0;         ///< seconds, by the logs
  int overlapping_rounds_ = 0;
  bool proved_an_overlap_ = false;
};

TEST(Kafka, CountsEachElectionOfAControllerOnceAndProvesTheOverlapOfACut) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();
  lab::Lab lab;
  ASSERT_NO_FATAL_FAILURE(begin_kafka(lab, 3));
  ControllerFaults faults(lab);
  const char* const wanted = std::getenv("QW_CONTROLLER_FAULTS");
  for (std::uint64_t i = 0; i < parse_uint64(wanted == nullptr ? "" : wanted).value_or(3) && !HasFailure();
       ++i) {
    faults.watched().on_call().separate_failovers();
    if (i % 3 == 0) faults.fail("kill", "start");
    if (i % 3 == 1) faults.fail("stop", "cont");
    if (i % 3 == 2) faults.cut();
  }
  for (int i = 0; i < 6 && !faults.proved_an_overlap() && !HasFailure(); ++i) {
    faults.watched().on_call().separate_failovers();
    faults.cut();
  }
  EXPECT_TRUE(faults.proved_an_overlap());
  expect_quiet(faults.watched(), {{"QuorumwatchUnplannedElections", "the test forces them"},
                                  {"QuorumwatchElectionStorm", "the test forces the elections"}});
}

/// An unsecured token, as Kafka's own handler for tests takes it.
std::string unsecured_token() {
  const auto encode = [](const std::string& text) {
    return std::string(trim(shell("printf %s '" + text + "' | base64 -w0 | tr '+/' '-_' | tr -d =")));
  };
  const auto now = std::chrono::system_clock::now().time_since_epoch() / 1s;
  return encode(R"({"alg":"none"})") + "." +
         encode(fmt::format(R"({{"sub":"monitor","iat":{},"exp":{}}})", now - 10, now + 3600)) + ".";
}

TEST(Kafka, LogsInByEveryMechanismOverTls) {
  QW_NEED_LAB();
  QW_NEED_KAFKA();
  lab::Lab lab;
  const auto up = lab.up({"kafka", "--nodes", "1", "--sasl", "--tls"});
  ASSERT_TRUE(up) << up.error().message();
  const auto file = [&lab](const std::string& name, const std::string& content) {
    std::ofstream(lab.directory() / name) << content;
    return (lab.directory() / name).string();
  };
  const std::string password = "username: monitor, password_file: " + file("password", "lab-monitor");
  const std::string tls = ", tls: {ca_file: " + lab.certificate("ca.crt") + "}";
  for (const std::string mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"}) {
    const bool bearer = mechanism == "OAUTHBEARER";
    const std::string how = bearer ? "token_file: " + file("token", unsecured_token()) : password;
    WatchedTarget watched(
        kKafka, fmt::format("{}{}, sasl: {{mechanism: {}, {}}}", kafka_options_of(lab), tls, mechanism, how),
        {.interval = 500ms, .timeout = 30s});
    const Round round = watched.round();
    EXPECT_TRUE(round.facts->unanswered.empty()) << mechanism << reasons_in(round);
    EXPECT_EQ(value(round, "quorumwatch_kafka_broker_up"), 1) << mechanism;
    EXPECT_EQ(value(round, "quorumwatch_leaders"), 1) << mechanism;
    expect_quiet(watched);
  }
  for (const std::string mechanism : {"PLAIN", "SCRAM-SHA-512"}) {
    WatchedTarget stranger(kKafka,
                           fmt::format("{}{}, sasl: {{mechanism: {}, username: monitor, password_file: {}}}",
                                       kafka_options_of(lab), tls, mechanism, file("wrong", "wrong-word")),
                           {.interval = 500ms, .timeout = 30s});
    const Round refused = stranger.round();
    EXPECT_FALSE(refused.success);
    ASSERT_FALSE(refused.facts->unanswered.empty());
    EXPECT_EQ(refused.facts->unanswered[0].error.kind(), ErrorKind::rejected) << reasons_in(refused);
    EXPECT_FALSE(refused.reason.contains("wrong-word"));
    expect_alert(stranger, "QuorumwatchTargetDown");
  }
  WatchedTarget plain(kKafka, kafka_options_of(lab), {.interval = 500ms, .timeout = 1s});
  EXPECT_FALSE(plain.round().success) << "a TLS listener that is spoken to without TLS";
}

}  // namespace
}  // namespace qw::probes
