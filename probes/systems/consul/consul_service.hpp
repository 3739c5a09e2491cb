#pragma once
#include <memory>

#include "probes/common/service/http_checks.hpp"
#include "probes/systems/consul/wire/consul_reply.hpp"

namespace qw::probes {

/// Adds the leader's uncommitted entries and the length of its log.
void add_consul_evidence(const LeadershipClaim& claim, const wire::ConsulSelf& self, Facts& into);

Task<CheckResult> check_consul_read(HttpMember* server, SteadyTime deadline);
Task<CheckResult> check_consul_write(std::shared_ptr<HttpMember> server, SteadyTime deadline);

}  // namespace qw::probes
