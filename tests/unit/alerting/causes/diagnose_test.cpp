// How a cause is named when its observations fit more than one fault.
#include "daemon/alerting/causes/diagnose.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace qw::causes {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

/// The member "b:1" belongs to the target "1", and runs on the host "b".
class Naming : public testing::Test {
 protected:
  Observation& probe(const std::string& observer, const std::string& member, Step step, Outcome outcome) {
    return observations_.emplace_back(Observation{.origin = observer == site_.own ? "" : observer,
                                                  .observer = observer,
                                                  .system = "toy",
                                                  .target = member.substr(2),
                                                  .member = member,
                                                  .host = member.substr(0, 1),
                                                  .step = step,
                                                  .outcome = outcome,
                                                  .since = site_.now - std::chrono::minutes(2),
                                                  .at = site_.now});
  }
  void report(const std::string& reporter, const std::string& member, Step step, Outcome outcome) {
    auto& observation = probe(reporter.substr(0, 1), member, step, outcome);
    observation.origin.clear();
    observation.reporter = reporter;
  }
  void report_hung_disk(const std::string& host) {
    probe(host, host + ":host", Step::write, Outcome::disk_stalled).member.clear();
  }
  /// The replica on b receives heartbeats from its primary on a, but applies nothing.
  void stall(const std::string& target) {
    report("b:" + target, "a:" + target, Step::heartbeat, Outcome::succeeded);
    report("b:" + target, "a:" + target, Step::replicate, Outcome::stalled);
  }

  std::vector<Finding> findings() const {
    std::vector<const Observation*> pointers;
    pointers.reserve(observations_.size());
    for (const auto& observation : observations_) pointers.push_back(&observation);
    return diagnose(pointers, site_, {});
  }
  std::vector<std::string> summaries() const {
    std::vector<std::string> out;
    for (const auto& finding : findings()) out.push_back(finding.cause.summary);
    return out;
  }

  Site site_{.own = "a", .cluster_hosts = {"a", "b", "c"}, .now = SteadyTime(std::chrono::hours(1))};
  Observations observations_;
};

TEST_F(Naming, AServerThatClosesConnectionsDoesNotRefuseThem) {
  probe("a", "b:1", Step::connect, Outcome::refused).detail = "closed";
  probe("a", "b:2", Step::probe, Outcome::succeeded);
  EXPECT_THAT(summaries(), ElementsAre("The toy endpoint b:1 closes connections, but its host b responds."));
  EXPECT_THAT(findings().at(0).cause.evidence, Contains(HasSubstr("b:1 closes connections")));
}

TEST_F(Naming, ALossyPathHasItsRatio) {
  probe("a", "b:1", Step::echo, Outcome::lossy).value = 0.4;
  probe("a", "c:1", Step::echo, Outcome::succeeded);
  EXPECT_EQ(findings().at(0).cause.loss, 0.4);
}

TEST_F(Naming, ARefusalOutweighsTheTimeoutOfAnotherObserverInAnyOrder) {
  probe("a", "b:1", Step::connect, Outcome::timed_out);
  probe("c", "b:1", Step::connect, Outcome::refused);
  probe("c", "b:2", Step::probe, Outcome::succeeded);
  for (int order = 0; order < 2; ++order) {
    EXPECT_THAT(summaries(),
                ElementsAre("The toy endpoint b:1 refuses connections, but its host b responds."));
    std::ranges::reverse(observations_);
  }
}

TEST_F(Naming, AProbeFromTheMembersHostOutweighsARefusalByAFirewall) {
  probe("a", "b:1", Step::connect, Outcome::refused);
  probe("b", "b:1", Step::request, Outcome::timed_out);
  EXPECT_THAT(summaries(), ElementsAre(HasSubstr("b:1 hangs")));
}

TEST_F(Naming, AReportedDiskIsTheCauseOfStalledReplicasOnItsHost) {
  report_hung_disk("b");
  for (const auto* target : {"1", "2"}) {
    stall(target);
    EXPECT_THAT(
        summaries(),
        ElementsAre("Replication to or from host b stalls while a disk of that host is full or hangs."));
  }
  EXPECT_THAT(findings().at(0).cause.evidence, Contains(HasSubstr("file system")));
}

TEST_F(Naming, AReportedDiskDoesNotHideLostConnections) {
  report_hung_disk("b");
  for (const auto* member : {"b:1", "b:2", "c:2"}) probe("a", member, Step::probe, Outcome::succeeded);
  report("b:1", "a:1", Step::heartbeat, Outcome::lost);
  report("b:2", "c:2", Step::heartbeat, Outcome::lost);
  EXPECT_THAT(summaries(), ElementsAre(HasSubstr("Host b is running, but is cut off")));
}

TEST_F(Naming, APathThatMayBeADiskIsNotJoinedWithABlockedPort) {
  stall("1");
  stall("2");
  probe("b", "c:3", Step::connect, Outcome::timed_out);
  probe("a", "c:3", Step::probe, Outcome::succeeded);
  probe("b", "c:4", Step::probe, Outcome::succeeded);
  EXPECT_THAT(summaries(), Contains(HasSubstr("or a disk of host b may hang")));
  EXPECT_THAT(summaries(), Contains(HasSubstr("Host b gets no response from c:3")));
}

TEST_F(Naming, AFrozenMachineIsNoDiskFault) {
  for (const auto* member : {"b:1", "b:2"}) probe("a", member, Step::request, Outcome::timed_out);
  EXPECT_THAT(summaries(), ElementsAre(HasSubstr("Host b seems to hang")));
  EXPECT_EQ(findings().at(0).cause.kind, Kind::host_unreachable);
  probe("a", "b:3", Step::request, Outcome::succeeded);
  EXPECT_THAT(summaries(), ElementsAre(HasSubstr("Its disk may hang")));
}

TEST_F(Naming, ASlowPathHasItsRoundTripTime) {
  probe("a", "b:1", Step::echo, Outcome::slow).value = 0.612;
  EXPECT_THAT(summaries(), ElementsAre(HasSubstr("The round-trip time is about 610 ms.")));
}

TEST_F(Naming, AClockOffsetHasNoFalsePrecision) {
  probe("a", "b:1", Step::clock, Outcome::skewed).value = 53 * 60 + 14;
  EXPECT_THAT(summaries(), ElementsAre("The clock of host b is about 53 minutes ahead."));
}

}  // namespace
}  // namespace qw::causes
