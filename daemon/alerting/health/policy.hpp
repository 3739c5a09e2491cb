#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "daemon/alerting/health/problem.hpp"

namespace qw::health {

Severity severity_of_label(std::string_view label);

/// What the configuration means for the verdict.
struct Policy {
  struct Alert {
    std::string severity;
    std::optional<double> wait = std::nullopt;  ///< the `for` of an override
  };
  struct PlainAlert {
    std::string severity;
    bool is_prompt = true;  ///< its `for` is at most 5 minutes
  };
  /// A missing code has no alert. If the map is empty, Prometheus is assumed to evaluate the shipped rules.
  std::map<const Code*, Alert> alerts;
  /// The highest severity of each loaded alert, including those that compare a threshold.
  std::map<std::string, Severity, std::less<>> severities;
  /// The loaded alerts that have no problem code.
  std::map<std::string, PlainAlert, std::less<>> plain_alerts;
  bool keep_without_data = true;  ///< `rules.no_data`
  std::string machine;            ///< the name of the daemon's machine, for texts; empty in a replay
  /// Whether `alerting.relabel` drops an alert with these labels. May be null.
  std::function<bool(const Labels&)> is_dropped;
  /// Whether another daemon reaches a `one_node` target that this daemon does not. May be null.
  std::function<bool(const TargetId&)> is_relieved;

  bool has_alert(const Code& code) const { return alerts.empty() || alerts.contains(&code); }
  std::string_view severity_label(const Code& code) const;
  Severity severity_of(const Code& code) const;
  /// The highest that views may show. The problem of a disabled alert is only a warning.
  Severity severity_of(std::string_view alert) const;
  std::optional<double> wait_of(const Code& code) const;
  /// The `for` of an override replaces both the wait and the hold.
  double hold_of(const Code& code) const { return has_alert(code) && !wait_of(code) ? code.hold : 0; }
  /// Of a reported problem, for its clock. An alert without a hold counts as firing at once.
  Progress progress_of(const Problem& problem) const;
  /// Whether the alert of `problem` is sent, and is at least as urgent as the alert of `other`.
  bool covers(const Problem& problem, const Code& other) const;
  /// The same for an alert without a problem code, whose condition holds for these labels.
  bool covers(std::string_view alert, const Labels& labels, const Code& other) const;

 private:
  bool is_delivered(std::string_view alert, std::string_view severity, const Labels& of_alert,
                    const Code& other) const;
};

}  // namespace qw::health
