// What is claimed, and above all what is not. tests/replay/causes_test.py replays the faults of real servers.
#include "daemon/alerting/causes/finder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <thread>

#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::causes {
namespace {

using std::chrono::seconds;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Not;

constexpr MetricFamily gauge(std::string_view name) {
  return {.name = name, .type = MetricType::gauge, .help = "", .labels = ""};
}
constexpr auto kUp = gauge(metric::kMemberUp), kState = gauge(metric::kClockState),
               kOutlier = gauge(metric::kClockOutlier), kOwnOutlier = gauge(metric::kClockOwnOutlier),
               kOffset = gauge(metric::kClockOffsetSeconds), kLoss = gauge(metric::kRttLossRatio),
               kSlow = gauge(metric::kRttSlow), kHeld = gauge(metric::kRttPeerHeldSeconds),
               kRtt = gauge(metric::kRttSeconds), kConfirmed = gauge(metric::kRttLossConfirmed),
               kRejects = gauge(metric::kCertificateRefusedSeconds);

/// The clusters "one" (port 1) and "two" (port 2) on the hosts a, b and c, led by a.
class Estate : public testing::Test {
 protected:
  void add_member(const std::string& member, Round& round, Samples& samples) {
    const auto failure = failures_.find(member);
    samples.add(kUp, failure == failures_.end() ? 1 : 0, {{"member", member}});
    if (failure != failures_.end()) {
      round.facts->unanswered.push_back(
          {.member = member, .asked = {}, .error = Error(failure->second, "").at(failed_step_)});
      return;
    }
    const auto leader = clusters_.at(round.target.name).front();
    auto& claim = round.facts->claims.emplace_back();
    claim.member = member;
    claim.claim = member == leader ? Claim::leader : Claim::not_leader;
    claim.follows = leader;
    auto& position = round.facts->positions.emplace_back();
    position.member = member;
    position.role = member == leader ? Role::leader : Role::replica;
    position.link = links_down_.contains(member) ? Link::down : Link::up;
    claim.hears_leader = position.link == Link::up;
    position.lineage = "only";
    if (claim.hears_leader && !failures_.contains(leader))
      positions_[member] = static_cast<std::uint64_t>(now_.time_since_epoch() / seconds(1));
    position.position = positions_[member];
    more_(member, round, samples);
  }

  Round round_of(const std::string& name) {
    Round round;
    round.target = {.system = "toy", .name = name};
    round.at = WallTime(now_.time_since_epoch());
    round.started = now_;
    round.finished = now_ + seconds(1);
    round.tuning = tuning_;
    round.facts->traits.own_host = own_host_;
    Samples samples("toy", name);
    for (const auto& member : clusters_.at(name)) add_member(member, round, samples);
    round.samples = samples.take();
    round.layout = samples.layout();
    return round;
  }

  void probe(const std::string& name) {
    if (auto series = finder_.on_round(round_of(name)).series) series_ = std::move(series);
    now_ += seconds(2);
  }
  void run(int rounds) {
    for (int i = 0; i < rounds; ++i) {
      for (const auto& [name, members] : clusters_) probe(name);
    }
  }
  void fail_host(const std::string& host, ErrorKind kind = ErrorKind::timeout) {
    failures_[host + ":1"] = failures_[host + ":2"] = kind;
  }

  /// Reports that 40% of the packets to a member are lost.
  static void add_loss(const std::string& member, Round& round, Samples& samples) {
    auto& train = round.facts->trains.emplace_back();
    train.member = member;
    train.sent = 10;
    train.received = 6;
    samples.add(kLoss, 0.4, {{"member", member}});
    samples.add(kConfirmed, 1, {{"member", member}});
  }

  std::vector<std::string> found() const {
    std::vector<std::string> out;
    for (const auto& cause : finder_.causes())
      out.push_back(std::string(name(cause.kind)) + " " + (cause.member.empty() ? cause.host : cause.member));
    return out;
  }
  /// The explained members, and the names of the targets that are explained as a whole.
  std::set<std::string> explained() const {
    std::set<std::string> out;
    for (const auto& [series, value] : series_->samples) {
      const auto member = series->labels.get("member");
      if (series->family->name == metric::kCauseSymptomSeconds)
        out.emplace(member.empty() ? series->labels.get("target") : member);
    }
    return out;
  }

  std::map<std::string, std::vector<std::string>> clusters_{{"one", {"a:1", "b:1", "c:1"}},
                                                            {"two", {"a:2", "b:2", "c:2"}}};
  std::map<std::string, ErrorKind> failures_;
  ErrorStep failed_step_ = ErrorStep::unknown;
  std::set<std::string> links_down_;
  std::map<std::string, std::uint64_t> positions_;
  std::function<void(const std::string&, Round&, Samples&)> more_ = [](const auto&, auto&, auto&) {};
  std::string own_host_;
  TuningPtr tuning_;
  SteadyTime now_{std::chrono::hours(1)};
  Finder finder_;
  RoundPtr series_;
};

TEST_F(Estate, AnUnreachableHostIsACauseFromTheSecondRound) {
  run(2);
  fail_host("c");
  run(1);
  EXPECT_THAT(found(), IsEmpty());
  run(1);
  EXPECT_THAT(found(), ElementsAre("host_unreachable c"));
  EXPECT_THAT(explained(), ElementsAre("c:1", "c:2", "one", "two"));
}

TEST_F(Estate, ADeadHostExplainsALoadBalancerThatHasLostNoOtherServer) {
  clusters_["edge"] = {"p:80", "q:80"};
  run(2);
  fail_host("c");
  more_ = [](const std::string& member, Round& round, Samples&) {
    if (round.target.name != "edge") return;
    auto& backend = round.facts->backends.emplace_back();
    backend.member = member;
    backend.servers = {
        {.health = member == "p:80" ? ServerHealth::up : ServerHealth::down, .address = "b:8080"},
        {.health = ServerHealth::down, .address = "c:8080"}};
  };
  run(3);
  EXPECT_THAT(found(), ElementsAre("host_unreachable c"));
  EXPECT_THAT(explained(), Contains("p:80"));
  EXPECT_THAT(explained(), Not(Contains("q:80")));
}

TEST_F(Estate, ACauseOfDamageIsSaidToHaveEndedOnlyWhenItHas) {
  static constexpr auto kTolerated = gauge(metric::kQuorumFailuresTolerated);
  const auto reasons = [this] {
    std::set<std::string> out;
    for (const auto& [series, value] : series_->samples) {
      if (series->family->name == metric::kCauseOfDamageInfo) out.emplace(series->labels.get("reason"));
    }
    return out;
  };
  run(2);
  fail_host("c");
  more_ = [](const std::string& member, Round&, Samples& samples) {
    if (member == "a:1") samples.add(kTolerated, -1);
  };
  run(3);
  ASSERT_THAT(reasons(), ElementsAre(testing::StartsWith("Host c is")));
  more_ = [](const auto&, auto&, auto&) {};
  run(3);
  EXPECT_THAT(reasons(), ElementsAre(testing::StartsWith("Host c is")));
  failures_.clear();
  run(3);
  EXPECT_THAT(reasons(), ElementsAre(testing::StartsWith("This followed a fault that has ended: Host c")));
}

TEST_F(Estate, OnlyAFaultThatPrecededASplitBrainIsItsCause) {
  static constexpr auto kSplit = gauge(metric::kSplitBrain);
  const auto is_named = [this] {
    return std::ranges::any_of(series_->samples, [](const Sample& sample) {
      return sample.series->family->name == metric::kCauseOfDamageInfo &&
             sample.series->labels.get("target") == "one";
    });
  };
  const auto split = [](const std::string& member, Round&, Samples& samples) {
    if (member == "b:1") samples.add(kSplit, 1);
  };
  run(2);
  more_ = split;
  run(10);
  fail_host("a");
  run(5);
  ASSERT_THAT(found(), Contains("host_unreachable a"));
  EXPECT_FALSE(is_named());

  more_ = [](const auto&, auto&, auto&) {};
  failures_.clear();
  run(100);
  fail_host("a");
  run(3);
  more_ = split;
  run(10);
  EXPECT_TRUE(is_named());
}

TEST_F(Estate, OneLostVoterOfThreeIsNotTheCauseOfALostQuorum) {
  static constexpr auto kTolerated = gauge(metric::kQuorumFailuresTolerated),
                        kVoters = gauge(metric::kQuorumMembers);
  more_ = [](const std::string& member, Round&, Samples& samples) {
    if (!member.starts_with("b:")) return;
    samples.add(kTolerated, -1);
    samples.add(kVoters, 3);
  };
  const auto can_damage = [this] { return finder_.causes().at(0).affected.at(0).can_damage; };
  run(2);
  fail_host("a");
  run(3);
  ASSERT_THAT(found(), ElementsAre("host_unreachable a"));
  EXPECT_FALSE(can_damage());
  fail_host("c");
  run(3);
  EXPECT_TRUE(can_damage());
}

TEST_F(Estate, TheReplicasOfAnUnreachableLeaderAreExplained) {
  run(2);
  fail_host("a");
  links_down_ = {"b:1", "c:1"};
  run(2);
  EXPECT_THAT(found(), IsEmpty()) << "the replicas have received data recently";
  run(2);
  ASSERT_THAT(found(), ElementsAre("host_unreachable a"));
  EXPECT_EQ(finder_.causes()[0].summary, "Host a is down or cut off.");
  EXPECT_THAT(finder_.causes()[0].affected[0].dependents, ElementsAre("b:1", "c:1"));
}

TEST_F(Estate, AMemberIsReachedByPeersOnlyIfOneProbedItAfterItFailedHere) {
  std::optional<SteadyTime> peer_probed;
  more_ = [&](const std::string& member, Round& round, Samples&) {
    if (member != "b:2" || !peer_probed) return;
    round.facts->observations.push_back({.origin = "b",
                                         .observer = "b",
                                         .system = "toy",
                                         .target = "one",
                                         .member = "a:1",
                                         .host = "a",
                                         .step = Step::request,
                                         .since = *peer_probed - seconds(30),
                                         .at = *peer_probed});
  };
  run(5);
  peer_probed = now_;
  failures_["a:1"] = ErrorKind::timeout;
  run(1);
  EXPECT_THAT(finder_.reached_by_peers(), IsEmpty());

  peer_probed = now_;
  run(1);
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_EQ(finder_.reached_by_peers(), (ReachedMembers{{{"toy", "one"}, "a:1"}}));

  run(6);
  EXPECT_THAT(finder_.reached_by_peers(), IsEmpty()) << "the peer's probe is too old";
}

TEST_F(Estate, PeersThatStillReachTheHostAreBelievedOnlyAfterTheirOwnTimeout) {
  run(2);
  fail_host("a");
  run(5);
  EXPECT_EQ(finder_.causes().at(0).summary, "Host a is unreachable.");
  run(25);
  EXPECT_EQ(finder_.causes().at(0).summary,
            "Host a is unreachable from quorumwatch, but its peers still reach it.");
}

TEST_F(Estate, ARefusalOrARejectionProvesThatTheHostIsUp) {
  for (const auto kind : {ErrorKind::refused, ErrorKind::rejected, ErrorKind::protocol}) {
    failures_ = {{"c:1", ErrorKind::timeout}, {"c:2", kind}};
    run(12);
    EXPECT_THAT(found(), Contains("process_unresponsive c:1")) << name(kind);
    EXPECT_THAT(found(), Not(Contains("host_unreachable c"))) << name(kind);
  }
}

TEST_F(Estate, OneEndpointIsNoEvidenceAboutItsHost) {
  clusters_["two"] = {"a:1", "b:1", "c:1"};
  fail_host("c");
  run(4);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, TwoEndpointsOfOneTargetMayBeOneProcess) {
  clusters_ = {{"one", {"a:1", "a:2", "b:1", "b:2", "c:1", "c:2"}}};
  fail_host("c");
  run(4);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, ATargetWithAnotherFaultIsNotExplainedAsAWhole) {
  fail_host("c");
  failures_["b:1"] = ErrorKind::rejected;
  run(4);
  EXPECT_THAT(explained(), ElementsAre("c:1", "c:2", "two"));
}

TEST_F(Estate, TwoFaultsAreTwoCauses) {
  run(1);
  fail_host("c");
  failures_["b:1"] = ErrorKind::refused;
  run(3);
  EXPECT_THAT(found(), ElementsAre("host_unreachable c")) << "the rest of b may be about to follow";
  run(3);
  ASSERT_THAT(found(), ElementsAre("host_unreachable c", "process_unresponsive b:1"));
  EXPECT_EQ(finder_.causes()[1].summary,
            "The toy endpoint b:1 refuses connections, but its host b responds.");
}

TEST_F(Estate, AMemberOnTheIsolatedHostIsExplainedWhileItRejoins) {
  own_host_ = "c";
  run(2);
  fail_host("a");
  fail_host("b");
  // Like a ZooKeeper server without a quorum.
  more_ = [](const std::string& member, Round& round, Samples&) {
    round.facts->positions.clear();
    round.facts->claims = {LeadershipClaim()};
    round.facts->claims[0].member = member;
    round.facts->claims[0].refuses_clients = true;
  };
  run(60);
  ASSERT_THAT(found(), ElementsAre("monitor_isolated c"));

  failures_.clear();
  more_ = [](const auto&, auto&, auto&) {};
  links_down_ = {"c:1"};
  run(20);
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(explained(), Contains("c:1"));
}

TEST_F(Estate, AnIsolatedMonitorBlamesNoHostBeforeOrAfter) {
  own_host_ = "a";
  run(2);
  fail_host("b");
  fail_host("c");
  std::set<std::string> ever;
  for (int i = 0; i < 12; ++i) {
    if (i == 6) failures_.clear();
    probe(i % 2 == 0 ? "one" : "two");
    for (const auto& cause : found()) ever.insert(cause);
  }
  EXPECT_THAT(ever, ElementsAre("monitor_isolated a"));
}

TEST_F(Estate, AnIsolatedMonitorBlamesOnlyTheHostsThatItLostWhileAnotherResponded) {
  own_host_ = "a";
  run(2);
  fail_host("b");
  run(10);
  ASSERT_THAT(found(), ElementsAre("host_unreachable b"));
  fail_host("c");
  run(20);
  EXPECT_THAT(found(), ElementsAre("monitor_isolated a", "host_unreachable b"));
  fail_host("b", ErrorKind::unreachable);
  run(20);
  EXPECT_THAT(found(), ElementsAre("monitor_isolated a", "host_unreachable b"));
}

TEST_F(Estate, ASingleUnreachableClusterDoesNotIsolateTheMonitor) {
  clusters_.erase("two");
  for (const auto* host : {"a", "b", "c"}) fail_host(host);
  run(4);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, AnOldReplyOfASlowTargetDoesNotDelayTheCause) {
  clusters_["slow"] = {"a:3", "b:3", "c:3"};
  run(1);
  clusters_.erase("slow");
  fail_host("c");
  run(5);
  EXPECT_THAT(found(), ElementsAre("host_unreachable c"));
}

TEST_F(Estate, ARepeatedClockReadingIsNoSignOfLife) {
  clusters_["ntp"] = {"a:3", "b:3", "c:3"};
  more_ = [read_at = now_](const std::string& member, Round& round, Samples&) {
    if (round.target.name != "ntp") return;
    auto& reading = round.facts->clocks.emplace_back();
    reading.member = member;
    reading.asked.sent = read_at;
    round.facts->positions.clear();
  };
  run(1);
  fail_host("c");
  run(2);
  EXPECT_THAT(found(), ElementsAre("host_unreachable c"));
}

TEST_F(Estate, LoopbackAndForwardedPortsAreNotJoined) {
  for (const std::string host : {"127.0.0.1", "proxy"}) {
    clusters_ = {{"one", {host + ":1", host + ":2", host + ":3"}}};
    failures_ = {{host + ":3", ErrorKind::refused}};
    run(12);
    EXPECT_THAT(found(), IsEmpty()) << host;
  }
}

TEST_F(Estate, HostsJoinsTheAddressesOfOneMachine) {
  clusters_["two"].back() = "c.example:2";
  failures_ = {{"c:1", ErrorKind::timeout}, {"c.example:2", ErrorKind::unreachable}};
  run(3);
  EXPECT_THAT(found(), IsEmpty());
  Tuning tuning;
  tuning.hosts = std::make_shared<const HostNames>(HostNames{{"c", "db-3"}, {"c.example", "db-3"}});
  tuning_ = std::make_shared<const Tuning>(tuning);
  run(2);
  EXPECT_THAT(found(), ElementsAre("host_unreachable db-3"));
}

TEST_F(Estate, TheFirstNodeOfAMeshSharesItsHealthyPaths) {
  own_host_ = "a";
  more_ = [](const std::string& member, Round& round, Samples&) {
    if (member != "b:2") return;
    auto& train = round.facts->trains.emplace_back();
    train.member = member;
    train.sent = train.received = 10;
  };
  run(3);
  EXPECT_THAT(finder_.shared(), Contains(testing::Field(&Observation::step, Step::echo)));
}

TEST_F(Estate, AFullDiskLastsUntilTheReplicaThatReportedItReplicatesAgain) {
  static constexpr auto kDiskFault = gauge(metric::kMemberDiskFault);
  run(2);
  bool reports = true;
  more_ = [&reports](const std::string& member, Round& round, Samples&) {
    if (reports && member == "c:1")
      round.facts->readings.push_back({&kDiskFault, {{"member", member}, {"kind", "full"}}, 1});
  };
  links_down_ = {"c:1"};
  run(12);
  ASSERT_THAT(found(), Contains("disk_fault c"));
  reports = false;
  run(30);
  EXPECT_THAT(found(), Contains("disk_fault c"));
  links_down_.clear();
  run(3);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, APartitionNeedsTwoClusters) {
  links_down_ = {"c:1"};
  run(3);
  EXPECT_THAT(found(), IsEmpty());
  links_down_.insert("c:2");
  run(7);
  EXPECT_THAT(found(), ElementsAre("host_partitioned c"));
}

TEST_F(Estate, ASingleLostLinkIsLocatedOnceOtherTrafficRulesOutThePath) {
  run(2);
  links_down_ = {"c:1"};
  run(12);
  ASSERT_THAT(found(), ElementsAre("member_isolated c:1"));
  EXPECT_EQ(
      finder_.causes()[0].summary,
      "The toy member c:1 is not exchanging data with a:1, although other traffic passes between a and c.");
  EXPECT_THAT(explained(), IsEmpty());
  finder_.forget({.system = "toy", .name = "two"});
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, AReplicaThatReceivesButDoesNotApplyHasAWorkingLink) {
  more_ = [](const std::string& member, Round& round, Samples&) {
    if (!member.starts_with("c:")) return;
    auto& replica = round.facts->positions.back();
    replica.source = round.facts->claims.front().member;
    replica.source_position = std::exchange(replica.position, 1) - 1;
  };
  run(15);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, AStoppedApplierIsNoLostConnection) {
  links_down_ = {"c:1", "c:2"};
  more_ = [](const std::string& member, Round& round, Samples&) {
    if (!member.starts_with("c:")) return;
    auto& writer = round.facts->writers.emplace_back();
    writer.member = member;
    auto& channel = writer.channels.emplace_back();
    channel.receives = true;
    channel.applies = false;
  };
  run(15);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, AnUnmovingPositionIsNotCalledABrokenLink) {
  more_ = [](const std::string& member, Round& round, Samples&) {
    if (member == "c:1") round.facts->positions.back().position = 1;
  };
  run(40);
  ASSERT_THAT(found(), ElementsAre("member_isolated c:1"));
  EXPECT_THAT(finder_.causes()[0].summary, testing::HasSubstr("c:1 is not applying changes from a:1"));
}

TEST_F(Estate, TheLinkOfACascadingReplicaEndsAtItsSource) {
  more_ = [this](const std::string& member, Round& round, Samples&) {
    if (links_down_.contains(member)) {
      round.facts->claims.back().follows.reset();
    } else if (member.starts_with("c:")) {
      round.facts->positions.back().source = "b" + member.substr(1);
    }
    round.facts->claims.back().votes = false;
  };
  run(2);
  links_down_ = {"c:1"};
  run(12);
  ASSERT_THAT(found(), ElementsAre("member_isolated c:1"));
  EXPECT_THAT(finder_.causes()[0].summary,
              testing::EndsWith("with b:1, although other traffic passes between b and c."));
}

TEST_F(Estate, ALeaderThatAllReplicasHaveLostIsPartitioned) {
  links_down_ = {"b:1", "c:1", "b:2", "c:2"};
  run(3);
  EXPECT_THAT(found(), IsEmpty()) << "host a may be about to go down";
  run(4);
  EXPECT_THAT(found(), ElementsAre("host_partitioned a"));
}

TEST_F(Estate, OfTwoHostsNeitherIsPartitioned) {
  for (auto& [name, members] : clusters_) members.pop_back();
  links_down_ = {"b:1", "b:2"};
  run(6);
  ASSERT_THAT(found(), ElementsAre("link_fault a"));
  EXPECT_EQ(finder_.causes()[0].peer, "b");
}

TEST_F(Estate, ARebootedHostHasTwoMinutesToRejoin) {
  fail_host("c");
  run(3);
  failures_.clear();
  links_down_ = {"c:1", "c:2"};
  run(25);
  EXPECT_THAT(found(), IsEmpty());
  run(10);
  EXPECT_THAT(found(), ElementsAre("host_partitioned c"));
}

TEST_F(Estate, ANewHostIsNotPartitionedDuringItsFirstSync) {
  run(2);
  clusters_["one"].back() = "d:1";
  clusters_["two"].back() = "d:2";
  links_down_ = {"d:1", "d:2"};
  run(100);
  EXPECT_THAT(found(), IsEmpty());
  links_down_.clear();
  run(1);
  links_down_ = {"d:1", "d:2"};
  run(7);
  EXPECT_THAT(found(), ElementsAre("host_partitioned d"));
}

TEST_F(Estate, SlowRoundsDoNotIsolateTheMonitor) {
  run(2);
  fail_host("b");
  fail_host("c");
  run(3);
  auto slow = round_of("one");
  slow.started += seconds(20);
  slow.finished += seconds(30);
  finder_.on_round(slow);
  EXPECT_THAT(found(), ElementsAre("host_unreachable b", "host_unreachable c"));
}

TEST_F(Estate, LossToAllPeersIsTheOwnLinkAndLossToOneIsAPath) {
  std::set<std::string> losing{"b:2", "c:2"}, confirmed = losing;
  own_host_ = "a";
  double held_seconds = 0.5;
  more_ = [&](const std::string& member, Round& round, Samples& samples) {
    if (!member.ends_with(":2")) return;
    auto& train = round.facts->trains.emplace_back();
    train.member = member;
    train.sent = 10;
    train.received = losing.contains(member) ? 6 : 10;
    // A machine that is merely busy loses no packets by itself.
    samples.add(kSlow, 1, {{"member", member}, {"part", "peer"}});
    samples.add(kHeld, held_seconds, {{"member", member}});
    samples.add(kLoss, confirmed.contains(member) ? 0.4 : 0, {{"member", member}});
    samples.add(kConfirmed, confirmed.contains(member) ? 1 : 0, {{"member", member}});
  };
  run(3);
  EXPECT_THAT(found(), IsEmpty()) << "starved peers drop packets themselves";
  held_seconds = 0.002;
  run(3);
  ASSERT_THAT(found(), ElementsAre("bad_path a"));
  EXPECT_EQ(finder_.causes()[0].summary, "The network link of host a loses packets.");
  losing = confirmed = {"b:2"};
  failures_["b:1"] = ErrorKind::timeout;
  run(8);
  EXPECT_THAT(found(), ElementsAre("bad_path b"));
  EXPECT_THAT(explained(), testing::IsSupersetOf({"a:1", "b:1", "one"}));
  losing.clear();
  failures_.clear();
  run(5);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, ALossyPathHasTheAddressesOfTheMeshAtBothEnds) {
  clusters_["two"] = {"mesh-b:2", "mesh-c:2"};
  own_host_ = "a";
  more_ = [this](const std::string& member, Round& round, Samples& samples) {
    if (!member.ends_with(":2")) return;
    round.facts->traits.own_host = "mesh-a";
    if (member == "mesh-b:2") return add_loss(member, round, samples);
    auto& train = round.facts->trains.emplace_back();
    train.member = member;
    train.sent = train.received = 10;
    if (now_ < SteadyTime(std::chrono::hours(1) + seconds(30))) return;
    // The peer has measured the same path, and passes back what this daemon has shared.
    for (const auto& [from, to] : {std::pair("mesh-a", "mesh-b"), std::pair("mesh-b", "mesh-a")}) {
      round.facts->observations.push_back({.origin = from,
                                           .observer = from,
                                           .system = "toy",
                                           .target = "two",
                                           .member = std::string(to) + ":2",
                                           .host = to,
                                           .step = Step::echo,
                                           .outcome = Outcome::lossy,
                                           .since = now_ - seconds(30),
                                           .at = now_,
                                           .value = 0.4});
    }
  };
  run(20);
  ASSERT_EQ(finder_.causes().size(), 1U);
  EXPECT_EQ(finder_.causes()[0].summary, "The network path between mesh-a and mesh-b loses packets.");
  EXPECT_THAT(explained(), Contains("mesh-b:2"));
}

TEST_F(Estate, ALossyLinkDoesNotBecomeAPathWhenAWitnessIsMissing) {
  std::set<std::string> pinged{"b:2", "c:2"};
  own_host_ = "a";
  more_ = [&](const std::string& member, Round& round, Samples& samples) {
    if (pinged.contains(member)) add_loss(member, round, samples);
  };
  run(3);
  ASSERT_THAT(found(), ElementsAre("bad_path a"));
  pinged.erase("c:2");
  run(8);
  EXPECT_THAT(found(), ElementsAre("bad_path a"));
}

TEST_F(Estate, ADaemonBehindABadLinkCannotJudgeItsClusters) {
  own_host_ = "a";
  more_ = [&](const std::string& member, Round& round, Samples& samples) {
    if (member != "b:2" && member != "c:2") return;
    auto& train = round.facts->trains.emplace_back();
    train.member = member;
    train.sent = train.received = 10;
    samples.add(kSlow, 1, {{"member", member}, {"part", "wire"}});
    samples.add(kRtt, 0.5, {{"member", member}});
  };
  const auto is_blind = [this] { return finder_.causes().at(0).find({"toy", "one"})->blind; };
  failures_["b:1"] = ErrorKind::timeout;
  run(8);
  ASSERT_THAT(found(), ElementsAre("bad_path a"));
  EXPECT_FALSE(is_blind() || finder_.causes()[0].critical);
  failures_["c:1"] = ErrorKind::timeout;
  run(3);
  EXPECT_TRUE(is_blind() && finder_.causes()[0].critical);
}

TEST_F(Estate, TheDaemonsOwnBadLinkExplainsTheLatencyOfMembersThatStillRespond) {
  own_host_ = "a";
  more_ = [](const std::string& member, Round& round, Samples& samples) {
    if (member == "b:2" || member == "c:2") add_loss(member, round, samples);
  };
  run(3);
  ASSERT_THAT(found(), ElementsAre("bad_path a"));
  const auto& cause = finder_.causes()[0];
  std::vector<Symptom> of_b;
  for (const auto& [symptom, member] : symptoms_of(cause, *cause.find({"toy", "one"}))) {
    if (member == "b:1") of_b.push_back(symptom);
  }
  EXPECT_THAT(of_b, Contains(Symptom::latency));
  EXPECT_THAT(of_b, Not(Contains(Symptom::reachability)));
}

TEST_F(Estate, TheDaemonsOwnLinkIsANewIncidentIfItFailsAgainAfterItsRepair) {
  own_host_ = "a";
  bool is_lossy = true;
  more_ = [&](const std::string& member, Round& round, Samples& samples) {
    if (is_lossy && (member == "b:2" || member == "c:2")) add_loss(member, round, samples);
  };
  run(3);
  ASSERT_THAT(found(), ElementsAre("bad_path a"));
  const auto first = finder_.causes()[0].incident;
  is_lossy = false;
  run(330);
  is_lossy = true;
  run(3);
  EXPECT_NE(finder_.causes().at(0).incident, first);
}

void add_clock(Samples& samples, const std::string& member, double offset, bool outlier) {
  samples.add(kState, offset != 0 ? 1 : 0, {{"member", member}, {"state", "proved_skewed"}});
  samples.add(kOffset, offset, {{"member", member}, {"source", "all"}});
  samples.add(kOutlier, outlier ? 1 : 0, {{"member", member}});
}

TEST_F(Estate, ASkewedClockNeedsAMajorityAndExplainsARejectedCertificate) {
  bool outlier = false;
  more_ = [&](const std::string& member, Round&, Samples& samples) {
    if (member == "b:1") add_clock(samples, member, -299.9, outlier);
    if (member == "b:2") samples.add(kRejects, 1, {{"member", member}});
  };
  run(3);
  EXPECT_THAT(found(), IsEmpty());
  outlier = true;
  run(2);
  EXPECT_THAT(finder_.causes().at(0).summary,
              testing::MatchesRegex("The clock of host b is about 5 minutes behind."));
  EXPECT_THAT(explained(), ElementsAre("b:1", "b:2", "one", "two"));
}

TEST_F(Estate, TheDaemonsOwnClockIsBlamedOnItsHostOrOnNone) {
  more_ = [](const std::string& member, Round&, Samples& samples) {
    const bool own = member.starts_with("a");
    add_clock(samples, member, own ? 0 : -300, own);
    if (own) samples.add(kOwnOutlier, 1);
  };
  run(3);
  EXPECT_THAT(found(), IsEmpty());
  own_host_ = "a";
  run(1);
  EXPECT_THAT(finder_.causes().at(0).summary,
              testing::MatchesRegex("The clock of host a is about 5 minutes ahead."));
  EXPECT_THAT(explained(), ElementsAre("a:1", "a:2", "b:1", "b:2", "c:1", "c:2", "one", "two"));
}

TEST_F(Estate, TheHostsOfAllTargetsVoteOnTheDaemonsOwnClock) {
  own_host_ = "a";
  // The hosts b and c follow the same wrong source, and are the majority of the cluster "one".
  more_ = [](const std::string& member, Round& round, Samples& samples) {
    const bool is_wrong = member.starts_with("b") || member.starts_with("c");
    add_clock(samples, member, is_wrong ? 300 : 0, is_wrong != (round.target.name == "one"));
    if (member == "a:1") samples.add(kOwnOutlier, 1);
  };
  clusters_["two"] = {"b:2", "d:2", "e:2"};
  run(3);
  EXPECT_THAT(found(), ElementsAre("clock_skewed b"));

  clusters_["two"] = {"a:2", "b:2", "d:2"};
  run(10);
  EXPECT_THAT(found(), ElementsAre("clock_skewed a")) << "two hosts against two overrule nothing";

  clusters_["two"] = {"d:2"};
  run(10);
  EXPECT_THAT(found(), ElementsAre("clock_skewed a")) << "a single server may share the daemon's clock";
}

TEST_F(Estate, AClockThatFailsAgainAfterItsRepairIsANewIncident) {
  double offset = 300;
  more_ = [&](const std::string& member, Round&, Samples& samples) {
    const bool is_wrong = member == "b:1" && offset != 0;
    add_clock(samples, member, is_wrong ? offset : 0, is_wrong);
  };
  run(3);
  const auto first = finder_.causes().at(0);
  offset = 0;
  run(300);
  offset = 300;
  run(3);
  EXPECT_NE(finder_.causes().at(0).incident, first.incident);
  EXPECT_GT(finder_.causes().at(0).since, first.since + std::chrono::minutes(15));
}

TEST_F(Estate, SymptomsStayFoldedForTwoMinutes) {
  fail_host("c");
  run(3);
  failures_.clear();
  run(28);
  EXPECT_THAT(found(), IsEmpty());
  EXPECT_THAT(explained(), Contains("c:1"));
  run(4);
  EXPECT_THAT(explained(), IsEmpty());
}

TEST_F(Estate, AFlappingHostIsOneIncident) {
  std::set<std::string> incidents;
  for (unsigned episode = 1; episode <= 3; ++episode) {
    fail_host("c");
    run(5);
    EXPECT_EQ(finder_.causes().at(0).episodes, episode);
    incidents.insert(finder_.causes().at(0).incident);
    failures_.clear();
    run(35);
    EXPECT_THAT(found(), IsEmpty());
  }
  EXPECT_EQ(incidents.size(), 1U);
}

TEST_F(Estate, TheLastEndpointsOfAReturningHostAreNoCause) {
  run(2);
  fail_host("c");
  run(10);
  failures_ = {{"c:1", ErrorKind::timeout}};
  for (int round = 0; round < 5; ++round) {
    run(1);
    EXPECT_THAT(found(), Not(Contains("process_unresponsive c:1"))) << round;
  }
  run(8);
  EXPECT_THAT(found(), ElementsAre("process_unresponsive c:1"));
}

TEST_F(Estate, AHostOfASingleClusterIsACauseIfItAcceptsNoConnections) {
  clusters_.erase("two");
  run(2);
  failures_["c:1"] = ErrorKind::timeout;
  failed_step_ = ErrorStep::connect;
  run(8);
  ASSERT_THAT(found(), ElementsAre("host_unreachable c"));
  EXPECT_EQ(finder_.causes()[0].summary, "Host c is unreachable, or a firewall blocks c:1.");
}

TEST_F(Estate, AServerThatAcceptsConnectionsAndHangsIsNotItsHost) {
  clusters_.erase("two");
  run(2);
  failures_["c:1"] = ErrorKind::timeout;
  failed_step_ = ErrorStep::request;
  run(12);
  EXPECT_THAT(found(), ElementsAre("process_unresponsive c:1"));
}

TEST_F(Estate, LookupsThatTimeOutAreNotBlamedOnTheNetwork) {
  run(2);
  for (const auto* host : {"a", "b", "c"}) fail_host(host);
  failed_step_ = ErrorStep::resolve;
  run(6);
  ASSERT_THAT(found(), ElementsAre("resolver_failing "));
  EXPECT_TRUE(finder_.causes()[0].critical);
}

TEST_F(Estate, RejectedLoginsInSeveralTargetsAreOneCause) {
  run(2);
  for (const auto* host : {"a", "b", "c"}) fail_host(host, ErrorKind::rejected);
  run(3);
  EXPECT_THAT(found(), ElementsAre("login_rejected "));
}

TEST_F(Estate, RejectedLoginsInOneTargetAreACauseThatLeavesTheAlertToTheTarget) {
  run(2);
  for (const auto* member : {"a:1", "b:1", "c:1"}) failures_[member] = ErrorKind::rejected;
  run(3);
  EXPECT_THAT(found(), ElementsAre("login_rejected "));
  std::set<std::string_view> families;
  for (const auto& [series, value] : series_->samples) families.insert(series->family->name);
  EXPECT_THAT(families, Contains(metric::kCauseInfo));
  EXPECT_THAT(families, Not(Contains(metric::kCauseSymptomSeconds)));
}

TEST_F(Estate, ARemovedTargetIsNoLongerEvidence) {
  fail_host("c");
  run(3);
  EXPECT_TRUE(finder_.forget({.system = "toy", .name = "two"}).changed);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, OnceNeedsOnlyOneRound) {
  fail_host("c");
  const std::vector<Round> rounds{round_of("one"), round_of("two")};
  EXPECT_EQ(find_in(rounds).at(0).summary, "Host c is unreachable.");
}

/// The daemon's host runs the leader of "one", and a replica of "two".
class EstateWithDisk : public Estate {
 protected:
  EstateWithDisk() {
    own_host_ = "a";
    clusters_["two"] = {"b:2", "a:2", "c:2"};
    more_ = [this](const std::string& member, Round& round, Samples&) {
      static constexpr auto kFree = gauge(metric::kHostFilesystemAvailableBytes),
                            kFault = gauge(metric::kMemberDiskFault);
      if (member == "a:1") round.facts->readings.push_back({&kFree, {{"name", "/data"}}, free_bytes_});
      if (member == reports_full_)
        round.facts->readings.push_back({&kFault, {{"kind", "full"}, {"member", member}}, 1});
    };
  }
  void stop_replica() {
    failures_["a:2"] = ErrorKind::refused;
    run(20);
  }
  void fill_for(int rounds) {
    run(2);
    free_bytes_ = 0;
    run(rounds);
  }

  double free_bytes_ = 100;
  std::string reports_full_;
};

TEST_F(EstateWithDisk, AFileSystemThatWasAlwaysFullExplainsNothing) {
  free_bytes_ = 0;
  run(3);
  stop_replica();
  EXPECT_THAT(found(), ElementsAre("process_unresponsive a:2"));
}

TEST_F(EstateWithDisk, AFileSystemThatFilledLongAgoExplainsNothing) {
  fill_for(100);
  stop_replica();
  EXPECT_THAT(found(), ElementsAre("process_unresponsive a:2"));
}

TEST_F(EstateWithDisk, AFileSystemThatHasJustFilledOnlyWarns) {
  fill_for(3);
  stop_replica();
  ASSERT_THAT(found(), ElementsAre("disk_fault a"));
  EXPECT_FALSE(finder_.causes().front().critical);
}

TEST_F(EstateWithDisk, AServersOwnReportPagesUntilThatServerRecovers) {
  reports_full_ = "a:2";
  run(3);
  stop_replica();
  ASSERT_THAT(found(), ElementsAre("disk_fault a"));
  EXPECT_TRUE(finder_.causes().front().critical);
  reports_full_.clear();
  failures_.clear();
  run(20);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, AReplicaThatIsPromotedByMistakeIsNotCutOff) {
  run(3);
  more_ = [](const std::string& member, Round& round, Samples&) {
    if (member != "c:1") return;
    round.facts->claims.back().claim = Claim::leader;
    round.facts->claims.back().follows.reset();
    round.facts->positions.back().role = Role::leader;
  };
  run(20);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, APendingSearchUsesItsSnapshotWhileRoundsContinue) {
  run(2);
  fail_host("c");
  run(1);
  probe("one");
  finder_.set_max_inline_members(0);
  probe("two");
  auto* const search = finder_.pending_search();
  ASSERT_NE(search, nullptr);
  {
    const std::jthread worker([search] { search->run(); });
    failures_.clear();
    run(3);
  }
  finder_.finish_search();
  EXPECT_THAT(found(), ElementsAre("host_unreachable c"));

  run(1);
  ASSERT_NE(finder_.pending_search(), nullptr);
  finder_.pending_search()->run();
  EXPECT_TRUE(finder_.finish_search().changed);
  EXPECT_THAT(found(), IsEmpty());
}

TEST_F(Estate, ALateResultDoesNotBringBackRemovedTargets) {
  run(2);
  fail_host("c");
  run(2);
  finder_.set_max_inline_members(0);
  run(1);
  for (const auto& [name, members] : clusters_) finder_.forget({.system = "toy", .name = name});
  ASSERT_NE(finder_.pending_search(), nullptr);
  finder_.pending_search()->run();
  EXPECT_TRUE(finder_.finish_search().changed);
  EXPECT_THAT(found(), IsEmpty());
}

}  // namespace
}  // namespace qw::causes
