#include "probes/systems/elasticsearch/elasticsearch_service.hpp"

namespace qw::probes::elasticsearch {

void add_node_evidence(const Answer<Status>& answer, Facts& into) {
  const auto& node = answer.state.node;
  if (node.uptime)
    into.processes.push_back({.member = answer.member, .asked = answer.times, .uptime = node.uptime});
  const auto add = [&](Operation operation, std::string what, const wire::elasticsearch::ThreadPool& pool) {
    if (pool.queued == 0) return;
    // A write waits for every copy of its shard, but a search can use another copy.
    into.pending_work.push_back({.member = answer.member,
                                 .asked = answer.times,
                                 .operation = operation,
                                 .essential = operation == Operation::write && node.holds_data,
                                 .what = std::move(what),
                                 .waiting = pool.queued,
                                 .progress = std::to_string(pool.completed)});
  };
  add(Operation::write, "requests wait in the write thread pool", node.writes);
  add(Operation::read, "requests wait in the search thread pool", node.searches);
}

/// The node forwards this request to the master. The pattern matches no index, which keeps it cheap.
Task<CheckResult> check_read(HttpMember* node, SteadyTime deadline) {
  return check_http_read(node, "/_cluster/health/quorumwatch-no-index*?filter_path=status", deadline);
}

Task<CheckResult> check_write(std::shared_ptr<HttpWriters> writers, std::string node, SteadyTime deadline) {
  auto& member = writers->to(node);
  net::HttpRequest put("PUT", "/quorumwatch-write-check/_doc/1?timeout=3s");
  put.body = "{}";
  put.headers.emplace_back("Content-Type", "application/json");
  auto reply = co_await member.exchange(std::move(put), deadline);
  if (!reply) co_return http_check_failure(reply.error());
  if (reply->status == 200 || reply->status == 201) co_return CheckResult::succeeded();
  // A block has the same status as a missing privilege.
  const bool is_blocked = reply->status == 403 && reply->body.contains("cluster_block_exception");
  if (auto reason = wire::elasticsearch::parse_error_reason(reply->body)) reply->body = std::move(*reason);
  const auto error = member.refusal_in(*reply);
  co_return is_blocked
      ? CheckResult::refused(error.message())
      : http_check_failure(error, "run the write check's setup from the Elasticsearch page of the manual");
}

}  // namespace qw::probes::elasticsearch
