#pragma once
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/health/problem.hpp"
#include "daemon/history/changes/problem_list.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// In an update or the end of a problem: when its recovery began. The verdict ends it some time after that.
inline constexpr std::string_view kRecoveredEvidence = "recovered";
inline bool has_recovered(const Event& event) {
  return !evidence_named(event, kRecoveredEvidence).empty();
}
/// Follows the words for a problem that has recovered, but whose alert stays.
inline constexpr std::string_view kNoLongerObserved = " (no longer observed)";

struct Period {
  WallTime since = {};
  std::optional<WallTime> ended = std::nullopt;
  bool is_repeated = false;  ///< the same problem had other periods

  Nanoseconds duration(WallTime now) const { return std::max(ended.value_or(now), since) - since; }
};

struct AttachedCause {
  Event diagnosis;  ///< the latest
  WallTime since;
  std::optional<WallTime> ended = std::nullopt;
};

/// Related problems, alerts and causes, from the start of the first to the end of the last. Every view takes
/// its words from here.
struct IncidentRecord {
  std::string id;
  Event worst;  ///< the problem with the worst impact, which gives the incident its severity
  WallTime since;
  std::optional<WallTime> ended = std::nullopt;
  std::vector<TargetId> targets = {};         ///< sorted
  std::vector<AttachedCause> causes = {};     ///< those that continue come first, and then the longest
  std::string cause_in_alert = {};            ///< the last `cause` annotation
  std::vector<Event> ongoing = {};            ///< the worst few of the open problems and alerts, worst first
  std::optional<Event> alert = std::nullopt;  ///< the worst that has fired
  unsigned episodes = 1;
  std::vector<WallTime> episode_starts = {};             ///< only the latest are kept
  std::set<std::string, std::less<>> merged_ids = {};    ///< of incidents that turned out to share its cause
  std::map<std::uint64_t, Severity> open_symptoms = {};  ///< all open problems and alerts, by symptom_hash()
  Period headline_period = {};                           ///< of the problem that the headline names
  /// Whether the headline names the worst problem that is still open, instead of the worst of the whole
  /// incident. Set by IncidentIndex::open(), for the views of the current state.
  bool describes_present = false;

  /// Of the problems and alerts that are still open. A cause alone is a warning.
  Severity current_severity() const;
  /// The severity that belongs to the headline.
  Severity severity() const { return describes_present ? current_severity() : worst.severity; }
  bool has_paged() const { return alert && alert->severity == Severity::critical; }
  /// "postgres orders: no leader". Once the worst problem has an alert, it is the title of that notification.
  std::string headline() const;
  const Event& headline_event() const;
  /// Whether related problems began well before the headline's period, or outlasted it.
  bool exceeds_headline() const;
  /// Whether the headline is a split brain or its lost writes. No later fault can be the cause of those.
  bool is_about_split() const;
  /// The causes that were present together during the headline's period.
  std::vector<const AttachedCause*> headline_causes() const;
  /// The worst problem in full. These three texts are in the past tense once their subject has ended.
  std::string summary() const;
  /// Of the headline. Empty if none was identified.
  std::string cause() const;
  /// Of the worst alert that still fires.
  std::string_view first_step() const;
  /// "raised a critical alert" and so on. It says nothing about delivery.
  std::string_view notification() const;
  Nanoseconds duration(WallTime now) const;
  /// `wanted` is as for is_about().
  bool affects(std::string_view wanted) const;
  /// The sides of a split brain, or else the members that a cause has affected.
  std::string members_of(const TargetId& target) const;
};

using OpenIncidents = std::shared_ptr<const std::vector<IncidentRecord>>;

/// The incident that a current cause is attached to, or null.
const IncidentRecord* incident_of(const std::vector<IncidentRecord>& open, const causes::Cause& cause);

/// Identifies a problem or an alert.
std::uint64_t symptom_hash(const Event& event);

/// The values of Event::what that an alert reports. Empty for an alert with a threshold.
std::set<std::string_view> conditions_of_alert(std::string_view alert);

/// Whether a condition is a split brain itself, and not its precursor or its lost writes.
inline bool is_split(Kind kind, std::string_view what) {
  return kind == Kind::split_brain && what != "isolated" && what != "diverged_writes";
}

/// The impact that the verdict gave to a condition or an alert.
health::Impact impact_of(const Event& event);

/// The value of a label other than alertname, severity, system and target in an event of Kind::alert.
std::string_view label_of_alert(const Event& event, std::string_view label);

}  // namespace qw::journal
