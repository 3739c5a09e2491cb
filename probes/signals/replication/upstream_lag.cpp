#include "probes/signals/replication/upstream_lag.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {

void UpstreamLag::observe(std::span<const ReplicaPosition* const> replicas, Context context) {
  context_ = context;
  for (auto& [lineage, log] : logs_) {
    log.interrupted = std::exchange(log.witnesses, 0) == 0;
    // Otherwise the furthest replica may be the one that did not respond.
    if (context.all_responded) log.end.position = 0;
  }
  if (replicas.empty()) return;

  for (const auto* replica : replicas) {
    if (replica->lineage.empty()) continue;
    auto& log = logs_[replica->lineage];
    log.witnesses += replica->source_position ? 2U : 1U;
    log.end.at = std::max(log.end.at, replica->asked.received);
    log.end.position = std::max({log.end.position, replica->position, replica->source_position.value_or(0)});
  }
  std::erase_if(logs_, [](const auto& entry) { return entry.second.witnesses == 0; });
  for (auto& [lineage, log] : logs_) {
    if (log.interrupted) {
      log.past.add_after_gap(log.end.at, log.end.position);
    } else {
      log.past.add(log.end.at, log.end.position);
    }
  }
}

std::optional<UpstreamLag::Behind> UpstreamLag::measure(const ReplicaPosition& replica) const {
  const auto found = logs_.find(replica.lineage);
  if (found == logs_.end()) return std::nullopt;
  const auto& log = found->second;
  Behind out{.distance = log.end.position - replica.position};
  if (const auto passed = log.past.passed(replica.position, /*consecutive=*/false)) {
    // A dead leader leaves its replicas at different positions, and that difference does not age.
    const auto until = context_.has_outside_leader ? replica.asked.sent
                                                   : log.past.reached(log.end.position).value_or(passed->at);
    out.age = std::max(Nanoseconds{}, Nanoseconds(until - passed->at));
  }
  // A lag of 0 needs a working link, and something to compare the replica with.
  const bool receives = context_.has_outside_leader ? replica.link != Link::down
                                                    : context_.all_responded && replica.link == Link::up;
  if (out.age == Nanoseconds{} && (!receives || log.witnesses < 2)) return std::nullopt;
  return out;
}

}  // namespace qw::signals
