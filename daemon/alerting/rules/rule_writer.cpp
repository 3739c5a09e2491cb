#include "daemon/alerting/rules/rule_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::rules {
namespace {

bool needs_escape(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
}

/// Always quoted, so that values such as `no` and `1` stay strings.
std::string yaml_string(std::string_view text) {
  const bool escapes = std::ranges::any_of(text, needs_escape);
  const char mark = escapes ? '"' : '\'';
  std::string out(1, mark);
  for (const char c : text) {
    if (needs_escape(c)) {
      out += c == '\n' ? "\\n" : fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
      continue;
    }
    if (escapes && (c == '"' || c == '\\')) out += '\\';
    if (!escapes && c == '\'') out += '\'';
    out += c;
  }
  return out + mark;
}

/// A literal block if the expression has several lines.
std::string yaml_expression(std::string_view text) {
  text = trim(text);
  if (!text.contains('\n') || std::ranges::any_of(text, [](char c) { return c != '\n' && needs_escape(c); }))
    return yaml_string(text);
  std::string out = "|-";
  for (const auto line : split(text, '\n')) out += fmt::format("\n          {}", line);
  return out;
}

std::string yaml_duration(Millis duration) {
  return format_duration(std::chrono::milliseconds(duration));
}

void write_templates(std::string_view key, const std::vector<NamedTemplate>& templates, std::string& out) {
  if (templates.empty()) return;
  out += fmt::format("        {}:\n", key);
  for (const auto& named : templates)
    out += fmt::format("          {}: {}\n", named.name, yaml_string(named.text.text()));
}

void write_rule(const Rule& rule, std::string& out) {
  out += fmt::format("      - {}: {}\n        expr: {}\n", rule.alerting ? "alert" : "record",
                     yaml_string(rule.name), yaml_expression(rule.text));
  if (rule.hold > 0) out += fmt::format("        for: {}\n", yaml_duration(rule.hold));
  if (rule.verdict_wait)
    out += fmt::format("        # The daemon applies `for: {}` from its rules.overrides.\n",
                       yaml_duration(*rule.verdict_wait));
  if (rule.keep_firing > 0)
    out += fmt::format("        keep_firing_for: {}\n", yaml_duration(rule.keep_firing));
  write_templates("labels", rule.labels, out);
  write_templates("annotations", rule.annotations, out);
}

}  // namespace

std::string write_rule_file(std::span<const RuleGroup> groups) {
  std::string out = groups.empty() ? "groups: []\n" : "groups:\n";
  std::set<std::string> names;
  for (const auto& group : groups) {
    auto name = group.name;
    for (int n = 2; !names.insert(name).second; ++n) name = fmt::format("{}-{}", group.name, n);
    out += fmt::format("  - name: {}\n", yaml_string(name));
    if (group.interval) out += fmt::format("    interval: {}\n", yaml_duration(*group.interval));
    if (group.query_offset) out += fmt::format("    query_offset: {}\n", yaml_duration(*group.query_offset));
    if (group.limit > 0) out += fmt::format("    limit: {}\n", group.limit);
    out += group.rules.empty() ? "    rules: []\n" : "    rules:\n";
    for (const auto& rule : group.rules) write_rule(*rule, out);
  }
  return out;
}

}  // namespace qw::rules
