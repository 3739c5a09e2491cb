#pragma once
#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/alerting/notify/outbox.hpp"
#include "daemon/core/series/store.hpp"

namespace qw {

/// Uses the latest probe rounds and the verdict. Keeps references to both arguments.
notify::BacklogChecks backlog_checks(const store::Store& store, RuleService& rules);

}  // namespace qw
