#pragma once
#include <memory>
#include <string>

#include "probes/common/service/http_checks.hpp"
#include "probes/systems/elasticsearch/elasticsearch_nodes.hpp"

namespace qw::probes::elasticsearch {

/// Adds a node's uptime and the requests that wait in its thread pools.
void add_node_evidence(const Answer<Status>& answer, Facts& into);

Task<CheckResult> check_read(HttpMember* node, SteadyTime deadline);
Task<CheckResult> check_write(std::shared_ptr<HttpWriters> writers, std::string node, SteadyTime deadline);

}  // namespace qw::probes::elasticsearch
