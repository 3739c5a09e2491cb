#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/alerting/rules/selectors.hpp"
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::replay {

/// The part of the rules and of the data that decides whether one alert fires.
class Focus {
 public:
  /// Assumes that the metric `absent` has no series, and omits the rules that then have no result.
  Focus(std::string_view alert, const std::vector<rules::RuleGroup>& groups, std::string_view absent = {});

  /// Whether the round has the metric that was assumed to be absent, so that an omitted rule is needed.
  bool is_too_narrow_for(const Round& round) const;

  /// The alert's rules and those whose results they read, without annotations.
  const std::vector<rules::RuleGroup>& groups() const { return groups_; }
  bool reads(const MetricFamily& family) const;
  /// Whether the facts about queues and consumer groups matter.
  bool needs_consumers() const;
  /// Families with many series that neither these rules nor the causes and the journal need.
  std::vector<const MetricFamily*> omitted() const;

 private:
  void add(const rules::Rule& rule);
  bool reads_metric(std::string_view name) const;
  bool reads_verdict() const;
  bool reads_result_of(const rules::Rule& rule) const;

  std::vector<rules::RuleGroup> groups_;
  std::vector<rules::RuleSelector> selectors_;
  /// Label templates that run queries, which are known only when they run. They may read any name in them.
  std::string queries_;
  std::string absent_;             ///< empty if the alert does not depend on the assumption
  bool judges_consumers_ = false;  ///< a rule reads a problem that the verdict finds in their series
};

}  // namespace qw::replay
