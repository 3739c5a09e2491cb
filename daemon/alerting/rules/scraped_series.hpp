#pragma once
#include <string>
#include <string_view>

#include "daemon/alerting/rules/rule_file.hpp"

/// The shipped rules compensate for missing and late scrapes in Prometheus (dashboards/alerts/README.md).
/// The daemon has no scrapes, so it evaluates them without that part.
namespace qw::rules {

inline constexpr std::string_view kScrapedPrefix = "quorumwatch:scraped:";
/// The group in which Prometheus watches the daemons.
inline constexpr std::string_view kScrapesGroup = "quorumwatch-scrapes";

/// Removes the recording rules with kScrapedPrefix, and replaces each use of them by its source.
void inline_scraped_series(RuleGroup& group);

/// Like read_rule_file(), but keeps those rules.
RuleFile read_rule_file_for_prometheus(std::string_view text, const std::string& file,
                                       promql::ParseBudget* budget = nullptr);

}  // namespace qw::rules
