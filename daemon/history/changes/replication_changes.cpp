#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
void find_replication(const Picked& samples, Findings& out) {
  const auto rows = replicas_of(samples.replication);
  // A replica that leads now has no link to lose, unless it replicates from outside the target.
  for (const auto& sample : samples.leadership) {
    if (sample.series->family->name != metric::kLeaderClaim || sample.value != 1) continue;
    const auto& labels = sample.series->labels;
    if (std::ranges::any_of(rows, [&labels](const ReplicaRow& row) {
          return row.member == labels.get("member") && row.scope == labels.get("scope");
        }))
      continue;
    const auto member = subject_of(name_in_scope(labels.get("member"), labels.get("scope")));
    for (const auto* what : {"link_down", "lag"})
      out.fine(Kind::replication, what, member, "replica became the leader");
  }
  for (const auto& row : rows) {
    const auto member = subject_of(name_in_scope(row.member, row.scope));
    if (!row.seconds || !out.is_open("lag", member)) continue;
    out.fine(Kind::replication, "lag", member,
             fmt::format("replication lag is down to {}", spoken_duration(*row.seconds)),
             evidence_of_replica(row));
  }
}

}  // namespace qw::journal
