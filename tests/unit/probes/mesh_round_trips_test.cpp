#include "probes/mesh_round_trips.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kMeshRtt{metric::kRttSeconds, MetricType::gauge, "", "member method"};
constexpr SteadyTime kMeshNow(std::chrono::hours(1));

/// Measured on host a. Host b has shared its paths.
Round mesh_on_a() {
  Round mesh;
  mesh.finished = kMeshNow;
  mesh.facts->traits.own_host = "a";
  Samples samples("nodes", "mesh");
  samples.add(kMeshRtt, 0.041, {{"member", "b"}, {"method", "icmp"}});
  samples.add(kMeshRtt, 0.04, {{"member", "b"}, {"method", "stamp"}});
  samples.add(kMeshRtt, 0.3, {{"member", "other"}, {"method", "stamp"}});
  mesh.samples = samples.take();
  const auto share = [&mesh](const char* host, Outcome outcome, double value, int age_seconds) {
    mesh.facts->observations.push_back({.origin = "b",
                                        .observer = "b",
                                        .host = host,
                                        .step = Step::echo,
                                        .outcome = outcome,
                                        .at = kMeshNow - std::chrono::seconds(age_seconds),
                                        .value = value});
  };
  share("c", Outcome::slow, 0.5, 2);
  share("c", Outcome::succeeded, 0.001, 20);
  share("c", Outcome::lossy, 0.2, 1);
  share("a", Outcome::succeeded, 0.04, 300);
  return mesh;
}

std::vector<std::string> pairs_in(const Round& mesh, const Facts& cluster) {
  std::vector<std::string> out;
  for (const auto& trip : mesh_round_trips(mesh, cluster, kMeshNow))
    out.push_back(fmt::format("{} {} {}", trip.member, trip.peer, seconds(trip.value)));
  return out;
}

TEST(MeshRoundTrips, UsesOwnAndCurrentSharedPathsBetweenTheHostsOfMembers) {
  Facts cluster;
  cluster.responded = {{"a:1"}, {"b:1"}, {"c:1"}};
  EXPECT_THAT(pairs_in(mesh_on_a(), cluster), testing::ElementsAre("a:1 b:1 0.04", "b:1 c:1 0.5"));
}

TEST(MeshRoundTrips, ThePathFromADaemonOutsideTheClusterIsNoPair) {
  Facts cluster;
  cluster.responded = {{"b:1"}, {"other:1"}};
  EXPECT_THAT(pairs_in(mesh_on_a(), cluster), testing::IsEmpty());
}

TEST(MeshRoundTrips, FindsHostsThroughPodsAndConfiguredNames) {
  auto mesh = mesh_on_a();
  Tuning tuning;
  tuning.hosts = std::make_shared<const HostNames>(HostNames{{"10.0.0.1", "a"}});
  mesh.tuning = std::make_shared<const Tuning>(tuning);
  Facts cluster;
  cluster.responded = {{"10.0.0.1:1"}, {"pod:1"}};
  cluster.traits.pods = {{.member = "pod:1", .node = "b"}};
  EXPECT_THAT(pairs_in(mesh, cluster), testing::ElementsAre("10.0.0.1:1 pod:1 0.04"));
}

TEST(MeshRoundTrips, TakeTheOwnHostFromTheClusterIfTheMeshLacksIt) {
  auto mesh = mesh_on_a();
  mesh.facts->traits.own_host.clear();
  Facts cluster;
  cluster.responded = {{"a:1"}, {"b:1"}};
  EXPECT_TRUE(pairs_in(mesh, cluster).empty());
  cluster.traits.own_host = "a";
  EXPECT_EQ(pairs_in(mesh, cluster), std::vector<std::string>{"a:1 b:1 0.04"});
}

}  // namespace
}  // namespace qw::probes
