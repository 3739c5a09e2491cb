#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/round.hpp"

/// The counters of a target's probe rounds. The daemon exports them, and `replay` rebuilds them.
namespace qw {

inline constexpr MetricFamily kProbeRounds{metric::kProbeRoundsTotal, MetricType::counter,
                                           "Completed probe rounds.", "system target"};
inline constexpr MetricFamily kProbeRoundFailures{metric::kProbeRoundFailuresTotal, MetricType::counter,
                                                  "Probe rounds in which the probes of all members failed.",
                                                  "system target reason"};
inline constexpr MetricFamily kProbeMembersUnanswered{
    metric::kProbeMembersUnansweredTotal, MetricType::counter, "Failed probes of individual members.",
    "system target reason"};

/// Why a whole round failed: the most common error of its members.
ErrorKind main_reason(const Round& round);

}  // namespace qw
