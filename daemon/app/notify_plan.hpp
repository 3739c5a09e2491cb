#pragma once
#include <string>
#include <vector>

#include "config/alerting.hpp"
#include "daemon/alerting/notify/notifier.hpp"
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw {

/// From the configuration to what the notifier runs with. `instance`: the watchdog's label. Errors: config,
/// naming the key ("alertmanagers[1].tls: ca_file: ...").
Result<notify::Options> notify_options(const config::AlertingOptions& alerting, const std::string& instance);

/// The names of the alerts that the rules raise.
notify::Names alert_names(const std::vector<rules::RuleGroup>& groups);

/// The name of this machine, for the watchdog's label.
std::string host_name();

}  // namespace qw
