#pragma once
#include <string>
#include <vector>

#include "config/config.hpp"
#include "daemon/alerting/notify/outbox.hpp"
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw {

/// The files that a pattern stands for, in order of name; a name without `*`, `?` and `[` stands for itself.
std::vector<std::string> expand_pattern(const std::string& pattern);

/// Reads all rule files; blocks. A file named by itself must be there, a pattern may match nothing.
struct LoadedRules {
  std::vector<rules::RuleGroup> groups;
  std::vector<std::string> files;
  std::vector<config::Problem> problems;
  std::vector<std::string> idle;        ///< patterns that no file matches, and files without a rule
  std::vector<std::string> unreadable;  ///< patterns with a directory that cannot be listed
};
/// Only Prometheus gets the rules about scrapes.
enum class RulesFor : std::uint8_t { daemon, prometheus };
LoadedRules load_rules(const std::vector<std::string>& patterns, RulesFor evaluator = RulesFor::daemon);
/// The effective rules: the built-in rules and `rules.files`, with `rules.overrides` applied.
LoadedRules load_rules(const config::Config& config, RulesFor evaluator = RulesFor::daemon);

/// Valid but probably unintended: Alertmanagers without any alerting rule, and duplicate rules.
std::vector<config::Problem> rule_warnings(const config::Config& config,
                                           const std::vector<rules::RuleGroup>& groups);

/// The names of the alerts that the rules raise.
notify::Names alert_names(const std::vector<rules::RuleGroup>& groups);

std::size_t count_rules(const std::vector<rules::RuleGroup>& groups);

/// Of `rules.files`, what is wrong where entries load nothing; empty: nothing is. `check` refuses such a
/// file; a daemon that started with it before goes on to start, and warns.
std::string idle_text(const std::vector<std::string>& idle);
/// The error for LoadedRules::unreadable, or an empty string. It fails `check` and a reload, but not the
/// start, because a daemon without some rules is better than none.
std::string unreadable_text(const std::vector<std::string>& unreadable);
/// The line of the configuration that names this file or pattern; 0: it is not found.
std::size_t line_of_rules(const config::Config& config, const std::string& path);

}  // namespace qw
