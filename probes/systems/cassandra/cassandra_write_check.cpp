#include "probes/systems/cassandra/cassandra_write_check.hpp"

#include "probes/systems/cassandra/cassandra_gaps.hpp"

namespace qw::probes {

Task<CheckResult> check_cassandra_write(std::shared_ptr<CassandraConnection> coordinator,
                                        SteadyTime deadline) {
  const auto reply = co_await coordinator->query(
      "INSERT INTO quorumwatch.write_check (id, written) VALUES (1, currentTimestamp())", deadline,
      wire::cql::Consistency::local_quorum);
  if (reply && reply->rows) co_return CheckResult::succeeded();
  const auto& error = reply ? reply->rows.error() : reply.error();
  if (!reply && error.code() != wire::cql::kAuthenticationUnavailable) co_return CheckResult::from(error);
  const auto reason = cql_gap_reason(error);
  if (reason == GapReason::unavailable) co_return CheckResult::unavailable(error.message());
  co_return CheckResult::impossible(
      reason, error.message() + ": run the write check's setup from the Cassandra page of the manual");
}

}  // namespace qw::probes
