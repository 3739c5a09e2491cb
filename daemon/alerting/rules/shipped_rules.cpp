#include "daemon/alerting/rules/shipped_rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "daemon/alerting/health/policy.hpp"
#include "daemon/alerting/rules/fingerprint.hpp"

namespace qw::rules {
namespace {

/// The codes of the row of the table from which the rule was generated, if it was.
std::vector<ProblemCode> codes_of_generated(const Rule& rule) {
  const auto label = std::ranges::find(rule.labels, "severity", &NamedTemplate::name);
  if (label == rule.labels.end() || rule.hold > 0 || rule.keep_firing > 0) return {};
  std::vector<ProblemCode> out;
  std::vector<std::string_view> names;
  for (const auto& code : health::codes()) {
    if (code.alert != rule.name || health::Policy().severity_label(code) != label->text.text()) continue;
    out.push_back(code.id);
    names.push_back(code.name);
  }
  if (out.empty()) return out;
  const auto& row = health::find_alert(rule.name, health::code_of(out.front()).severity);
  const auto start =
      fmt::format("max without (code{}) (quorumwatch", row.is_per_daemon ? "" : ", instance, node, pod");
  const auto end =
      fmt::format(R"(_problem{{code={}"{}"}}) == 2)", out.size() > 1 ? "~" : "", fmt::join(names, "|"));
  const bool is_generated =
      rule.text.starts_with(start) && rule.text.ends_with(end) && std::ranges::count(rule.text, '{') == 1;
  return is_generated ? out : std::vector<ProblemCode>();
}

}  // namespace

void recognize_shipped_rules(RuleGroup& group) {
  for (auto& rule : group.rules) {
    if (!rule->alerting || !health::is_built_in(rule->name)) continue;
    auto recognized = std::make_shared<Rule>(*rule);
    recognized->codes = codes_of_generated(*rule);
    std::erase_if(recognized->labels, [](const NamedTemplate& label) {
      return label.name == "fault" && label.text.text().contains("{{");
    });
    rule = std::move(recognized);
  }
  group.fingerprint = fingerprint_of(group);
}

bool always_has_target(const Rule& rule) {
  return !rule.codes.empty() && health::code_of(rule.codes.front()).group != health::Group::cause;
}

}  // namespace qw::rules
