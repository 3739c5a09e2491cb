#pragma once
#include <memory>
#include <string>

#include "probes/common/service/http_checks.hpp"

namespace qw::probes {

/// Returns a refusal if a virtual host is stopped on the node.
Task<CheckResult> check_rabbitmq_vhosts(HttpMember* node, SteadyTime deadline);

/// The management API publishes with a confirmation.
Task<CheckResult> check_rabbitmq_write(std::shared_ptr<HttpWriters> writers, std::string vhost,
                                       std::string node, SteadyTime deadline);

}  // namespace qw::probes
