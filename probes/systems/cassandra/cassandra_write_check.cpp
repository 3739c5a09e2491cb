#include "probes/systems/cassandra/cassandra_write_check.hpp"

#include <algorithm>

#include "probes/systems/cassandra/cassandra_gaps.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::probes {
namespace {

/// Reads only the node's local tables, which every role may do.
Task<std::optional<std::string>> inspect_check_keyspace(CassandraConnection& node, SteadyTime deadline) {
  const auto keyspace = co_await node.query(
      "SELECT JSON replication FROM system_schema.keyspaces WHERE keyspace_name = 'quorumwatch'", deadline);
  if (!keyspace || !keyspace->rows || keyspace->rows->empty()) co_return std::nullopt;
  const auto local =
      co_await node.query("SELECT data_center FROM system.local WHERE key = 'local'", deadline);
  if (!local || !local->rows || local->rows->empty()) co_return std::nullopt;
  const auto peers = co_await node.query("SELECT data_center FROM system.peers_v2", deadline);
  if (!peers || !peers->rows) co_return std::nullopt;

  const auto data_center = local->rows->front()["data_center"];
  const auto others = std::ranges::count_if(
      *peers->rows, [&](const auto& peer) { return peer["data_center"] == data_center; });
  co_return find_keyspace_mistake(keyspace->rows->front()["[json]"], data_center,
                                  static_cast<std::uint64_t>(others) + 1);
}

}  // namespace

std::optional<std::string> find_keyspace_mistake(std::string_view replication, std::string_view data_center,
                                                 std::uint64_t nodes) {
  const auto factors = wire::JsonReader::of(replication).if_inner("replication");
  if (!factors.has("class")) return std::nullopt;
  const auto factor = parse_uint64(
      factors.if_name(factors.has(data_center) ? data_center : "replication_factor").value_or("0"));
  const auto wanted = std::min<std::uint64_t>(nodes, 3);
  if (!factor || (*factor >= wanted && *factor / 2 <= nodes / 2)) return std::nullopt;
  return fmt::format(
      "the keyspace quorumwatch has replication factor {} in the data center {}, which has {} node(s): set "
      "the factor to {} with ALTER KEYSPACE",
      *factor, sanitize(data_center), nodes, wanted);
}

Task<CheckResult> check_cassandra_write(std::shared_ptr<CassandraConnection> coordinator,
                                        SteadyTime deadline) {
  const auto reply = co_await coordinator->query(
      "INSERT INTO quorumwatch.write_check (id, written) VALUES (1, currentTimestamp())", deadline,
      wire::cql::Consistency::local_quorum);
  if (reply && reply->rows) co_return CheckResult::succeeded();

  const auto& error = reply ? reply->rows.error() : reply.error();
  // Other roles may be stored on other nodes.
  if (error.code() == wire::cql::kAuthenticationUnavailable)
    co_return CheckResult::impossible(GapReason::unavailable,
                                      error.message() + ": check the replication factor of system_auth");
  if (!reply) co_return CheckResult::from(error);
  // errors-lint: allow: the server gives this guardrail the same code as a missing table
  if (error.message().contains("disk usage exceeds")) co_return CheckResult::disk_full(error.message());
  if (error.code() == wire::cql::kUnavailable) {
    auto mistake = co_await inspect_check_keyspace(*coordinator, deadline);
    if (mistake) co_return CheckResult::impossible(GapReason::unsupported, std::move(*mistake));
  }

  const auto reason = cql_gap_reason(error);
  if (reason == GapReason::unavailable) co_return CheckResult::unavailable(error.message());
  co_return CheckResult::impossible(
      reason, error.message() + ": run the write check's setup from the Cassandra page of the manual");
}

}  // namespace qw::probes
