#pragma once
#include <string>
#include <string_view>

#include "daemon/core/model/labels.hpp"

/// The value of `alerting.group_label`. Alerts that have the same value belong in one notification.
namespace qw::faults {

/// Holds the summary of the alert's own rule, if `summary` has been replaced with that of the fault.
inline constexpr std::string_view kSymptomAnnotation = "symptom";

/// The parts of a value such as "postgres orders: outage (worsened: outage)".
struct Fault {
  std::string subject;     ///< empty, or ends with ": "
  std::string harm;        ///< never empty for an alert that has a name
  std::string qualifiers;  ///< empty, or starts with a space
  /// One sentence for all pages about this fault. Empty if the alert keeps its own summary.
  std::string summary;

  std::string name() const { return subject + harm + qualifiers; }
};

/// Depends only on the labels, so that all daemons agree. If it starts to read another label,
/// alerting/loading/fault_templates.cpp must test that label too.
Fault fault_of(const Labels& labels);

/// What tells the alerts of one fault apart.
struct FaultPart {
  /// Names the consumer group, replica, lock or other subject. Alerts that are symptoms of the same harm,
  /// such as those of an outage, have the same subject.
  Labels subject;
  /// The labels from the configuration, by which Alertmanager may route the alert to other people.
  Labels team;
};
FaultPart part_of_fault(const Labels& labels);

}  // namespace qw::faults
