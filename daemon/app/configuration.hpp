#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/alerting/notify/notifier.hpp"
#include "daemon/app/inputs.hpp"
#include "daemon/app/watched_targets.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/history/recording/recorder.hpp"
#include "daemon/web/server/site.hpp"
#include "probes/network/nodes/reflector.hpp"

namespace qw {

/// The configuration in effect. A new one is applied completely or not at all, at the start as at a reload.
class Configuration {
 public:
  struct Parts {
    asio::any_io_executor executor;
    const Clock& clock;
    async::WorkerPool& disk;
    async::TaskGroup& tasks;  ///< of the reflector
    net::HttpServer& http;
    exporting::Site& site;
    notify::Notifier& notifier;
    WatchedTargets& targets;
    RuleService& rules;
    Chronicle& chronicle;
    recording::Recorder& recorder;
  };
  struct Files {
    std::string config, web;            ///< empty: none
    std::vector<net::HostPort> listen;  ///< never empty; does not change
  };
  Configuration(Parts parts, Files files);

  /// Reads the files again and applies them.
  Task<Result<void>> reload();
  /// Applies `inputs`. After an error, nothing has changed.
  Task<Result<void>> take(Inputs inputs);

  /// Applies renewed passwords, tokens, certificates and keys, until it is cancelled.
  Task<void> renew_secrets();
  /// Adds and removes the targets that `group_by` discovers.
  Task<void> update_targets();

  const config::Config& config() const { return config_; }
  const config::WebConfig& web() const { return web_; }
  /// The external URL of the pages, without a trailing slash.
  std::string url() const;
  /// Why an entry of `rules.files` has loaded no rules. Empty if all have.
  const std::string& missing_rules() const { return missing_rules_; }
  /// Null: none is configured.
  const probes::Reflector* reflector() const { return reflector_.get(); }
  /// The totals since the start; nothing if there has never been a reflector.
  std::optional<probes::Reflector::Stats> reflector_totals() const;

 private:
  Result<void> put_in_place(Inputs next, std::shared_ptr<members::Targets> found);
  Result<void> take_secrets(config::Loaded next, std::shared_ptr<members::Targets> found);
  Result<void> take_targets(config::Config next, std::shared_ptr<members::Targets> found);
  Result<void> listen(bool tls);
  Result<void> reflect(const config::ReflectorOptions& options);

  Parts parts_;
  Files files_;
  config::Config config_;
  config::WebConfig web_;
  std::string missing_rules_;
  unsigned taken_ = 0;                    ///< number of configurations applied
  unsigned changes_ = 0;                  ///< of config_, for any reason
  std::vector<net::HostPort> listening_;  ///< empty before the first configuration
  std::unique_ptr<probes::Reflector> reflector_;
  std::optional<probes::Reflector::Stats> earlier_totals_;  ///< of closed reflectors
};

}  // namespace qw
