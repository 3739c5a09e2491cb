#include "probes/systems/consul/consul_service.hpp"

namespace qw::probes {

void add_consul_evidence(const LeadershipClaim& claim, const wire::ConsulSelf& self, Facts& into) {
  // The commit index is 0 until a restarted leader has committed its first entry.
  if (claim.claim != Claim::leader || self.commit == 0) return;
  into.histories.push_back({.member = claim.member, .scope = claim.scope, .position = self.commit});
  if (self.last_log <= self.commit) return;
  into.pending_work.push_back({.member = claim.member,
                               .asked = claim.asked,
                               .essential = true,
                               .what = "Raft entries wait for a commit",
                               .waiting = self.last_log - self.commit,
                               .progress = std::to_string(self.commit)});
}

/// ACLs filter the result of this request instead of denying it.
Task<CheckResult> check_consul_read(HttpMember* server, SteadyTime deadline) {
  return check_http_read(server, "/v1/catalog/node/quorumwatch-read-check?consistent", deadline);
}

Task<CheckResult> check_consul_write(std::shared_ptr<HttpMember> server, SteadyTime deadline) {
  // No key has the index 1. Consul compares it only after it has committed the request.
  net::HttpRequest request("DELETE", "/v1/kv/quorumwatch/write-check?cas=1");
  const auto reply = co_await server->exchange(std::move(request), deadline);
  if (reply && reply->status == 200) co_return CheckResult::succeeded();

  if (reply && reply->status == 429 && reply->body.contains("concurrent connections")) {
    co_return CheckResult::impossible(
        GapReason::limit, "the daemon's address has too many connections: raise http_max_conns_per_client");
  }
  co_return http_check_failure(reply ? server->refusal_in(*reply) : reply.error(),
                               "the token needs key:write on quorumwatch/write-check");
}

}  // namespace qw::probes
