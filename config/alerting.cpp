#include "config/alerting.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "daemon/base/ascii.hpp"
#include "daemon/base/text.hpp"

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
  fields.optional("timeout", &options.timeout, "Deadline of one request, connection included.");
  fields.check("timeout", options.timeout >= std::chrono::milliseconds(100), "must be at least 100ms");
  tls_fields(fields, options.tls);
  fields.check("tls", !options.tls.enabled || options.url.starts_with("https://"),
               "the url does not say https");
  fields.optional("username", &options.username, "Of HTTP basic authentication.");
  fields.optional("password_file", &options.password, "Of HTTP basic authentication.");
  fields.optional("bearer_token_file", &options.bearer_token, "Sent as `Authorization: Bearer ...`.");
  fields.check("bearer_token_file", options.username.empty() || options.bearer_token.source.empty(),
               "either username or bearer_token_file, not both");
  fields.optional("headers", &options.headers, "Further headers, such as Mimir's X-Scope-OrgID; no secrets.");
  for (const auto& [name, value] : options.headers) {
    const bool word = !name.empty() && std::ranges::all_of(name, [](char c) {
      return is_alphanumeric(c) || c == '-' || c == '_';
    });
    fields.check("headers", word && sanitize(value, value.size()) == value,
                 "each has one word as its name and one line as its value");
  }
}

bool needs_target(std::string_view action) {
  return action == "replace" || action == "lowercase" || action == "uppercase" || action == "keepequal" ||
         action == "dropequal" || action == "hashmod";
}

void relabel_fields(Fields& fields, RelabelOptions& options) {
  fields.optional("action", Choice{&options.action, {kActions.begin(), kActions.end()}},
                  "What is done, as in Prometheus.");
  fields.optional("source_labels", &options.source_labels, "Labels whose values are joined.");
  fields.optional("separator", &options.separator, "What stands between the joined values.");
  fields.optional("regex", &options.regex,
                  "Must match the whole of the joined values (of each label's name for labeldrop, labelkeep "
                  "and labelmap).");
  const auto pattern = Pattern::compile(options.regex);
  fields.check("regex", pattern.has_value(), pattern ? "" : pattern.error().message());
  fields.optional("target_label", &options.target_label, "The label that is set.");
  fields.check("action", !needs_target(options.action) || !options.target_label.empty(),
               fmt::format("{} needs target_label", options.action));
  fields.optional("replacement", &options.replacement, "Its value; `$1` is what the first group matched.");
  fields.optional("modulus", &options.modulus, "How many values hashmod makes.");
  fields.check("action", options.action != "hashmod" || options.modulus > 0U,
               "hashmod needs a modulus above 0");
}

void alerting_section(Fields& fields, AlertingOptions& options) {
  fields.optional(
      "mode", Choice{&options.mode, {"primary", "shadow"}},
      "`primary` always sends alerts. `shadow` leaves each to a Prometheus that has a rule of its name, and "
      "sends it while that one does not evaluate the rule or has no Alertmanager.");
  const bool watches =
      fields.object("prometheus", "The Prometheus that mode `shadow` watches.",
                    [&](Fields& inner) { http_fields(inner, options.prometheus, "Its address."); });
  fields.check("mode", options.mode != "shadow" || watches, "shadow needs alerting.prometheus");
  fields.optional("external_labels", &options.external_labels,
                  "Labels that every alert gets where it has none of that name, as in Prometheus' `global`. "
                  "They must be the "
                  "same as in Prometheus for Alertmanager to see one alert.");
  for (const auto& [name, value] : options.external_labels) {
    fields.check("external_labels", is_label_name(name),
                 fmt::format("'{}' is not the name of a label", name));
  }
  fields.list("relabel", "Steps that change or drop alerts, as Prometheus' `alert_relabel_configs`.",
              [&](Fields& inner) {
                RelabelOptions step;
                relabel_fields(inner, step);
                options.relabel.push_back(std::move(step));
              });
  fields.optional(
      "resend_interval", &options.resend_interval,
      "An alert is sent again after this long while it fires and until it has ended for 15 min; Alertmanager "
      "forgets a firing one that is not repeated four times.");
  fields.check("resend_interval",
               options.resend_interval >= std::chrono::seconds(1) &&
                   options.resend_interval <= std::chrono::minutes(2),
               "must lie between 1s and 2m");
  fields.optional("watchdog", &options.watchdog,
                  "Whether the alert QuorumwatchWatchdog always fires, so that its absence tells that the "
                  "way to people is "
                  "broken.");
}

}  // namespace

void alerting_fields(Fields& fields, AlertingOptions& options) {
  fields.short_list("alertmanagers", "url",
                    "Where alerts are sent. Every one is told everything, each on its own; never name a load "
                    "balancer. An address alone stands for its `url`.",
                    [&](Fields& inner) {
                      HttpOptions one;
                      http_fields(inner, one, "Address of an Alertmanager; a path is its prefix.");
                      options.alertmanagers.push_back(std::move(one));
                    });
  fields.object("alerting", "How alerts are sent.", [&](Fields& inner) { alerting_section(inner, options); });
}

}  // namespace qw::config
