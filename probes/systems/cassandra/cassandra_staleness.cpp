#include "probes/systems/cassandra/cassandra_staleness.hpp"

#include <fmt/format.h>
#include "daemon/core/base/random.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/cassandra/cassandra_gaps.hpp"

namespace qw::probes {

const MetricFamily kCassandraStale{metric::kCassandraStaleSeconds, MetricType::gauge,
                                   "Time since the acknowledgement of a QUORUM write that a read at ONE "
                                   "through this member does not return. Requires `staleness`.",
                                   "member"};

const MetricFamily kCassandraQuorumWrite{
    "quorumwatch_cassandra_quorum_write_success", MetricType::gauge,
    "1 if the QUORUM write of this probe round was acknowledged. Requires `staleness`.", ""};

CassandraStaleness::CassandraStaleness(std::string table) : table_(std::move(table)), row_(random_name()) {}

Task<void> CassandraStaleness::poll(std::vector<CassandraConnection*> nodes, Facts& into, SteadyTime half_way,
                                    SteadyTime deadline) {
  if (number_++ == 0) {
    // Shows a missing table or permission without writing, so that a restart does not resolve that alert.
    co_await read(*nodes.front(), into, deadline);
    co_return;
  }
  co_await write(nodes, into, half_way);
  if (acknowledged_.empty()) co_return;
  std::vector<Task<bool>> reads;
  reads.reserve(nodes.size());
  for (auto* const node : nodes) reads.push_back(read(*node, into, deadline));
  co_await async::all(std::move(reads));
}

/// A node that is cut off finds too few replicas while the others serve, so each is tried in turn.
Task<void> CassandraStaleness::write(const std::vector<CassandraConnection*>& nodes, Facts& into,
                                     SteadyTime deadline) {
  constexpr std::size_t kMaxWrites = 1024;
  // The number is also the write's timestamp, so that no node's clock decides which write wins.
  const auto statement = fmt::format(
      "INSERT INTO {0} (id, n) VALUES ('{1}', {2}) USING TTL 86400 AND TIMESTAMP {2}", table_, row_, number_);
  for (std::size_t tried = 1;; ++tried) {
    auto& node = *nodes[failures_ % nodes.size()];
    const auto written = co_await node.query(statement, deadline, wire::cql::Consistency::quorum);
    if (written && written->rows) {
      if (acknowledged_.size() == kMaxWrites)
        std::erase_if(acknowledged_,
                      [drops = false](const auto&) mutable { return std::exchange(drops, !drops); });
      acknowledged_[number_] = written->times.received;
      Readings(into).add(kCassandraQuorumWrite, 1);
      co_return;
    }
    ++failures_;
    const auto& error = written ? written->rows.error() : written.error();
    const bool unavailable = written && error.code() == wire::cql::kUnavailable;
    const auto view = std::ranges::find(into.views, node.name(), &ClusterView::member);
    if (view != into.views.end()) view->lacks_replicas = unavailable;
    if (unavailable && tried < nodes.size()) continue;
    Readings(into).add(kCassandraQuorumWrite, 0);
    into.warnings.push_back(gap(GapPart::staleness, written ? cql_gap_reason(error) : gap_reason(error),
                                "cannot write the 'staleness' row: " + error.message()));
    co_return;
  }
}

Task<bool> CassandraStaleness::read(CassandraConnection& node, Facts& into, SteadyTime deadline) const {
  const auto response =
      co_await node.query(fmt::format("SELECT n FROM {} WHERE id = '{}'", table_, row_), deadline);
  if (response && !response->rows)
    into.warnings.push_back(gap(GapPart::staleness, cql_gap_reason(response->rows.error()),
                                "cannot read the 'staleness' row: " + response->rows.error().message(),
                                node.name()));
  if (!response || !response->rows || acknowledged_.empty()) co_return false;
  const auto missed = acknowledged_.upper_bound(
      response->rows->empty() ? 0 : parse_uint64(response->rows->front()["n"]).value_or(0));
  Readings(into)
      .of("member", node.name())
      .add(kCassandraStale,
           missed == acknowledged_.end() ? 0 : seconds(response->times.sent - missed->second));
  co_return true;
}

}  // namespace qw::probes
