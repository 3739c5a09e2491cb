#pragma once
#include <span>
#include <string_view>

namespace qw {

struct BuiltinRuleFile {
  std::string_view name;  ///< "leadership.rules.yml"
  std::string_view text;
};

/// The files of dashboards/alerts, sorted by name. cmake/builtin_rules.cmake generates the definition.
std::span<const BuiltinRuleFile> builtin_rule_files();

}  // namespace qw
