#include "probes/common/connections/http_errors.hpp"

#include <fmt/format.h>

#include "probes/wire/known_phrases.hpp"

namespace qw::probes {
namespace {

/// The more specific phrase comes first.
constexpr std::string_view kHttpErrorPhrases[] = {
    // Any server or proxy
    "Client sent an HTTP request to an HTTPS server", "The plain HTTP request was sent to HTTPS port",
    "No required SSL certificate was sent", "No space left on device", "no space left on device",
    "no healthy upstream", "upstream connect error",
    // Consul
    "No cluster leader", "Not ready to serve consistent reads", "leadership lost while committing log",
    "node is not the leader", "timed out enqueuing operation", "too many concurrent connections",
    "rate limit exceeded", "No path to datacenter",
    // Elasticsearch and OpenSearch
    "disk usage exceeded flood-stage watermark", "cluster read-only (api)", "index read-only (api)",
    "index write (api)", "index read-only / allow delete", "state not recovered / initialized",
    "primary shard is not active", "OpenSearch Security not initialized", "no such index", "no master",
    "no cluster-manager", "master_not_discovered_exception", "cluster_manager_not_discovered_exception",
    "circuit_breaking_exception", "rejected_execution_exception", "index_closed_exception",
    "cluster_block_exception",
    // Kubernetes
    "etcdserver: request timed out", "etcdserver: leader changed", "etcdserver: no leader",
    // RabbitMQ
    "vhost_not_found", "no exchange", "Object Not Found",
    // Temporal and CockroachDB
    "is not found", "invalid search attribute", "context deadline exceeded", "node is shutting down",
    "node is not healthy"};

}  // namespace

std::string describe_http_error(unsigned status, std::string_view body) {
  constexpr std::size_t kSearchedBytes = 4096;
  return wire::with_known_phrase(fmt::format("HTTP status {}", status), body.substr(0, kSearchedBytes),
                                 kHttpErrorPhrases);
}

}  // namespace qw::probes
