#pragma once
#include <cstddef>
#include <span>

#include "daemon/core/model/metric.hpp"

/// The series through which rules see a target's configured thresholds and labels
/// (daemon/core/model/tuning.hpp).
namespace qw::signals {

/// Adds quorumwatch_target_labels if the target has labels. Returns the number of samples added.
std::size_t report_target_labels(Samples& out);
/// Adds a threshold series next to each sample that a configured threshold applies to. The labels are equal,
/// so rules compare the two without a join. Call it after all other samples are added.
void report_thresholds(Samples& out);

std::span<const MetricFamily* const> tuning_families();

}  // namespace qw::signals
