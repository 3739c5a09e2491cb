#include "daemon/commands/rules.hpp"

#include <fmt/format.h>

#include <ostream>

#include "config/document.hpp"
#include "config/files.hpp"
#include "daemon/app/rule_files.hpp"
#include "daemon/commands/inputs.hpp"
#include "daemon/commands/reference.hpp"
#include "daemon/rules/rule_check.hpp"
#include "daemon/rules/rule_test.hpp"

namespace qw {
namespace {

std::size_t count_rules(const std::vector<rules::RuleGroup>& groups) {
  std::size_t sum = 0;
  for (const auto& group : groups) sum += group.rules.size();
  return sum;
}

rules::RuleTestFiles files_beside(const std::string& file) {
  return {
      .expand =
          [file](const std::string& pattern) { return expand_pattern(config::resolve_path(pattern, file)); },
      .read = [](const std::string& name) { return config::read_text_file(name, config::kMaxText); }};
}

void print_failures(const rules::RuleTestOutcome& outcome, std::ostream& err) {
  for (const auto& problem : outcome.problems) err << "  " << problem.print() << '\n';
  for (const auto& failure : outcome.failures) err << "  " << failure << '\n';
}

/// Whether the file passes. Rule tests that were written for Prometheus 2 may count points at the left end of
/// ranges, which 3 and the daemon leave out; such a file passes, and is told of.
bool test_file(const std::string& file, const Flags& flags, std::ostream& out, std::ostream& err) {
  const auto text = config::read_text_file(file, config::kMaxText);
  if (!text) {
    err << file << ": FAILED\n  " << text.error().message() << '\n';
    return false;
  }
  const bool two = flags.promql_version == "2";
  const auto outcome = rules::run_rule_tests(*text, file, files_beside(file), {.prometheus2 = two});
  if (outcome.passed()) {
    out << fmt::format("{}: SUCCESS, {} test groups, {} expectations\n", file, outcome.groups,
                       outcome.expectations);
    return true;
  }
  if (flags.promql_version.empty() && outcome.problems.empty()) {
    const auto other = rules::run_rule_tests(*text, file, files_beside(file), {.prometheus2 = true});
    if (other.passed()) {
      out << fmt::format("{}: SUCCESS, {} test groups, {} expectations\n", file, other.groups,
                         other.expectations);
      err << fmt::format(
          "{}: warning: passes only with Prometheus 2 semantics, where ranges include both ends; with the "
          "semantics of Prometheus 3 and quorumwatch (--promql.version=3), {} expectations fail\n",
          file, outcome.failures.size());
      return true;
    }
  }
  err << file << ": FAILED\n";
  print_failures(outcome, err);
  return false;
}

}  // namespace

int check_rules_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  const auto loaded = load_rules(flags.files);
  for (const auto& problem : loaded.problems) err << problem.print() << '\n';
  auto findings = rules::find_duplicate_rules(loaded.groups);
  const auto families = all_families();
  const auto checked = rules::check_rules(
      loaded.groups, families, std::chrono::duration_cast<std::chrono::milliseconds>(kMostKept).count());
  findings.insert(findings.end(), checked.begin(), checked.end());
  for (const auto& finding : findings) {
    auto text = finding;
    text.text = "warning: " + text.text;
    err << text.print() << '\n';
  }
  for (const auto& idle : loaded.idle) err << fmt::format("{}: no rules found\n", idle);
  if (!loaded.problems.empty() || !loaded.idle.empty()) return kBadUsage;
  out << fmt::format("{} files good, {} rules, {} warnings\n", loaded.files.size(),
                     count_rules(loaded.groups), findings.size());
  return flags.lint_fatal && !findings.empty() ? 3 : 0;
}

int test_rules_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  bool good = true;
  for (const auto& pattern : flags.files) {
    for (const auto& file : expand_pattern(pattern)) good = test_file(file, flags, out, err) && good;
  }
  out.flush();
  return good ? 0 : 1;
}

}  // namespace qw
