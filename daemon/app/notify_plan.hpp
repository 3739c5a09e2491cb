#pragma once
#include <string>

#include "config/config.hpp"
#include "daemon/alerting/notify/notifier.hpp"

namespace qw {

/// From the configuration to what the notifier runs with. Errors: config,
/// naming the key ("alertmanagers[1].tls: ca_file: ...").
Result<notify::Options> notify_options(const config::Config& config);

/// The name of this machine, for the watchdog's label.
std::string host_name();

}  // namespace qw
