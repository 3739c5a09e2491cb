#include "probes/systems/postgres/postgres_warnings.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/model/warnings.hpp"
#include "probes/systems/postgres/postgres_statements.hpp"

namespace qw::probes {

void add_warnings(const PostgresSaid& said, Facts& into) {
  const auto warn = [&](std::string text) { into.warnings.push_back(hint(std::move(text), said.member)); };
  const auto hidden = [&](GapPart part, GapReason reason, std::string text) {
    into.warnings.push_back(gap(part, reason, std::move(text), said.member));
  };
  const bool hides_settings = said.in_recovery && !said.receiver && !said.fed_by_archive;
  if (!said.may_read_statistics || hides_settings) {
    hidden(
        GapPart::replication, GapReason::permission,
        fmt::format("links, standbys and commits that wait are hidden from its role: on the primary, GRANT "
                    "pg_monitor TO {}",
                    said.user));
  }
  if (said.hides("identity")) {
    hidden(
        GapPart::leadership, GapReason::permission,
        fmt::format("to which cluster it belongs is hidden from its role: on the primary, GRANT EXECUTE ON "
                    "FUNCTION pg_control_system(), pg_control_recovery(), pg_control_checkpoint() TO {}",
                    said.user));
  }
  for (const auto part : said.hidden) {
    if (part != "identity" && said.may_read_statistics)
      hidden(GapPart::replication, GapReason::permission,
             fmt::format("the question for its {} fails: its log says why, and what to grant to {}", part,
                         said.user));
  }
  if (said.pooled) {
    warn("a pooler such as PgBouncer answers at this address: name the server's own address and port");
  }
  if (!said.other_database.empty()) {
    warn(fmt::format("the configured database is not there, and {} is used instead: correct 'database'",
                     said.other_database));
  }
  if (!said.log_refused.empty()) {
    warn(
        fmt::format("it does not tell where its log ends, as Amazon Aurora does not ({}): who leads is "
                    "watched, how far replicas are behind only its provider can tell",
                    said.log_refused));
  }
  for (const auto part : said.cut) {
    hidden(GapPart::replication, GapReason::limit,
           part == "slots"
               ? fmt::format("it has more than {} replication slots, and the others are not shown: drop "
                             "those that nobody needs",
                             postgres::kMostRows)
               : fmt::format("it has more than {} receivers, and the others are not shown: name its "
                             "standbys as members",
                             postgres::kMostRows));
  }
}

}  // namespace qw::probes
