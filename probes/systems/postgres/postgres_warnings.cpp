#include "probes/systems/postgres/postgres_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/model/warnings.hpp"
#include "probes/systems/postgres/postgres_statements.hpp"
#include "probes/systems/postgres/postgres_unsupported.hpp"

namespace qw::probes {
namespace {

GapReason postgres_gap_reason(const Error& error) {
  if (error.code() == "57014") return GapReason::timeout;
  // Classes 42 and 22: the server does not have a name, or the type of value, that the statement expects.
  const bool is_unexpected = error.code().starts_with("42") || error.code().starts_with("22");
  return is_unexpected ? GapReason::unreadable : GapReason::unavailable;
}

/// The documented role has every privilege that these statements need, unless an administrator revoked it.
Warning describe_postgres_failure(const PostgresFailure& failure, const std::string& member) {
  auto text = fmt::format("cannot monitor {}, because the {} query failed: {}", failure.provides,
                          failure.part, failure.error.message());
  if (is_denied_by_postgres(failure.error)) return hint(std::move(text), member);
  return gap(failure.gap, postgres_gap_reason(failure.error), std::move(text), member);
}

}  // namespace

void add_warnings(const PostgresSaid& server, Facts& into) {
  const auto warn = [&](std::string text) { into.warnings.push_back(hint(std::move(text), server.member)); };
  const auto hidden = [&](GapPart part, GapReason reason, std::string text) {
    into.warnings.push_back(gap(part, reason, std::move(text), server.member));
  };
  const bool hides_settings = server.in_recovery && !server.receiver && !server.fed_by_archive;
  if (!server.may_read_statistics || hides_settings) {
    hidden(GapPart::replication, GapReason::permission,
           fmt::format("the role cannot see replication connections, standbys or waiting commits: on the "
                       "primary, GRANT pg_monitor TO {}",
                       server.user));
  }
  if (std::ranges::count(server.hidden, "identity") > 0) {
    hidden(GapPart::leadership, GapReason::permission,
           fmt::format("the role cannot read the system identifier: on the primary, GRANT EXECUTE ON "
                       "FUNCTION pg_control_system(), pg_control_recovery(), pg_control_checkpoint() TO {}",
                       server.user));
  }
  for (const auto part : server.hidden) {
    if (part != "identity" && server.may_read_statistics)
      hidden(GapPart::replication, GapReason::permission,
             fmt::format("the {} query failed: see the server log for the privilege to grant to {}", part,
                         server.user));
  }
  for (const auto part : server.locked) {
    hidden(
        GapPart::replication, GapReason::timeout,
        fmt::format("the {} query waits for a lock on a system catalog: find its holder in pg_locks", part));
  }
  for (const auto part : server.unsupported)
    warn(fmt::format("the server does not support the {} query, so that part is not monitored", part));
  for (const auto& failure : server.failed)
    into.warnings.push_back(describe_postgres_failure(failure, server.member));
  if (server.pooled) {
    warn("this address is a connection pooler such as PgBouncer: use the server's own address and port");
  }
  if (!server.other_database.empty()) {
    warn(fmt::format("the configured database does not exist, so {} is used instead: correct 'database'",
                     server.other_database));
  }
  if (!server.log_refused.empty() && !server.hides(kPostgresLogPart)) {
    warn(
        fmt::format("the server does not report its WAL position, as on Amazon Aurora ({}): the primary is "
                    "monitored, but replication lag is available only from the provider",
                    server.log_refused));
  }
  for (const auto part : server.cut) {
    hidden(GapPart::replication, GapReason::limit,
           part == "slots"
               ? fmt::format(
                     "only the first {} replication slots are monitored: check which slots are still needed",
                     postgres::kMaxRows)
               : fmt::format("only the first {} WAL senders are monitored: list the standbys as members",
                             postgres::kMaxRows));
  }
}

}  // namespace qw::probes
