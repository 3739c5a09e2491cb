#pragma once
#include "daemon/core/async/worker.hpp"

namespace qw {

/// Returns freed heap memory (of a large reply, of a parsed configuration) to the system, soon after the
/// start and then every ten minutes. Runs until it is cancelled.
Task<void> give_back_memory(const Clock& clock, async::WorkerPool& pool);
/// Returns freed heap memory now. Call it on a worker.
void trim_heap();

}  // namespace qw
