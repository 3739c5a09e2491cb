#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "probes/common/service/http_checks.hpp"
#include "probes/systems/elasticsearch/elasticsearch_held_requests.hpp"
#include "probes/systems/elasticsearch/elasticsearch_nodes.hpp"

namespace qw::probes::elasticsearch {

/// Adds each node's uptime, the requests that wait in its thread pools, and those that it has rejected.
/// `data_nodes` is the number that the cluster has.
void add_node_evidence(std::span<const Answer<Status>* const> answers,
                       std::optional<std::uint64_t> data_nodes, Facts& into);

Task<CheckResult> check_read(HttpMember* node, SteadyTime deadline);

/// Shared by the write check's connections, so that a denied request is not repeated in each round.
struct WritePrivileges {
  bool may_delete = true;
};
/// Deletes an absent document, which every copy of the shard records in its translog. An account that has
/// only the privilege `index` replaces the document instead.
Task<CheckResult> check_write(std::shared_ptr<HttpMember> node, std::shared_ptr<WritePrivileges> privileges,
                              std::shared_ptr<HeldRequests> held, SteadyTime deadline);

}  // namespace qw::probes::elasticsearch
