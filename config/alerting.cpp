#include "config/alerting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "config/tuning_fields.hpp"
#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::config {
namespace {

constexpr std::array<std::string_view, 11> kActions{"replace",   "keep",      "drop",      "keepequal",
                                                    "dropequal", "labeldrop", "labelkeep", "labelmap",
                                                    "lowercase", "uppercase", "hashmod"};

bool is_http_url(std::string_view url) {
  return url.starts_with("http://") || url.starts_with("https://");
}

void http_fields(Fields& fields, HttpOptions& options, std::string_view what) {
  fields.required("url", &options.url, what);
  options.where = fields.where("url");
  fields.check("url", is_http_url(options.url), "expected an address such as http://host:port");
  fields.optional("timeout", &options.timeout, "Timeout of each request, including connecting.");
  fields.check("timeout", options.timeout >= std::chrono::milliseconds(100), "must be at least 100ms");
  tls_fields(fields, options.tls);
  fields.check("tls", !options.tls.enabled || options.url.starts_with("https://"),
               "requires an https:// url");
  fields.optional("username", &options.username, "Username for HTTP basic authentication.");
  fields.optional("password_file", &options.password, "Password for HTTP basic authentication.");
  fields.optional("bearer_token_file", &options.bearer_token, "Sent as `Authorization: Bearer ...`.");
  fields.check("bearer_token_file", options.username.empty() || options.bearer_token.source.empty(),
               "set either username or bearer_token_file, not both");
  fields.optional("headers", &options.headers,
                  "Extra HTTP headers, such as Mimir's X-Scope-OrgID. Do not put secrets here.");
  for (const auto& [name, value] : options.headers) {
    const bool word = !name.empty() && std::ranges::all_of(name, [](char c) {
      return is_alphanumeric(c) || c == '-' || c == '_';
    });
    fields.check("headers", word && sanitize(value, value.size()) == value,
                 "a header name must be a single word, and its value a single line");
  }
}

bool needs_target(std::string_view action) {
  return action == "replace" || action == "lowercase" || action == "uppercase" || action == "keepequal" ||
         action == "dropequal" || action == "hashmod";
}

void relabel_fields(Fields& fields, RelabelOptions& options) {
  fields.optional("action", Choice{&options.action, {kActions.begin(), kActions.end()}},
                  "The relabeling action, as in Prometheus.");
  fields.optional("source_labels", &options.source_labels, "Labels whose values are joined.");
  fields.optional("separator", &options.separator, "Separator between the joined values.");
  fields.optional("regex", &options.regex,
                  "Anchored regular expression for the joined values (for labeldrop, labelkeep and labelmap: "
                  "for each label name).");
  const auto pattern = Pattern::compile(options.regex);
  fields.check("regex", pattern.has_value(), pattern ? "" : pattern.error().message());
  fields.optional("target_label", &options.target_label, "The label to set.");
  fields.check("action", !needs_target(options.action) || !options.target_label.empty(),
               fmt::format("{} needs target_label", options.action));
  fields.optional("replacement", &options.replacement, "The value to set. `$1` is the first capture group.");
  fields.optional("modulus", &options.modulus, "The modulus for hashmod.");
  fields.check("action", options.action != "hashmod" || options.modulus > 0U,
               "hashmod needs a modulus above 0");
}

void group_label_field(Fields& fields, AlertingOptions& options) {
  fields.optional(
      "group_label", &options.group_label,
      "The name of the label that is added to every alert and names its fault, such as "
      "`postgres orders: outage`. Group by it in Alertmanager to get one notification for each "
      "fault. Change it only if you use `fault` for something else. An empty name omits the label.");
  const auto& name = options.group_label;
  if (name.empty()) return;
  fields.check("group_label", is_label_name(name), "expected a label name such as 'fault'");
  const bool is_taken = is_reserved_label(name) || name == "daemon" || name == "worsened";
  fields.check("group_label", !is_taken,
               fmt::format("alerts already have the label '{}'; use another name, such as 'fault'", name));
  fields.check(
      "external_labels", !options.external_labels.contains(name),
      fmt::format(
          "the label '{}' names an alert's fault; rename it, or set alerting.group_label to another name",
          name));
}

void alerting_section(Fields& fields, AlertingOptions& options) {
  fields.optional("mode", Choice{&options.mode, {"primary", "shadow"}},
                  "`primary` always sends alerts. `shadow` sends an alert only while the watched Prometheus "
                  "does not evaluate a rule of the same name, or has no Alertmanager.");
  const bool watches = fields.object(
      "prometheus", "The Prometheus that mode `shadow` watches.",
      [&](Fields& inner) { http_fields(inner, options.prometheus, "URL of the Prometheus server."); });
  fields.check("mode", options.mode != "shadow" || watches, "shadow needs alerting.prometheus");
  fields.optional(
      "external_labels", &options.external_labels,
      "Labels added to every alert that does not already have them, as in Prometheus' `global` "
      "section. They must match those of Prometheus for Alertmanager to deduplicate alerts. "
      "The label `daemon` keeps one daemon from resolving the alerts of another. It defaults to the name of "
      "the Kubernetes node (`QUORUMWATCH_NODE`) or else of the host, and has no default for `one_node` "
      "targets or if "
      "`rules.scrape_labels` is set. An empty value omits a label. A value `env:NAME` is read from that "
      "environment variable, and `env:HOSTNAME` defaults to the name of the machine.");
  expand_label_values(fields, "external_labels", options.external_labels);
  for (const auto& [name, value] : options.external_labels) {
    fields.check("external_labels", is_label_name(name), fmt::format("'{}' is not a valid label name", name));
  }
  group_label_field(fields, options);
  fields.list("relabel", "Steps that change or drop alerts, like `alert_relabel_configs` in Prometheus.",
              [&](Fields& inner) {
                RelabelOptions step;
                relabel_fields(inner, step);
                options.relabel.push_back(std::move(step));
              });
  fields.optional("resend_interval", &options.resend_interval,
                  "Interval at which a firing alert is resent. Alertmanager expires an alert 9 minutes after "
                  "it was last sent, and the watchdog after four missed resends.");
  fields.check("resend_interval",
               options.resend_interval >= std::chrono::seconds(1) &&
                   options.resend_interval <= std::chrono::minutes(2),
               "must be between 1s and 2m");
  fields.optional("watchdog", &options.watchdog,
                  "Whether to send QuorumwatchWatchdog, an alert that always fires. Its absence shows that "
                  "the alerting pipeline is broken. If this key is omitted, the alert is withheld from an "
                  "Alertmanager whose configuration shows that it has no route of its own.");
  options.watchdog_needs_route = !fields.is_set("watchdog");
}

}  // namespace

Labels external_labels_of(const AlertingOptions& alerting, const RulesOptions& rules) {
  auto written = alerting.external_labels;
  // With scrape labels, the alerts must equal those that Prometheus sends.
  if (rules.scrape_labels.empty()) written.try_emplace("daemon", machine_name());
  Labels labels;
  for (const auto& [name, value] : written) {
    if (!value.empty()) labels.set(name, value);
  }
  return labels;
}

void alerting_fields(Fields& fields, AlertingOptions& options) {
  fields.short_list("alertmanagers", "url",
                    "The Alertmanagers to notify. Each receives every alert, so list all instances and not a "
                    "load balancer. A plain string is short for `url`.",
                    [&](Fields& inner) {
                      HttpOptions one;
                      http_fields(inner, one, "URL of an Alertmanager. A path is used as the path prefix.");
                      options.alertmanagers.push_back(std::move(one));
                    });
  fields.object("alerting", "How alerts are sent.", [&](Fields& inner) { alerting_section(inner, options); });
}

}  // namespace qw::config
