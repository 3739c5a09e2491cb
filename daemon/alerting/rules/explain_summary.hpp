#pragma once
#include <string>

#include "daemon/alerting/rules/explain_context.hpp"
#include "daemon/alerting/rules/rule_snapshot.hpp"

namespace qw::rules {

/// One sentence with the alert's state, its value, its threshold and where that is set, and what the alert is
/// waiting for. Of several series, it describes the one that is closest to firing. `of_alert` is of
/// snapshot_of_alert(), and must not be empty.
std::string summarize_alert(const EngineSnapshot& of_alert, const promql::Source& source,
                            const ExplainContext& context);

}  // namespace qw::rules
