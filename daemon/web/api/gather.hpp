#pragma once
#include <cstddef>
#include <memory>
#include <vector>

#include "daemon/alerting/promql/gathered.hpp"
#include "daemon/alerting/promql/store_source.hpp"
#include "daemon/core/async/worker.hpp"

namespace qw::exporting {

/// An empty Gathered that a worker will free.
std::shared_ptr<promql::Gathered> make_gathered(async::WorkerPool& pool);

/// Copies the selections out of the store for a worker, and lets the event loop turn between the pieces.
/// Errors: too_large, if `into` would then have more than `most_points`, or too many series.
Task<Result<void>> gather(promql::StoreIndex& index, Nanoseconds offset, std::vector<promql::Ask> selectors,
                          std::size_t most_points, promql::Gathered& into);

}  // namespace qw::exporting
