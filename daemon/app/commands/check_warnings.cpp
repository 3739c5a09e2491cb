#include "daemon/app/commands/check_warnings.hpp"

#include <algorithm>
#include <string>

#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/app/server_plan.hpp"
#include "daemon/app/settings/setting.hpp"
#include "daemon/core/model/fact_members.hpp"

namespace qw {

std::vector<config::Problem> lost_alert_warnings(const Inputs& inputs) {
  auto out = inputs.warnings;
  const auto& config = inputs.config;
  config::Document document;
  config::Problems ignored("");
  if (!config.text || !config::parse_document(*config.text, document, ignored)) return out;
  const settings::Setting root(document.root(), config.file, out);

  const auto& alertmanagers = config.alerting.alertmanagers;
  if (alertmanagers.empty() && !alert_names(inputs.rules)->empty())
    root.warn("no Alertmanager is configured, so alerts appear only on the status page; set alertmanagers");
  const bool is_remote = std::ranges::any_of(alertmanagers, [](const auto& alertmanager) {
    return !is_loopback(std::string(host_of(alertmanager.url)));
  });
  if (is_remote && config.rules.external_url.empty()) {
    root["alertmanagers"].warn(
        "alerts leave this machine, but their links point to the listen address, which is 127.0.0.1 by "
        "default; set rules.external_url");
  }
  return out;
}

}  // namespace qw
