#include "daemon/app/commands/check_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string>
#include <utility>

#include "config/document.hpp"
#include "config/standard_target.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/app/server_plan.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

using config::Entry;
using config::Node;

/// Null if `mapping` is null or lacks the key.
const Entry* entry_named(const Node* mapping, std::string_view key) {
  if (mapping == nullptr) return nullptr;
  const auto found = std::ranges::find(mapping->entries, key, &Entry::key);
  return found == mapping->entries.end() ? nullptr : &*found;
}

const Node* value_named(const Node* mapping, std::string_view key) {
  const auto* const entry = entry_named(mapping, key);
  return entry != nullptr ? entry->value : nullptr;
}

/// Finds the warnings in the files' text, which has their lines.
class WarningFinder {
 public:
  explicit WarningFinder(const Inputs& inputs) : inputs_(&inputs) {}

  void check_file(const std::string& file, std::string_view text, bool is_main) {
    config::Document document;
    config::Problems ignored("");
    if (!config::parse_document(text, document, ignored)) return;
    file_ = file;
    if (is_main) {
      check_rule_files(value_named(document.root(), "rules"));
      check_delivery(entry_named(document.root(), "alertmanagers"));
    }
    const auto* const targets = value_named(document.root(), "targets");
    if (targets == nullptr) return;
    for (const Node* typed : targets->items) {
      const config::StandardTarget target(typed, config_kinds());
      const auto* const system = value_named(target.node(), "system");
      if (system == nullptr) continue;
      check_thresholds(value_named(target.node(), "thresholds"), system->text);
      check_members(target.node(), system->text);
    }
  }

  std::vector<config::Problem> take() { return std::move(warnings_); }

 private:
  void warn(config::Place place, std::string text) {
    warnings_.push_back(
        {.file = file_, .line = place.line, .column = place.column, .path = "", .text = std::move(text)});
  }

  void check_rule_files(const Node* rules) {
    const auto* const files = entry_named(rules, "files");
    if (files == nullptr || entry_named(rules, "builtin") != nullptr) return;
    // The files may be the shipped ones.
    if (inputs_->config.rules.files.empty() || alert_names(inputs_->rules)->contains("QuorumwatchTargetDown"))
      return;
    warn(files->place,
         "rules.files switches off the built-in alerts; set rules.builtin to true to keep them, or to false "
         "to confirm");
  }

  void check_delivery(const Entry* listed) {
    const auto& alertmanagers = inputs_->config.alerting.alertmanagers;
    if (alertmanagers.empty() && !alert_names(inputs_->rules)->empty())
      warn({}, "no Alertmanager is configured, so alerts appear only on the status page; set alertmanagers");
    const bool is_remote = std::ranges::any_of(alertmanagers, [](const auto& alertmanager) {
      return !is_loopback(std::string(host_of(alertmanager.url)));
    });
    if (listed == nullptr || !is_remote || !inputs_->config.rules.external_url.empty()) return;
    warn(listed->place,
         "alerts leave this machine, but their links point to the listen address, which is 127.0.0.1 by "
         "default; set rules.external_url");
  }

  void check_thresholds(const Node* thresholds, std::string_view system) {
    for (const auto& spec : threshold_specs()) {
      const auto* const entry = entry_named(thresholds, spec.key);
      if (entry == nullptr || threshold_applies(spec.threshold, system)) continue;
      warn(entry->place, fmt::format("the threshold {} has no effect on a target of the system {}; remove it",
                                     spec.key, system));
    }
  }

  void check_members(const Node* target, const std::string& system) {
    const auto* const members = value_named(target, "members");
    const auto* const name = value_named(target, "name");
    // Only for replicated systems: one server may serve several DNS names, applications or Leases.
    if (members == nullptr || name == nullptr || !threshold_applies(Threshold::replication_lag, system))
      return;
    const auto is_single = members->kind == Node::Kind::scalar;
    for (const Node* member : is_single ? std::vector{members} : members->items) {
      const auto [first, is_new] = targets_.try_emplace({system, lower_case(member->text)}, name->text);
      if (is_new || first->second == name->text) continue;
      warn(member->place,
           fmt::format("{} is also a member of the target {}, so its faults alert twice, and a target that "
                       "mixes two clusters reports a split brain; list it once",
                       config::quote(member->text), config::quote(first->second)));
    }
  }

  const Inputs* inputs_;
  std::string file_;
  std::map<std::pair<std::string, std::string>, std::string> targets_;  ///< by system and member
  std::vector<config::Problem> warnings_;
};

}  // namespace

/// A unit test compares the long lists with each system's system.toml.
bool threshold_applies(Threshold threshold, std::string_view system) {
  const auto is_among = [system](std::initializer_list<std::string_view> systems) {
    return std::ranges::find(systems, system) != systems.end();
  };
  const bool replicates = is_among({"consul", "elasticsearch", "etcd", "kafka", "mongodb", "mysql", "nats",
                                    "postgres", "rabbitmq", "redis", "zookeeper"});
  switch (threshold) {
    case Threshold::replication_lag:
    case Threshold::replication_lag_critical:
      return replicates;
    case Threshold::no_leader:
      return replicates || is_among({"application", "haproxy", "kubernetes", "pacemaker"});
    case Threshold::consumer_lag:
    case Threshold::consumer_lag_critical:
    case Threshold::retention_margin:
    case Threshold::rebalances:
      return is_among({"kafka", "nats", "rabbitmq", "redis", "temporal"});
    case Threshold::leader_stalled:
      return system == "application";
    case Threshold::slot_retained_bytes:
      return system == "postgres";
    case Threshold::stale_reads:
      return system == "cassandra";
  }
  return true;
}

std::vector<config::Problem> lost_alert_warnings(const Inputs& inputs) {
  WarningFinder finder(inputs);
  const auto& config = inputs.config;
  if (config.text) finder.check_file(config.file, *config.text, /*is_main=*/true);
  for (const auto& file : config.target_files) finder.check_file(file.path, *file.text, /*is_main=*/false);
  return finder.take();
}

}  // namespace qw
