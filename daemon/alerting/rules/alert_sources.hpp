#pragma once
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/alerting/rules/alert_state.hpp"

namespace qw::rules {

/// The series that a rule selects in one evaluation, indexed by the labels of its alerts. It reads the source
/// only if an alert is missing from the rule's result.
class AlertSources {
 public:
  AlertSources(const Rule& rule, const promql::Source& source, Millis at, const promql::Options& options)
      : rule_(&rule), source_(&source), at_(at), options_(&options) {}

  SeriesThere presence(const ActiveAlert& alert);
  /// The longest of the durations that the rule compares.
  Millis longest_duration(const ActiveAlert& alert);
  /// How many series have been compared with an alert.
  std::size_t comparisons() const { return comparisons_; }

 private:
  using SeriesList = std::vector<const promql::Source::Series*>;
  struct Selected {
    promql::Ask ask;
    promql::Source::Selection series = nullptr;
    std::map<std::string, std::unordered_map<std::string_view, SeriesList>> by_label = {};
  };
  std::vector<Selected>& selectors();
  SeriesList series_of(const ActiveAlert& alert, Selected& selected);

  const Rule* rule_;
  const promql::Source* source_;
  Millis at_;
  const promql::Options* options_;
  std::optional<std::vector<Selected>> selectors_;
  std::size_t comparisons_ = 0;
};

}  // namespace qw::rules
