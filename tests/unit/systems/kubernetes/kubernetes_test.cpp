#include <gmock/gmock.h>

#include "tests/unit/systems/held_requests.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kKubernetes;

namespace {

using ::testing::HasSubstr;

Words api_server(const std::string& lease_reply) {
  return {{"GET /version HTTP/1.1", http(R"({"gitVersion":"v1.34.3"})")},
          {"GET /apis/coordination.k8s.io/v1/namespaces/jobs/leases/one HTTP/1.1", lease_reply}};
}
Words with_lease(const std::string& spec) {
  return api_server(http(R"({"kind":"Lease","metadata":{"uid":"u"},"spec":{)" + spec + "}}",
                         "200 OK\r\nDate: Sat, 21 Nov 2026 09:33:59 GMT"));
}

TEST(Kubernetes, ReadsALeaseThroughItsRelease) {
  TextCluster api(
      kKubernetes,
      {with_lease(
          R"("holderIdentity":"a_12","leaseDurationSeconds":60,"leaseTransitions":3,"renewTime":"2026-11-21T09:33:58.123456Z","preferredHolder":"b")")},
      "leases: jobs/one");
  EXPECT_EQ(api.value("quorumwatch_lock_holder", "holder", "a_12"), 1);
  EXPECT_EQ(api.value("quorumwatch_lock_ttl_seconds", "scope", "jobs/one"), 60);
  EXPECT_TRUE(api.round().facts->grants.at(0).handing_over);
  api.member(0) = with_lease(R"("holderIdentity":"","renewTime":null,"leaseTransitions":3)");
  api.run_round();
  EXPECT_EQ(api.value("quorumwatch_lock_held"), 0);
}

TEST(Kubernetes, TheAgeOfALeaseIsByTheServersClock) {
  const TextCluster api(kKubernetes,
                        {with_lease(R"("holderIdentity":"a_12","renewTime":"2026-10-21T09:33:58Z")")},
                        "leases: jobs/one");
  EXPECT_EQ(api.value("quorumwatch_lock_in_use"), 0);
  EXPECT_FALSE(api.value("quorumwatch_clock_state"));
}

TEST(Kubernetes, QueriesAnotherServerIfOneCannotReadLeases) {
  TextCluster api(kKubernetes, {api_server(http("etcd", "500 No")), with_lease(R"("holderIdentity":"a")")},
                  "leases: jobs/one");
  EXPECT_FALSE(api.value("quorumwatch_lock_held"));
  api.run_round();
  EXPECT_EQ(api.value("quorumwatch_lock_held"), 1);
}

TEST(Kubernetes, ReportsWhatIsWrongWithALease) {
  EXPECT_THAT(TextCluster(kKubernetes, {api_server(http("", "404 No"))}, "leases: jobs/one").warnings(),
              HasSubstr("the Lease does not exist"));
  EXPECT_THAT(problem_with(kKubernetes, "leases: kube-node-lease/node-1"), HasSubstr("heartbeats"));
  EXPECT_THAT(problem_with(kKubernetes, "leases: ../secrets"), HasSubstr("expected namespace/name"));
  EXPECT_THAT(problem_with(kKubernetes, "leases: [a/b, a/b]"), HasSubstr("twice"));
}

TEST(Kubernetes, EachUnreadableLeaseHasItsOwnReason) {
  auto words = api_server(http("", "404 No"));
  words["GET /apis/coordination.k8s.io/v1/namespaces/jobs/leases/two HTTP/1.1"] = http("", "403 No");
  words["GET /apis/coordination.k8s.io/v1/namespaces/jobs/leases/three HTTP/1.1"] = http("", "429 Wait");
  const TextCluster api(kKubernetes, {words}, "leases: [jobs/one, jobs/two, jobs/three]");
  for (const auto* reason : {"missing", "permission", "throttled"})
    EXPECT_EQ(api.value("quorumwatch_lock_unreadable", "reason", reason), 1) << reason;
  EXPECT_EQ(api.value("quorumwatch_lock_unreadable", "scope", "jobs/two"), 1);
  EXPECT_EQ(api.value("quorumwatch_target_incomplete", "reason", "permission"), 1);
}

TEST(Kubernetes, AnUnreadableLeaseIsAGapWithItsReason) {
  for (const auto& [status, reason] : std::map<std::string, std::string>{{"403 No", "permission"},
                                                                         {"404 No", "missing"},
                                                                         {"500 No", "unavailable"},
                                                                         {"200 OK", "unreadable"}}) {
    const TextCluster api(kKubernetes, {api_server(http("etcd", status))}, "leases: jobs/one");
    EXPECT_EQ(api.value("quorumwatch_target_incomplete", "reason", reason), 1) << status;
    EXPECT_EQ(api.value("quorumwatch_target_incomplete", "part", "locks"), 1) << status;
    EXPECT_EQ(api.value("quorumwatch_lock_unreadable", "reason", reason), 1) << status;
    EXPECT_EQ(api.value("quorumwatch_member_up", "host", "127.0.0.1"), 1);
  }
}

TEST(Kubernetes, ARejectedTokenKeepsItsStatusCode) {
  const TextCluster api(kKubernetes, {Words{{"GET /version HTTP/1.1", http("", "401 No")}}},
                        "leases: jobs/one");
  const auto& error = api.round().facts->unanswered.at(0).error;
  EXPECT_EQ(error.step(), ErrorStep::login);
  EXPECT_EQ(error.code(), "HTTP_401");
}

TEST(Kubernetes, AnApiServerIsUpWhileALeaseWaitsForEtcd) {
  expect_up_while_each_request_hangs(kKubernetes, with_lease(R"("holderIdentity":"a")"), {"GET /version"},
                                     "leases: jobs/one");
}

}  // namespace
}  // namespace qw::probes
