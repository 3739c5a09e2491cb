#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/web/pages/alert_view.hpp"
#include "probes/common/runbook_variables.hpp"

/// Adapts a runbook to one alert: its system, its subject and the variables for its commands.
namespace qw {

/// A copy of the daemon's state, so that a worker can write the page.
struct RunbookRequest {
  Labels wanted;  ///< from the query
  std::string config_file;
  std::vector<config::TargetFile> files;  ///< the configuration file and the target files
  std::vector<std::shared_ptr<const config::TargetDefinition>> discovered;
  std::map<TargetId, std::shared_ptr<const std::vector<Pod>>> pods;
  std::string url;            ///< where users reach this daemon
  status::AlertViews alerts;  ///< those with the runbook's name
  store::SnapshotPtr snapshot;
  WallTime now;
  std::string alertmanager_url = {};  ///< for the alerts that name none
};

/// Fills in what the query and the configuration determine.
RunbookRequest runbook_request(const config::Config& config, std::string_view query);

/// `page` is the HTML of a whole runbook.
std::string runbook_now(std::string_view page, const RunbookRequest& request);

/// The commands that set the variables of `page`. `target` is empty for an alert without one.
probes::RunbookSetup runbook_setup(std::string_view page, const TargetId& target,
                                   const probes::RunbookSubject& subject, const RunbookRequest& request);

}  // namespace qw
