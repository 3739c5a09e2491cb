#include "daemon/alerting/loading/rule_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <glob.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <cerrno>
#include <set>
#include <string_view>

#include "config/document.hpp"
#include "config/files.hpp"
#include "daemon/alerting/loading/rule_overrides.hpp"
#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/alerting/rules/fingerprint.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/alerting/rules/scraped_series.hpp"
#include "daemon/alerting/rules/shipped_rules.hpp"

namespace qw {
namespace {

std::vector<std::string> patterns_of(const config::Config& config) {
  std::vector<std::string> patterns;
  for (const auto& file : config.rules.files) patterns.push_back(config::resolve_path(file, config.file));
  return patterns;
}

rules::RuleFile read_rules_for(RulesFor evaluator, std::string_view text, const std::string& file,
                               promql::ParseBudget* budget = nullptr) {
  if (evaluator == RulesFor::daemon) return rules::read_rule_file(text, file, budget);
  auto out = rules::read_rule_file_for_prometheus(text, file, budget);
  if (out.problems.empty()) std::ranges::for_each(out.groups, rules::recognize_shipped_rules);
  return out;
}

/// A loaded group replaces the built-in group of its name, and a loaded alert the built-in alerts of its
/// name.
void add_builtin_rules(LoadedRules& into, RulesFor evaluator, const std::string& runbook_url) {
  const auto loaded_alerts = alert_names(into.groups);
  const auto is_replaced = [&loaded_alerts](const rules::RulePtr& rule) {
    return rule->alerting && loaded_alerts->contains(rule->name);
  };
  std::vector<rules::RuleGroup> groups;
  for (const auto& [name, text] : builtin_rule_files()) {
    const auto linked = runbook_url.empty() ? std::string(text)
                                            : boost::replace_all_copy(
                                                  std::string(text),
                                                  fmt::format("{}runbooks", rules::kAnyDaemon), runbook_url);
    auto read = read_rules_for(evaluator, linked, fmt::format("builtin/{}", name));
    std::ranges::move(read.problems, std::back_inserter(into.problems));
    for (auto& group : read.groups) {
      if (std::ranges::count(into.groups, group.name, &rules::RuleGroup::name) > 0) continue;
      if (std::erase_if(group.rules, is_replaced) > 0) group.fingerprint = rules::fingerprint_of(group);
      if (!group.rules.empty()) groups.push_back(std::move(group));
    }
  }
  into.groups.insert(into.groups.begin(), groups.begin(), groups.end());
}

/// The recording rules with which Prometheus holds the built-in pages.
std::vector<rules::RulePtr> builtin_scraped_series() {
  std::vector<rules::RulePtr> out;
  for (const auto& [name, text] : builtin_rule_files()) {
    const auto file = rules::read_rule_file_for_prometheus(text, std::string(name));
    for (const auto& group : file.groups) {
      std::ranges::copy_if(group.rules, std::back_inserter(out),
                           [](const auto& rule) { return rule->name.starts_with(rules::kScrapedPrefix); });
    }
  }
  return out;
}

/// A page that was copied from a shipped file reads series that only Prometheus records. Without their
/// sources, it would replace the built-in page and never fire.
void inline_builtin_scraped_series(std::vector<rules::RuleGroup>& groups) {
  const auto reads_scraped = [](const auto& rule) { return rule->text.contains(rules::kScrapedPrefix); };
  std::vector<rules::RulePtr> recorded;
  for (auto& group : groups) {
    if (std::ranges::none_of(group.rules, reads_scraped)) continue;
    if (recorded.empty()) recorded = builtin_scraped_series();
    group.rules.insert(group.rules.begin(), recorded.begin(), recorded.end());
    rules::inline_scraped_series(group);
  }
}

int abort_unless_absent(const char* /*directory*/, int error) {
  return error == ENOENT || error == ENOTDIR ? 0 : 1;
}

/// Whether glob() would skip a directory that exists, usually because of its permissions.
bool has_unreadable_directory(const std::string& pattern) {
  if (pattern.find_first_of("*?[") == std::string::npos) return false;
  glob_t found{};
  // NOLINTNEXTLINE(concurrency-mt-unsafe): only the expansion of "~" is unsafe, and it is off.
  const int status = ::glob(pattern.c_str(), 0, abort_unless_absent, &found);
  ::globfree(&found);
  return status == GLOB_ABORTED;
}

}  // namespace

std::vector<std::string> expand_pattern(const std::string& pattern) {
  if (pattern.find_first_of("*?[") == std::string::npos) return {pattern};
  glob_t found{};
  const int failed = ::glob(pattern.c_str(), 0, nullptr, &found);
  std::vector<std::string> out;
  if (failed == 0) out.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  return out;
}

namespace {

LoadedRules read_rule_files(const std::vector<std::string>& patterns, RulesFor evaluator) {
  LoadedRules out;
  std::set<std::string> seen;
  promql::ParseBudget budget;
  for (const auto& pattern : patterns) {
    const auto found = expand_pattern(pattern);
    if (has_unreadable_directory(pattern)) {
      out.unreadable.push_back(pattern);
    } else if (found.empty()) {
      out.idle.push_back(pattern);
    }
    for (const auto& file : found) {
      // Two patterns may find the same file.
      if (!seen.insert(file).second) continue;
      out.files.push_back(file);
      const auto text = config::read_text_file(file, config::kMaxText);
      if (!text) {
        out.problems.push_back(
            {.file = file, .line = 0, .column = 0, .path = "", .text = text.error().message()});
        continue;
      }
      auto read = read_rules_for(evaluator, *text, file, &budget);
      out.problems.insert(out.problems.end(), read.problems.begin(), read.problems.end());
      const auto holds_rules = [](const rules::RuleGroup& group) { return !group.rules.empty(); };
      if (read.problems.empty() && std::ranges::none_of(read.groups, holds_rules)) out.idle.push_back(file);
      for (auto& group : read.groups) out.groups.push_back(std::move(group));
    }
  }
  return out;
}

LoadedRules rules_for(RulesFor evaluator, LoadedRules all) {
  if (evaluator == RulesFor::daemon)
    std::erase_if(all.groups, [](const auto& group) { return group.name == rules::kScrapesGroup; });
  return all;
}

}  // namespace

LoadedRules load_rules(const std::vector<std::string>& patterns, RulesFor evaluator) {
  return rules_for(evaluator, read_rule_files(patterns, evaluator));
}

std::string idle_text(const std::vector<std::string>& idle) {
  if (idle.empty()) return {};
  return fmt::format(
      "rules.files: no rules found in {}; use an absolute path or one relative to the configuration file, or "
      "remove the entry",
      fmt::join(idle, ", "));
}

std::string unreadable_text(const std::vector<std::string>& unreadable) {
  if (unreadable.empty()) return {};
  return fmt::format(
      "rules.files: cannot list the files that match {}; allow the daemon's user to read the directories",
      fmt::join(unreadable, ", "));
}

std::size_t line_of_rules(const config::Config& config, const std::string& path) {
  for (const auto& written : config.rules.files) {
    if (config::resolve_path(written, config.file) != path || !config.text) continue;
    const auto at = config.text->find(written);
    if (at == std::string::npos) return 0;
    return static_cast<std::size_t>(std::ranges::count(std::string_view(*config.text).substr(0, at), '\n')) +
           1;
  }
  return 0;
}

LoadedRules load_rules(const config::Config& config, RulesFor evaluator) {
  auto out = read_rule_files(patterns_of(config), evaluator);
  // What cannot even be read is a mistake of the line that names it.
  for (auto& problem : out.problems) {
    const auto line = problem.line == 0 ? line_of_rules(config, problem.file) : 0;
    if (line == 0) continue;
    problem.file = config.file;
    problem.line = line;
    problem.column = 1;
    problem.path = "rules.files";
  }
  if (evaluator == RulesFor::daemon && out.problems.empty()) inline_builtin_scraped_series(out.groups);
  if (config.rules.builtin) add_builtin_rules(out, evaluator, config.rules.runbook_url);
  // An override may name an alert in a file that failed to load.
  if (out.problems.empty()) out.problems = apply_overrides(config, out.groups);
  return rules_for(evaluator, std::move(out));
}

std::vector<config::Problem> rule_warnings(const config::Config& config,
                                           const std::vector<rules::RuleGroup>& groups) {
  auto out = rules::find_duplicate_rules(groups);
  for (auto& duplicate : out) duplicate.text += "; both are evaluated, so remove one";
  if (!config.alerting.alertmanagers.empty() && alert_names(groups)->empty()) {
    out.push_back({.file = config.file,
                   .line = 0,
                   .column = 0,
                   .path = "",
                   .text = "Alertmanagers are configured but no alerting rules are loaded, so no fault will "
                           "send an alert; remove rules.builtin: false"});
  }
  return out;
}

notify::Names alert_names(const std::vector<rules::RuleGroup>& groups) {
  auto names = std::make_shared<std::set<std::string, std::less<>>>();
  for (const auto& group : groups) {
    for (const auto& rule : group.rules) {
      if (rule->alerting) names->insert(rule->name);
    }
  }
  return names;
}

std::size_t count_rules(const std::vector<rules::RuleGroup>& groups) {
  std::size_t sum = 0;
  for (const auto& group : groups) sum += group.rules.size();
  return sum;
}

}  // namespace qw
