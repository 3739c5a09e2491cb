#pragma once
#include <memory>
#include <string_view>

#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/core/series/store.hpp"

namespace qw::exporting {

/// How queries are answered.
struct QuerySettings {
  QuerySettings() = default;
  promql::Options promql;
  Nanoseconds timeout = std::chrono::seconds(30);  ///< a request may ask for less
  /// Points that one query may take out of the store. That is done on the loop, a few nanoseconds each.
  std::size_t max_points = 2'000'000;
  std::size_t max_in_flight = 8;  ///< further queries are refused
};

/// The part of Prometheus' HTTP API that reads: /api/v1/query, query_range, labels, label/NAME/values,
/// series, metadata and status/buildinfo, so that Grafana can use the daemon as a data source. Series are
/// found on the loop, evaluated and printed by workers. `index` is the one of the rules, so that a query
/// finds what a rule finds.
class QueryApi {
 public:
  QueryApi(store::Store& store, promql::StoreIndex& index, async::WorkerPool& pool);
  ~QueryApi();
  void configure(QuerySettings settings);

  /// Of one of these paths.
  Task<net::ServerReply> answer(net::ServerRequest request);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw::exporting
