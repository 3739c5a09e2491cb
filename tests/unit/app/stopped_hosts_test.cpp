#include "daemon/app/stopped_hosts.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <random>

#include "probes/common/members/failover_requirements.hpp"
#include "probes/signals/redundancy/redundancy.hpp"

namespace qw {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

/// The first member is a primary without automatic failover.
Facts primary_and_replicas(const std::vector<std::string>& members) {
  Facts facts;
  for (const auto& member : members) facts.responded.push_back({member});
  probes::add_external_failover(members.front(), false, {}, facts.requirements);
  return facts;
}

struct StopSite {
  HostEvidence evidence{.own = {{"10.0.0.99", "172.17.0.1"}, "monitor"}};
  Facts facts = primary_and_replicas({"10.0.0.1:6379", "10.0.0.2:6379"});
  HostSet pinged;

  std::string stop(const std::string& host) const {
    Round round;
    round.success = true;
    round.facts = Facts(facts);
    round.facts->traits.lists_risks = true;
    Tuning tuning;
    tuning.hosts = std::make_shared<const HostNames>(evidence.configured);
    round.tuning = std::make_shared<const Tuning>(tuning);
    const auto risks = signals::Redundancy().observe(round, {});
    const StoppedHosts stopped(evidence, std::span(&host, 1), {{TargetId(), risks}}, pinged);
    if (!stopped.is_known(host)) return "unidentified";
    const auto outcome = stopped.predict(*risks).value_or(StopOutcome());
    return fmt::format("{}: {}", kStopAnswerNames.at(std::to_underlying(outcome.answer)), outcome.reason);
  }
};

class StoppedHostsTest : public ::testing::Test, protected StopSite {};

TEST_F(StoppedHostsTest, ResolvesTheNamesInHosts) {
  evidence.configured = {{"a.example", "db-1"}, {"b.example", "db-2"}};
  EXPECT_THAT(stop("db-1"), StartsWith("unknown"));
  evidence.lookups = {{"a.example", {"10.0.0.1"}}, {"b.example", {"10.0.0.2"}}};
  for (const auto* name : {"DB-1", "a.example.", "::ffff:10.0.0.1"})
    EXPECT_THAT(stop(name), StartsWith("no"));
  EXPECT_THAT(stop("db-2"), StartsWith("yes"));
  EXPECT_EQ(stop("10.0.0"), "unidentified");
}

TEST_F(StoppedHostsTest, AHostWithoutMembersNeedsEveryMemberPlaced) {
  pinged = {"worker", "10.9.0.1"};
  evidence.configured = {{"10.0.0.2", "db-2"}};
  EXPECT_THAT(stop("worker"), ::testing::AllOf(StartsWith("unknown"), HasSubstr("runs 10.0.0.1:6379;"),
                                               HasSubstr(R"(["10.0.0.1"])")));
  evidence.configured["10.0.0.1"] = "db-1";
  EXPECT_THAT(stop("worker"), StartsWith("yes"));
  EXPECT_THAT(stop("10.9.0.1"), StartsWith("unknown")) << "this may be another address of db-1";
}

TEST_F(StoppedHostsTest, MembersOnTheSamePortNeedNoEntry) {
  EXPECT_THAT(stop("10.0.0.2"), StartsWith("yes"));
  facts.responded.push_back({"10.9.0.1:26379"});
  EXPECT_THAT(stop("10.9.0.1"), StartsWith("unknown"));
}

TEST_F(StoppedHostsTest, TheMachineItselfOrKubernetesProvidesTheAddresses) {
  EXPECT_THAT(stop("monitor"), StartsWith("yes"));
  evidence.nodes = {{"node-1", {"10.0.0.1"}}, {"node-3", {"10.0.0.3"}}};
  EXPECT_THAT(stop("node-1"), StartsWith("no"));
  EXPECT_THAT(stop("node-3"), StartsWith("yes"));
  facts.responded.push_back({"unresolved.example:6379"});
  EXPECT_THAT(stop("node-3"), StartsWith("unknown"));
}

TEST_F(StoppedHostsTest, ALoopbackNameMeansTheCaller) {
  EXPECT_EQ(stop("localhost"), "unidentified");
  evidence.caller = {"db-1", "10.0.0.1"};
  for (const auto* name : {"localhost", "LOCALHOST.", "127.0.1.1", "::1", "db-1"})
    EXPECT_THAT(stop(name), StartsWith("no"));
  facts = primary_and_replicas({"127.0.0.1:6379"});
  evidence.caller = {"worker", "10.0.0.3", "172.17.0.1"};
  EXPECT_THAT(stop("localhost"), StartsWith("yes"));
  evidence.caller = {"monitor", "10.0.0.99", "172.17.0.1"};
  EXPECT_THAT(stop("localhost"), StartsWith("no"));
  facts = primary_and_replicas({"127.0.1.1:6379"});
  EXPECT_THAT(stop("localhost"), StartsWith("unknown"));
}

TEST_F(StoppedHostsTest, ALabHasOneLoopbackAddressForEachHost) {
  pinged = {"127.0.0.3", "127.0.0.1", "127.0.1.1"};
  facts = primary_and_replicas({"127.0.0.2:6379"});
  EXPECT_THAT(stop("127.0.0.3"), StartsWith("yes"));
  for (const auto* name : {"127.0.0.1", "127.0.1.1", "monitor"})
    EXPECT_THAT(stop(name), StartsWith("unknown"));
  facts = primary_and_replicas({"localhost:6379"});
  EXPECT_THAT(stop("127.0.0.3"), StartsWith("unknown"));
}

TEST_F(StoppedHostsTest, TwoDomainsAreTwoHosts) {
  facts = primary_and_replicas({"db-1.prod:1", "db-2:1"});
  evidence.lookups = {{"db-2", {"10.0.0.2"}}, {"db-2.prod", {"10.0.0.2"}}};
  EXPECT_EQ(stop("db-2.staging"), "unidentified");
  EXPECT_THAT(stop("db-2.prod"), StartsWith("yes"));
  EXPECT_THAT(stop("db-1"), StartsWith("no"));
}

TEST_F(StoppedHostsTest, AManagedServiceRunsElsewhere) {
  pinged = {"worker"};
  facts.traits.managed_service = true;
  EXPECT_THAT(stop("worker"), StartsWith("yes"));
  facts = primary_and_replicas({"b-1.events.c2.kafka.eu-west-1.amazonaws.com:9098"});
  facts.requirements.push_back(probes::unverified(risk::kQuorum, "hidden controllers", ""));
  EXPECT_THAT(stop("worker"), StartsWith("yes"));
  facts = primary_and_replicas({"ec2-10-0-0-1.eu-west-1.compute.amazonaws.com:6379"});
  EXPECT_THAT(stop("worker"), StartsWith("unknown"));
}

/// Up to five members on four machines. Each member has its own address, and may be listed by a name.
StopSite random_stop_site(std::mt19937& random) {
  StopSite site;
  site.facts = Facts();
  std::vector<RequiredMember> members(1 + (random() % 5));
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto machine = random() % 4;
    const auto address = fmt::format("10.1.{}.{}", i, machine), name = fmt::format("server{}.example", i);
    site.evidence.lookups[name] = {address};
    site.evidence.configured[random() % 2 == 0 ? name : address] = fmt::format("db-{}", machine);
    members[i] = {(random() % 2 == 0 ? name : address) + ":1",
                  random() % 4 == 0 ? Readiness::behind : Readiness::ready};
    site.facts.responded.push_back({members[i].member});
  }
  site.pinged = {"db-0"};
  if (random() % 2 == 0) {
    site.facts.requirements = {probes::majority_of(members)};
    site.facts.memberships.push_back({.member = members[0].member,
                                      .asked = {},
                                      .lineage = {},
                                      .voters = static_cast<unsigned>(members.size())});
  } else {
    probes::add_external_failover(members[0].member, random() % 2 == 0, {members.begin() + 1, members.end()},
                                  site.facts.requirements);
  }
  return site;
}

void remove_stop_evidence(std::mt19937& random, StopSite& site) {
  const auto sometimes = [&random](const auto&) { return random() % 4 == 0; };
  std::erase_if(site.evidence.configured, sometimes);
  std::erase_if(site.evidence.lookups, sometimes);
  auto& facts = site.facts;
  const bool has_voters = facts.requirements[0].trigger.empty();
  if (has_voters) std::erase_if(facts.responded, sometimes);
  std::erase_if(facts.memberships, sometimes);
  for (auto& requirement : facts.requirements) {
    for (auto& member : requirement.members) {
      if (sometimes(member)) member.readiness = Readiness::unknown;
      if (sometimes(member)) member.member = "a node ID";
    }
  }
  if (sometimes(facts))
    facts.requirements = {probes::unverified(has_voters ? risk::kQuorum : risk::kService, "denied", "grant",
                                             has_voters ? "" : facts.requirements[0].trigger)};
}

TEST(StopEvidence, RemovingFactsNamesOrPermissionsNeverTurnsNoIntoYes) {
  unsigned refused = 0, allowed = 0;
  for (unsigned seed = 0; seed < 1'500; ++seed) {
    std::mt19937 random(seed);
    auto site = random_stop_site(random);
    const auto answer = site.stop("db-0");
    allowed += answer.starts_with("yes") ? 1 : 0;
    if (!answer.starts_with("no")) continue;
    ++refused;
    for (int step = 0; step < 4; ++step) {
      remove_stop_evidence(random, site);
      ASSERT_THAT(site.stop("db-0"), ::testing::Not(StartsWith("yes"))) << "seed " << seed;
    }
  }
  EXPECT_GT(refused, 200U);
  EXPECT_GT(allowed, 200U);
}

}  // namespace
}  // namespace qw
