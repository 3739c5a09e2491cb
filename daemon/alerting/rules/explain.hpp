#pragma once
#include <string>

#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/alerting/rules/rule_snapshot.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::rules {

/// Why an alert fires or not: its rules with the expression as a tree, the value of every node at `now`, the
/// alerts with their states and since when. `of_alert` is of snapshot_of_alert(). `offset` makes wall time of
/// the time line.
std::string explain_alert(const EngineSnapshot& of_alert, const promql::Source& source,
                          const promql::Options& options, Millis now, Nanoseconds offset);

}  // namespace qw::rules
