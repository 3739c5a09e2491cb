#pragma once

#include <span>

#include "daemon/core/base/time.hpp"
#include "daemon/web/metrics/family_list.hpp"

namespace qw::exporting {

/// The process_* families that every Prometheus client library has.
std::span<const MetricFamily> process_families();

/// When the kernel started this process, in seconds since the epoch; 0 when /proc does not say.
double process_start_time(const Clock& clock);

/// Read from the system now. What cannot be read is left out, not 0.
void collect_process_metrics(double start_time, FamilyList& out);

}  // namespace qw::exporting
