#pragma once
#include <map>
#include <optional>
#include <span>
#include <vector>
#include "daemon/alerting/evaluation/rule_metrics.hpp"
#include "daemon/core/model/alert.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/history/journal/journal.hpp"
#include "daemon/peers/placement/placement.hpp"
#include "daemon/targets/discovery/watch.hpp"
#include "daemon/web/metrics/family_list.hpp"
#include "probes/network/nodes/reflector.hpp"

namespace qw::exporting {

/// A copy of the statistics that the daemon's components keep. It is taken on the event loop, and a worker
/// may convert it to metrics.
struct DaemonSnapshot {
  std::size_t targets = 0, rounds_in_flight = 0, series = 0, dns_in_flight = 0, live_coroutines = 0;
  std::uint64_t series_dropped = 0, log_dropped = 0, recording_dropped = 0, journal_left_out = 0;
  std::optional<Nanoseconds> dns_cache_age, recording_period;
  std::optional<bool> started_after_failure;
  std::map<std::string_view, Nanoseconds> oldest_jobs;  ///< by worker pool
  net::HttpServer::Stats http;
  journal::Journal::Stats journal;
  std::optional<probes::Reflector::Stats> reflector;
  std::vector<members::Standing> discovery;
  placement::Standings placement;
  RuleMetrics rules;
  std::vector<Delivery> deliveries;
  bool is_shadowing = false;  ///< Prometheus sends the alerts
};

void collect_snapshot(const DaemonSnapshot& daemon, FamilyList& out);
std::span<const MetricFamily> snapshot_families();

}  // namespace qw::exporting
