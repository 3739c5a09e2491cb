#include "config/rules.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

#include "config/problems.hpp"
#include "config/tuning_fields.hpp"
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::config {
namespace {

/// The value that a label gets: what is written, or what the variable holds that `env:NAME` names. So each
/// Pod of one configuration can have labels of its own.
Result<std::string> label_value(const std::string& written) {
  constexpr std::string_view kEnvironment = "env:";
  if (!written.starts_with(kEnvironment)) return written;
  const std::string name = written.substr(kEnvironment.size());
  const char* value = std::getenv(name.c_str());
  // Shells set this variable without exporting it, and systemd does not set it.
  std::array<char, 256> host{};
  if (value == nullptr && name == "HOSTNAME" && gethostname(host.data(), host.size() - 1) == 0)
    return host.data();
  if (value == nullptr)
    return fail(ErrorKind::config, fmt::format("environment variable {} is not set", quote(name)));
  if (!is_valid_utf8(value))
    return fail(ErrorKind::config, fmt::format("environment variable {} is not UTF-8", quote(name)));
  return value;
}

void scrape_labels(Fields& fields, std::map<std::string, std::string>& labels) {
  fields.optional("scrape_labels", &labels,
                  "The labels that Prometheus adds when it scrapes this daemon (job, instance). If they "
                  "match, Alertmanager deduplicates the alerts that both send. If set, /metrics omits "
                  "ALERTS, which Prometheus writes itself. A value `env:NAME` is read from that environment "
                  "variable, so Pods can share a configuration.");
  for (const auto& [name, value] : labels)
    fields.check("scrape_labels", is_label_name(name), "a key is not a valid label name");
  expand_label_values(fields, "scrape_labels", labels);
}

void override_fields(Fields& fields, RuleOverride& change) {
  fields.optional("enabled", &change.enabled, "If false, the alert is not evaluated.");
  fields.optional("for", &change.hold, "Replaces the rule's `for` duration.");
  fields.optional("labels", &change.labels, "Labels to add or replace, such as `severity` or `team`.");
  for (const auto& [name, value] : change.labels) {
    fields.check("labels", is_label_name(name), fmt::format("{} is not a valid label name", quote(name)));
    const bool reserved = name != "severity" && is_reserved_label(name);
    fields.check("labels", !reserved, fmt::format("the label {} is reserved; use another name", quote(name)));
  }
}

void runbook_url(Fields& fields, std::string& url) {
  fields.optional("runbook_url", &url,
                  "The URL under which you keep your own runbooks. Each built-in alert then links to this "
                  "URL, followed by a slash and the alert's name. By default, it links to the daemon.");
  const bool is_url = (url.starts_with("http://") || url.starts_with("https://")) &&
                      url.find_first_of(" \t\r\n\"'{}") == std::string::npos;
  fields.check("runbook_url", url.empty() || is_url,
               "expected an address such as https://wiki.example/runbooks, without spaces, quotes or braces");
  while (url.ends_with('/')) url.pop_back();
}

void section(Fields& fields, RulesOptions& options) {
  fields.optional("builtin", &options.builtin,
                  "Whether to evaluate the built-in rules. If false, only `files` are evaluated.");
  fields.optional("files", &options.files,
                  "Prometheus rule files to evaluate in addition to the built-in rules. A group or an alert "
                  "replaces the built-in one of the same name. File names may contain the wildcards `*` and "
                  "`?`.");
  fields.named("overrides", "Changes to built-in or loaded alerts, by alert name.",
               "The name of an alert. An unknown name is an error.",
               [&options](const Fields::Name& name, Fields& keys) {
                 RuleOverride change{.line = name.line, .column = name.column};
                 override_fields(keys, change);
                 options.overrides[name.text] = std::move(change);
               });
  fields.optional("interval", &options.interval,
                  "Evaluation interval for groups that set none. The groups that read a target's series "
                  "are also evaluated right after a probe round that changes its verdict or its "
                  "reachability. Other changes, such as an election, wait for the next interval.");
  fields.check("interval", options.interval >= std::chrono::milliseconds(100), "must be at least 100ms");
  fields.optional("query_offset", &options.query_offset, "Query offset for groups that set none.");
  fields.optional(
      "no_data", Choice{&options.no_data, {"keep", "resolve"}},
      "What happens to an alert whose target or member is unreachable. `keep` keeps it active and marks it "
      "as unknown, unless its rule tests for absence. `resolve` resolves it, as Prometheus does.");
  fields.optional(
      "history", &options.history,
      "Minimum history kept for /api/v1/query_range, so that Grafana works while Prometheus is down. A "
      "metric is kept longer if a rule needs it. A sample takes up to 13 bytes. If no rules are loaded, "
      "history is kept only while there are at most 10,000 series. 0s disables it.");
  fields.check("history", options.history <= std::chrono::hours(24), "must be at most 24h");
  scrape_labels(fields, options.scrape_labels);
  fields.optional("external_url", &options.external_url,
                  "The URL at which users reach this daemon, for links in alerts.");
  fields.check("external_url",
               options.external_url.empty() || options.external_url.starts_with("http://") ||
                   options.external_url.starts_with("https://"),
               "expected an address such as http://host:port");
  // Every alert carries it, so a login in it would go to everybody who is paged.
  auto& url = options.external_url;
  const auto host = url.find("//") + 2;
  if (const auto at = url.rfind('@', url.find('/', host)); at != std::string::npos && at >= host)
    url.erase(host, at + 1 - host);
  runbook_url(fields, options.runbook_url);
}

}  // namespace

void expand_label_values(Fields& fields, std::string_view key, std::map<std::string, std::string>& labels) {
  if (!fields.has_environment()) return;
  for (auto& [name, value] : labels) {
    auto found = label_value(value);
    fields.check(key, found.has_value(), found ? "" : fmt::format("{}: {}", name, found.error().message()));
    if (found) value = std::move(*found);
  }
}

void rules_fields(Fields& fields, RulesOptions& options) {
  fields.object("rules", "The rules that the daemon evaluates.",
                [&](Fields& keys) { section(keys, options); });
}

}  // namespace qw::config
