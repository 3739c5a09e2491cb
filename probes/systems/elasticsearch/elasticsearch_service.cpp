#include "probes/systems/elasticsearch/elasticsearch_service.hpp"

#include <set>

#include "probes/systems/elasticsearch/elasticsearch_request.hpp"

namespace qw::probes::elasticsearch {
namespace {

/// Catch-all templates and wildcard searches do not apply to a hidden index.
constexpr const char* kCheckIndexSettings =
    R"({"settings":{"number_of_shards":1,"auto_expand_replicas":"0-2","hidden":true}})";

net::HttpRequest check_index_request(const char* method, const char* path, const char* body = "") {
  net::HttpRequest request(method, std::string("/quorumwatch-write-check") + path);
  request.body = body;
  if (*body != '\0') request.headers.emplace_back("Content-Type", "application/json");
  return request;
}

bool has_error(const Result<net::HttpReply>& reply, std::string_view text) {
  return reply && reply->status >= 400 && reply->body.contains(text);
}

CheckResult result_of_write(const HttpMember& node, Result<net::HttpReply> reply) {
  if (!reply) return http_check_failure(reply.error());
  if (reply->status == 200 || reply->status == 201 || has_error(reply, R"("result":"not_found")"))
    return CheckResult::succeeded();
  if (has_error(reply, "a following engine") || has_error(reply, "cross-cluster-replication"))
    return CheckResult::not_applicable("the check's index is replicated from another cluster");

  // A block has the same status as a missing privilege.
  const bool is_blocked = reply->status == 403 && has_error(reply, "cluster_block_exception");
  const bool is_index_setting = has_error(reply, "FORBIDDEN/5/") || has_error(reply, "FORBIDDEN/8/") ||
                                has_error(reply, "index_closed_exception");
  const auto error = refusal_of(node, std::move(*reply));
  if (is_index_setting)
    return CheckResult::impossible(
        GapReason::unsupported,
        error.message() + ": make the check's index writable, and exclude it from lifecycle policies");
  if (is_blocked) return CheckResult::refused(error.message());
  return http_check_failure(error, "run the write check's setup from the Elasticsearch page of the manual");
}

void add_queues(const Answer<Status>& answer, Facts& into) {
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

}  // namespace

void add_node_evidence(std::span<const Answer<Status>* const> answers,
                       std::optional<std::uint64_t> data_nodes, Facts& into) {
  // Any node can coordinate a write, so rejections are an outage only if no node completes one.
  std::uint64_t writes = 0, searches = 0;
  std::set<std::string_view> listed;
  for (const auto* answer : answers) {
    writes += answer->state.node.writes.completed;
    searches += answer->state.node.searches.completed;
    if (answer->state.node.holds_data) listed.insert(answer->state.node.id);
  }
  // The target may list only some of the nodes, and the others may complete writes.
  const bool sees_all_writes = data_nodes > 0U && listed.size() >= data_nodes;
  into.traits.observes_writes = sees_all_writes;

  for (const auto* answer : answers) {
    add_queues(*answer, into);
    const auto add = [&](std::string what, std::uint64_t refused, std::uint64_t completed, bool limited) {
      into.write_counts.push_back({.member = answer->member,
                                   .asked = answer->times,
                                   .essential = true,
                                   .what = std::move(what),
                                   .refused = refused,
                                   .completed = completed,
                                   .limited = limited || !sees_all_writes});
    };
    const auto& node = answer->state.node;
    if (node.pressure_rejections)
      add("indexing pressure rejects writes", *node.pressure_rejections, writes, false);
    if (!node.pressure_rejections) into.traits.observes_writes = false;
    // A full queue that does not move is already reported as waiting work.
    add("the write thread pool rejects writes", node.writes.rejected, writes, true);
    // The breaker rejects any kind of request while the heap is full.
    if (node.breaker_trips)
      add("the parent circuit breaker rejects requests", *node.breaker_trips, writes + searches, false);
  }
}

/// The node forwards this request to the master. The pattern matches no index, which keeps it cheap.
Task<CheckResult> check_read(HttpMember* node, SteadyTime deadline) {
  return check_http_read(node, "/_cluster/health/quorumwatch-no-index*?filter_path=status", deadline);
}

Task<CheckResult> check_write(std::shared_ptr<HttpMember> node, std::shared_ptr<WritePrivileges> privileges,
                              std::shared_ptr<HeldRequests> held, SteadyTime deadline) {
  if (privileges->may_delete) {
    auto reply =
        co_await held->exchange(*node, check_index_request("DELETE", "/_doc/1?timeout=3s"), deadline);
    if (has_error(reply, "index_not_found_exception")) {
      reply = co_await held->exchange(*node, check_index_request("PUT", "?timeout=3s", kCheckIndexSettings),
                                      deadline);
      if (!reply || (reply->status != 200 && !has_error(reply, "resource_already_exists_exception"))) {
        const auto failure = result_of_write(*node, std::move(reply));
        co_return CheckResult::impossible(GapReason::missing,
                                          "cannot create the check's index: " + failure.reason);
      }
      reply = co_await held->exchange(*node, check_index_request("DELETE", "/_doc/1?timeout=3s"), deadline);
    }
    if (!has_error(reply, "security_exception") || reply->status != 403)
      co_return result_of_write(*node, std::move(reply));
  }

  auto reply = co_await held->exchange(
      *node, check_index_request("PUT", "/_doc/1?timeout=3s&pipeline=_none", "{}"), deadline);
  privileges->may_delete = has_error(reply, "security_exception");
  co_return result_of_write(*node, std::move(reply));
}

}  // namespace qw::probes::elasticsearch
