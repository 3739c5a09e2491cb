#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/fields.hpp"

namespace qw::config {

/// One entry of `rules.overrides`. It applies to every rule of that alert name.
struct RuleOverride {
  bool enabled = true;
  std::optional<Nanoseconds> hold = {};            ///< `for`
  std::map<std::string, std::string> labels = {};  ///< added or replaced
  std::size_t line = 0, column = 0;                ///< of the name, for errors
  bool operator==(const RuleOverride&) const = default;
};

/// The key `rules` of the file: the rule files that the daemon evaluates by itself.
struct RulesOptions {
  std::vector<std::string> files;  ///< names or patterns with * and ?, relative to the file
  Nanoseconds interval = std::chrono::seconds(5);
  Nanoseconds query_offset{0};
  std::string no_data = "keep";
  Nanoseconds history = std::chrono::minutes(5);
  std::string external_url;                          ///< empty: http://HOST:PORT of the daemon
  std::map<std::string, std::string> scrape_labels;  ///< as they are used: without any env:NAME
  bool builtin = true;
  std::string runbook_url = {};  ///< without a final slash; empty for the daemon's own runbooks
  std::map<std::string, RuleOverride> overrides = {};  ///< by alert name
  bool operator==(const RulesOptions&) const = default;
};

/// Replaces each value `env:NAME` with that environment variable, and reports problems at `key`.
void expand_label_values(Fields& fields, std::string_view key, std::map<std::string, std::string>& labels);

/// Declares the root key.
void rules_fields(Fields& fields, RulesOptions& options);

}  // namespace qw::config
