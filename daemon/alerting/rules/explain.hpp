#pragma once
#include <string>

#include "daemon/alerting/rules/explain_context.hpp"
#include "daemon/alerting/rules/rule_snapshot.hpp"

namespace qw::rules {

/// Why an alert is or is not firing: one sentence, then its rules with the value of every subexpression, the
/// states of the alerts, and the verdict's problems. `of_alert` is of snapshot_of_alert(). Empty if that is.
std::string explain_alert(const EngineSnapshot& of_alert, const promql::Source& source,
                          const ExplainContext& context);

}  // namespace qw::rules
