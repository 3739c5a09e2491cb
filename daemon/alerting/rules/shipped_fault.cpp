#include "daemon/alerting/rules/shipped_fault.hpp"

#include <algorithm>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/rules/fingerprint.hpp"

namespace qw::rules {

void remove_shipped_fault(RuleGroup& group) {
  const auto is_generated = [](const NamedTemplate& label) {
    return label.name == "fault" && label.text.text().contains("{{");
  };
  for (auto& rule : group.rules) {
    if (!health::is_built_in(rule->name) || std::ranges::none_of(rule->labels, is_generated)) continue;
    auto without = std::make_shared<Rule>(*rule);
    std::erase_if(without->labels, is_generated);
    rule = std::move(without);
  }
  group.fingerprint = fingerprint_of(group);
}

}  // namespace qw::rules
