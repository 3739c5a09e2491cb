#include "daemon/app/commands/reference.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <set>
#include <span>
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/causes/cause_series.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/app/commands/system_pages.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/clock_profiles.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/targets/target_plan.hpp"
#include "daemon/web/metrics/self_metrics.hpp"
#include "probes/probe.hpp"
#include "probes/target.hpp"

namespace qw {
namespace {

std::string cell(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '|') out += '\\';
    out += c;
  }
  return out;
}

/// The kinds' texts end with a full stop or without one.
std::string sentence(std::string_view text) {
  return fmt::format("{}{}", text, text.ends_with('.') ? "" : ".");
}

std::string code_words(std::string_view words) {
  std::string out;
  for (const auto word : split(words, ' ')) {
    if (!word.empty()) out += fmt::format("{}`{}`", out.empty() ? "" : ", ", word);
  }
  return out;
}

std::string table(std::string_view title, std::string_view words, std::vector<MetricFamily> families) {
  if (families.empty()) return "";
  std::ranges::sort(families, {}, &MetricFamily::name);
  std::string out = fmt::format(
      "\n## {}\n\n{}\n\n| Metric | Type | Labels | Description |\n|---|---|---|---|\n", title, words);
  for (const auto& family : families) {
    auto labels = code_words(family.labels);
    if (name(family.type) == "histogram" && !labels.contains("`le`"))
      labels += labels.empty() ? "`le`" : ", `le`";
    out +=
        fmt::format("| `{}` | {} | {} | {} |\n", family.name, name(family.type), labels, cell(family.help));
  }
  return out;
}

std::vector<MetricFamily> values(std::span<const MetricFamily* const> families) {
  std::vector<MetricFamily> out;
  for (const auto* family : families) out.push_back(*family);
  return out;
}

struct Alias {
  std::string_view name;
  std::string_view system;
};

/// Other names of a system, and the products that it covers.
constexpr auto kAliases = std::to_array<Alias>({
    {"aurora", "mysql"},
    {"camunda", "application"},
    {"chrony", "clocks"},
    {"clickhouse", "zookeeper"},
    {"clickhouse-keeper", "zookeeper"},
    {"cockroach", "cockroachdb"},
    {"corosync", "pacemaker"},
    {"elastic", "elasticsearch"},
    {"galera", "mysql"},
    {"icmp", "nodes"},
    {"jetstream", "nats"},
    {"k8s", "kubernetes"},
    {"keydb", "redis"},
    {"kraft", "kafka"},
    {"leases", "kubernetes"},
    {"mariadb", "mysql"},
    {"mongo", "mongodb"},
    {"mongos", "mongodb"},
    {"ntp", "clocks"},
    {"opensearch", "elasticsearch"},
    {"patroni", "application"},
    {"pg", "postgres"},
    {"postgresql", "postgres"},
    {"rabbit", "rabbitmq"},
    {"sentinel", "redis"},
    {"stamp", "nodes"},
    {"tls", "certificates"},
    {"valkey", "redis"},
    {"vault", "application"},
    {"zk", "zookeeper"},
});

std::string about(const probes::ProbeKind& kind) {
  return fmt::format("{}\n\nRequests: {}\n", sentence(kind.summary), sentence(kind.asks));
}

std::string unknown_system(std::string_view name) {
  std::vector<std::string_view> names;
  for (const auto* kind : probes::probe_kinds()) names.push_back(kind->system);
  const auto systems = fmt::format("{}", fmt::join(names, ", "));
  for (const auto& alias : kAliases) names.push_back(alias.name);
  if (const auto meant = nearest(name, names))
    return fmt::format("unknown system '{}'; did you mean '{}'?", sanitize(name), *meant);
  return fmt::format("unknown system '{}'; expected one of {}", sanitize(name), systems);
}

/// Of those labels that have a few fixed values.
std::string label_values() {
  std::string statuses;
  for (std::size_t i = 0; i < kConsumerStatuses; ++i)
    statuses += fmt::format("{}`{}`", i ? ", " : "", name(static_cast<ConsumerStatus>(i)));
  return fmt::format(
      R"(
## Label values

| Label | Values |
|---|---|
| `status` | {}. See the `QuorumwatchConsumerLagging` runbook. `poison`: a message is redelivered repeatedly. `failing`: messages are dropped or moved to an error queue. `unattended`: the queue has no consumer and may not need one. `abandoned`: an old message stays unacknowledged. `parked`: the queue intentionally has no consumers. |
| `reason` | For a failed probe, `quorumwatch_member_probe_failures_total` lists the values. See the `QuorumwatchTargetDown` runbook. |
| `cause` | For an election: `planned` (leadership transfer or switchover), `unplanned`, `unknown` (either of the two), `failed` (an epoch without a leader). For a cause: see [Causes](causes.md). |
| `scope` | A shard (named by its slots), a partition or a lock. Only series about such a part of a target have this label. |
| `window` | The period in which elections are counted: `1m` or `15m` |
| `port_class` | The system of the target that is probed on this port, or `other`. |
| `what` | For `quorumwatch_consumer_left_out`, the kind of series that was dropped: `topic`, `partition` or `topic_counter` |
)",
      statuses);
}

}  // namespace

std::vector<MetricFamily> all_families() {
  auto out = exporting::SelfMetrics::families();
  const auto add = [&out](std::span<const MetricFamily* const> families) {
    for (const auto* family : families) out.push_back(*family);
  };
  add(probes::target_families());
  add(signals::signal_families());
  add(causes::families());
  add(health::families());
  for (const auto* kind : probes::probe_kinds()) add(kind->metrics);
  // Several kinds may have the same one.
  std::set<std::string_view> seen;
  std::erase_if(out, [&seen](const MetricFamily& family) { return !seen.insert(family.name).second; });
  return out;
}

std::string print_metrics() {
  std::string out = "# Metrics\n\nA series whose value is unknown is absent, never 0.\n";
  out += table("Every target", "Every series has the labels `system` and `target` (the configured name).",
               values(probes::target_families()));
  out += table("Signals",
               "These metrics mean the same for every system that supports them. They also have the labels "
               "`system` and `target`. Metrics without the `quorumwatch` prefix are exported only if the "
               "target sets `compatibility`.",
               values(signals::signal_families()));
  out += table("The verdict", "See [Concepts](concepts.md#the-verdict).", values(health::families()));
  out += table("Causes",
               "See [Causes](causes.md). These metrics have no `system` or `target` label unless listed.",
               values(causes::families()));
  for (const auto* kind : probes::probe_kinds()) {
    out += table(fmt::format("Only {}", kind->system), "Metrics specific to this system.",
                 values(kind->metrics));
  }
  out += table("The daemon itself", "These metrics have no `system` or `target` label unless listed.",
               exporting::SelfMetrics::families());
  return out + label_values();
}

std::string print_configuration() {
  return fmt::format("{}\n## Clock profiles\n\n{}", config::print_reference(config_kinds()),
                     describe_clock_profiles());
}

std::string print_probes() {
  std::string out =
      "# Supported systems\n\nRun `quorumwatch probes SYSTEM` for a system's account, example, keys, "
      "metrics, "
      "alerts and limits.\n";
  for (const auto* kind : probes::probe_kinds())
    out += fmt::format("\n## {}\n\n{}", kind->system, about(*kind));
  return out;
}

Result<std::string> print_probe(std::string_view name) {
  std::string system(name);
  for (auto& c : system) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  for (const auto& alias : kAliases) {
    if (alias.name == system) system = alias.system;
  }
  const auto kinds = probes::probe_kinds();
  const auto kind = std::ranges::find(kinds, system, &probes::ProbeKind::system);
  if (kind == kinds.end()) return fail(ErrorKind::config, unknown_system(system));
  // A new system has no page until the manual is regenerated.
  const auto page = system_page(system);
  return page.empty() ? fmt::format("# {}\n\n{}", system, about(**kind)) : std::string(page);
}

}  // namespace qw
