#include "daemon/alerting/rules/fingerprint.hpp"

#include <fmt/format.h>

#include "daemon/core/base/text.hpp"

namespace qw::rules {

std::uint64_t fingerprint_of(const RuleGroup& group) {
  std::string all =
      fmt::format("{} {} {} ", group.interval.value_or(-1), group.query_offset.value_or(-1), group.limit);
  const auto add = [&all](std::string_view text) { all += fmt::format("{}:{}", text.size(), text); };
  for (const auto& rule : group.rules) {
    add(rule->alerting ? "alert" : "record");
    add(rule->name);
    add(rule->text);
    add(fmt::format("{} {} {}", rule->hold, rule->keep_firing, rule->verdict_wait.value_or(-1)));
    for (const auto* templates : {&rule->labels, &rule->annotations}) {
      add(std::to_string(templates->size()));
      for (const auto& named : *templates) {
        add(named.name);
        add(named.text.text());
      }
    }
  }
  return stable_hash(all);
}

}  // namespace qw::rules
