#include "probes/systems/cassandra/cassandra_mutations.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kMutationsInterval = std::chrono::seconds(20);
/// Roles that were created for an earlier release lack the permission.
constexpr Nanoseconds kMutationsRefusedPause = std::chrono::minutes(10);

}  // namespace

Task<void> CassandraMutations::query(CassandraConnection& node, SteadyTime now, OptionalRequests& requests) {
  auto& known = nodes_[node.name()];
  if (now < known.next_query) co_return;
  known.next_query = now + kMutationsInterval;
  const auto pool = co_await node.query(
      "SELECT active_tasks, pending_tasks, completed_tasks FROM system_views.thread_pools WHERE name = "
      "'MutationStage'",
      requests.next_deadline());
  if (!pool) {
    requests.failed(GapPart::alarms, "its waiting writes", pool.error());
    known.next_query = {};
    co_return;
  }
  known.is_denied = !pool->rows && pool->rows.error().kind() == ErrorKind::rejected;
  // The pause grows, so that a grant during the setup takes effect soon.
  known.pause =
      pool->rows ? Nanoseconds() : std::clamp(2 * known.pause, kMutationsInterval, kMutationsRefusedPause);
  if (!pool->rows) known.next_query = now + known.pause;
  if (!pool->rows || pool->rows->empty()) co_return;

  const auto& row = pool->rows->front();
  const auto waiting =
      parse_uint64(row["active_tasks"]).value_or(0) + parse_uint64(row["pending_tasks"]).value_or(0);
  const auto completed = sanitize(row["completed_tasks"]);
  known.is_stuck = std::exchange(known.completed, completed) == completed && waiting > 0;
  if (waiting == 0) co_return;
  known.next_query = {};
  known.work = PendingWork{.member = node.name(),
                           .asked = pool->times,
                           .what = "writes wait in MutationStage",
                           .waiting = waiting,
                           .progress = completed};
}

void CassandraMutations::add_facts(Facts& into) {
  unsigned ring = 0;
  for (const auto& view : into.views) ring = std::max(ring, view.nodes.value_or(0));
  const auto stuck = std::ranges::count_if(
      nodes_, [](const auto& entry) { return entry.second.work && entry.second.is_stuck; });
  for (auto& [member, node] : nodes_) {
    if (node.is_denied)
      into.warnings.push_back(
          missing_permission("its waiting writes", "SELECT on system_views.thread_pools", member));
    auto work = std::exchange(node.work, std::nullopt);
    if (!work) continue;
    // As with nodes that are down, the others then lack a quorum.
    work->essential = ring > 0 && std::cmp_greater_equal(2 * stuck, ring);
    into.pending_work.push_back(std::move(*work));
  }
}

}  // namespace qw::probes
