#include "daemon/alerting/loading/fault_templates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <span>
#include <utility>

#include "daemon/alerting/rules/shipped_rules.hpp"
#include "daemon/core/model/fault_label.hpp"

namespace qw {
namespace {

/// Whether a label has this value or, if `value` is empty, any value.
struct LabelTest {
  std::string_view label;
  std::string_view value = {};
};
using LabelTests = std::span<const LabelTest>;
using PartOfFault = std::function<std::string(const faults::Fault&)>;

// What each part of a fault depends on. Separate lists keep the templates short.
constexpr std::array kTestsOfSubject{LabelTest{"kind"}, LabelTest{"target"}, LabelTest{"system"},
                                     LabelTest{"host"}};
constexpr std::array kTestsOfHarm{LabelTest{"severity", "critical"},
                                  LabelTest{"severity", "warning"},
                                  LabelTest{"severity", "info"},
                                  LabelTest{"severity"},
                                  LabelTest{"system", "redis"},
                                  LabelTest{"scope"},
                                  LabelTest{"target"},
                                  LabelTest{"host"},
                                  LabelTest{"worsened"}};

/// Calls fault_of() for each outcome of the tests, with a template in place of each unknown value. The result
/// branches only where the outcome matters.
// NOLINTNEXTLINE(misc-no-recursion): the depth is the number of tests
std::string template_of_part(const PartOfFault& part, const Labels& known, LabelTests tests) {
  if (tests.empty()) return part(faults::fault_of(known));
  const auto [label, value] = tests.front();
  auto otherwise = template_of_part(part, known, tests.subspan(1));
  if (!known.get(label).empty()) return otherwise;

  auto assumed = known;
  assumed.set(label, value.empty() ? fmt::format("{{{{ $labels.{} }}}}", label) : std::string(value));
  const auto then = template_of_part(part, assumed, tests.subspan(1));
  if (then == otherwise) return otherwise;
  const auto condition =
      value.empty() ? fmt::format("$labels.{}", label) : fmt::format("eq $labels.{} \"{}\"", label, value);
  if (then.starts_with(otherwise))
    return fmt::format("{}{{{{ if {} }}}}{}{{{{ end }}}}", otherwise, condition,
                       then.substr(otherwise.size()));
  return fmt::format("{{{{ if {} }}}}{}{{{{ else }}}}{}{{{{ end }}}}", condition, then, otherwise);
}

void set_template(std::vector<rules::NamedTemplate>& templates, std::string_view name,
                  const std::string& text) {
  auto parsed = rules::Template::parse(text);
  if (!parsed) return;
  std::erase_if(templates, [name](const auto& named) { return named.name == name; });
  templates.push_back({.name = std::string(name), .text = std::move(*parsed), .place = {}});
  std::ranges::sort(templates, {}, &rules::NamedTemplate::name);
}

rules::RulePtr with_fault_templates(const rules::Rule& rule, const std::string& name) {
  Labels known{{"alertname", rule.name}};
  for (const auto& label : rule.labels) known.set(label.name, label.text.text());
  // Prometheus parses a template again for each alert in each evaluation, so it omits what cannot occur.
  const bool has_target = rules::always_has_target(rule);
  if (has_target && known.get("target").empty()) known.set("target", "{{ $labels.target }}");
  auto of_subject = known;
  if (has_target && known.get("system").empty()) of_subject.set("system", "{{ $labels.system }}");
  auto out = std::make_shared<rules::Rule>(rule);
  set_template(out->labels, name,
               template_of_part(&faults::Fault::subject, of_subject, kTestsOfSubject) +
                   template_of_part(&faults::Fault::harm, known, kTestsOfHarm) +
                   template_of_part(&faults::Fault::qualifiers, known, kTestsOfHarm));

  const auto summary = std::ranges::find(rule.annotations, "summary", &rules::NamedTemplate::name);
  const auto own = summary == rule.annotations.end() ? std::string() : summary->text.text();
  const auto shared = template_of_part(
      [&own](const faults::Fault& fault) { return fault.summary.empty() ? own : fault.summary; }, known,
      kTestsOfHarm);
  if (shared == own) return out;
  set_template(out->annotations, "summary", shared);
  if (std::ranges::count(rule.annotations, faults::kSymptomAnnotation, &rules::NamedTemplate::name) == 0)
    set_template(out->annotations, faults::kSymptomAnnotation, own);
  return out;
}

}  // namespace

void add_fault_templates(std::vector<rules::RuleGroup>& groups, const std::string& name) {
  for (auto& group : groups) {
    for (auto& rule : group.rules) {
      if (rule->alerting) rule = with_fault_templates(*rule, name);
    }
  }
}

}  // namespace qw
