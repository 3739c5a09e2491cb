#include "daemon/app/notify_plan.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "config/alertmanager_routes.hpp"
#include "config/target_template.hpp"
#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/core/model/alert_table.hpp"
#include "probes/probe.hpp"

namespace qw {
namespace {

Result<notify::HttpEndpoint> endpoint(const config::HttpOptions& options) {
  notify::HttpEndpoint made;
  auto url = net::Url::parse(options.url);
  if (!url) return std::unexpected(url.error().within("url"));
  made.url = std::move(*url);
  made.username = options.username;
  made.password = options.password.value;
  made.bearer_token = options.bearer_token.value;
  made.further.assign(options.headers.begin(), options.headers.end());
  made.timeout = options.timeout;
  if (!made.url.tls()) return made;
  auto tls = options.tls;
  tls.enabled = true;
  auto context = probes::ProbeContext::tls(tls);
  if (!context) return std::unexpected(context.error());
  made.tls = std::move(*context);
  return made;
}

Result<notify::RelabelRule> relabel_rule(const config::RelabelOptions& options) {
  auto regex = Pattern::compile(options.regex);
  if (!regex) return std::unexpected(regex.error().within("regex"));
  const auto action = notify::relabel_action(options.action);
  if (!action) return fail(ErrorKind::config, "unknown action");
  return notify::RelabelRule{.action = *action,
                             .source_labels = options.source_labels,
                             .separator = options.separator,
                             .regex = std::move(*regex),
                             .target_label = options.target_label,
                             .replacement = options.replacement,
                             .modulus = options.modulus.value_or(1)};
}

/// Matches the alerts of the `one_node` targets. With each owner's name, every handover would notify.
std::function<bool(const Labels&)> one_node_alerts(const config::Config& config) {
  std::map<std::pair<std::string, std::string>, bool> listed;
  for (const auto& target : config.targets)
    listed[{target.common.system, target.common.name}] = target.common.one_node;
  return [listed = std::move(listed), templates = config.templates](const Labels& alert) {
    const std::string system(alert.get("system")), name(alert.get("target"));
    if (const auto found = listed.find({system, name}); found != listed.end()) return found->second;
    return std::ranges::any_of(templates, [&](const config::TargetConfig& entry) {
      return entry.common.one_node && entry.common.system == system && config::group_named(entry, name);
    });
  };
}

/// The labels of each built-in alert at each severity, as they are sent. The heartbeat's route matches none.
std::vector<Labels> alerts_for_people(const notify::Options& options) {
  std::vector<Labels> alerts;
  for (const auto& alert : health::built_in_alerts()) {
    if (alert.name == notify::kWatchdog) continue;
    for (const auto* severity : {"info", "warning", "critical"}) {
      Labels labels{
          {"alertname", std::string(alert.name)}, {"instance", options.instance}, {"severity", severity}};
      if (options.dress(labels)) alerts.push_back(std::move(labels));
    }
  }
  return alerts;
}

}  // namespace

Result<notify::Options> notify_options(const config::Config& config) {
  const auto& alerting = config.alerting;
  notify::Options made;
  made.instance = host_name();
  made.external_labels = config::external_labels_of(alerting, config.rules);
  if (!config.placement.peers.empty() && !alerting.external_labels.contains("daemon"))
    made.is_shared = one_node_alerts(config);
  made.resend = alerting.resend_interval;
  made.group_label = alerting.group_label;
  made.watchdog = alerting.watchdog;
  for (std::size_t i = 0; i < alerting.alertmanagers.size(); ++i) {
    auto to = endpoint(alerting.alertmanagers[i]);
    if (!to)
      return std::unexpected(
          to.error().within(fmt::format("{}: alertmanagers[{}]", alerting.alertmanagers[i].where, i)));
    made.alertmanagers.push_back(std::move(*to));
  }
  for (std::size_t i = 0; i < alerting.relabel.size(); ++i) {
    auto rule = relabel_rule(alerting.relabel[i]);
    if (!rule) return std::unexpected(rule.error().within(fmt::format("alerting.relabel[{}]", i)));
    made.relabel.push_back(std::move(*rule));
  }
  if (alerting.watchdog_needs_route) {
    made.is_unrouted = [others = alerts_for_people(made)](std::string_view routes, const Labels& heartbeat) {
      return config::lacks_own_route(routes, heartbeat, others);
    };
  }
  if (alerting.mode == "shadow") {
    auto watched = endpoint(alerting.prometheus);
    if (!watched)
      return std::unexpected(watched.error().within(alerting.prometheus.where + ": alerting.prometheus"));
    made.shadow = std::move(*watched);
  }
  return made;
}

std::string host_name() {
  std::array<char, 256> name{};
  if (gethostname(name.data(), name.size() - 1) != 0) return "unknown";
  return name.data();
}

}  // namespace qw
