#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/alerting/rules/suppression.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/labels.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::status {

/// One alert that is pending or fires.
struct AlertView {
  std::string name;
  journal::Severity severity = journal::Severity::warning;
  bool firing = false;
  rules::Suppression suppression = rules::Suppression::none;
  TargetId target;  ///< empty where its labels name none
  Labels labels;    ///< besides those that name the alert, its target and this daemon
  double value = 0;
  WallTime since;                         ///< of its current state, pending or firing
  std::optional<WallTime> active_since;   ///< of a firing alert that was pending first
  std::optional<WallTime> unknown_since;  ///< since when its target does not answer
  std::string summary, description, first_step, runbook_url;
  std::string cause = {};
  std::string_view delivery = {};  ///< a literal; empty unless this daemon fires the alert
  std::string sides = {};          ///< of a split brain, one on each line
  std::string worsened = {};       ///< the label of its latest page
  std::uint64_t id = 0;            ///< as journal::symptom_hash() of its event
};

/// Takes the labels that the rule gave an alert.
using DeliveryOf = std::function<std::string_view(const Labels&)>;

inline constexpr std::size_t kMostAlertViews = 200;

struct AlertViews {
  std::vector<AlertView> shown;                      ///< firing ones first, then by severity, then the oldest
  std::size_t firing = 0, pending = 0, unknown = 0;  ///< of all, those that are not shown too
  bool any_rules = false;                            ///< false: there is nothing that could fire
  std::vector<std::string_view> built_in = {};       ///< the names of the loaded ones; literals
};

/// Copies the `most` worst of the engine's alerts, and the worst of each further target. `offset` is what
/// makes wall time of its time line; `name`: of the alerts that are wanted, empty for all.
AlertViews alerts_of(const rules::RuleEngine& engine, Nanoseconds offset, std::string_view name = "",
                     const rules::SuppressionOf& suppression = nullptr, std::size_t most = kMostAlertViews,
                     const DeliveryOf& delivery = nullptr);

}  // namespace qw::status
