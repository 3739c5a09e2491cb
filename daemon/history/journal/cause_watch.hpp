#pragma once
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// A restarted daemon finds lasting causes and alerts again well within this time.
inline constexpr Nanoseconds kRestoredSettle = std::chrono::minutes(2);

/// Turns the current causes into the events of Kind::cause.
class CauseWatch {
 public:
  /// The causes that began, ended or changed since the last call.
  std::vector<Event> on_causes(const causes::Causes& all, WallTime at);
  /// A cause that an earlier run left open. It continues without a new event if it is found again.
  void restore(const Event& began);
  /// Ends the restored causes that were not found again. With `is_healthy`, only those whose targets all
  /// pass that test end.
  std::vector<Event> settle(WallTime at, const std::function<bool(const TargetId&)>& is_healthy = nullptr);

 private:
  struct Open {
    Event journaled;     ///< the beginning, with the severity, text and evidence of the last update
    bool found = false;  ///< by this run
    std::vector<TargetId> targets = {};
    unsigned updates = 0;
    std::optional<Event> withheld =
        std::nullopt;  ///< an update beyond the limit, which is written at the end

    /// Returns an update if one is due.
    std::optional<Event> observe(Event now);
  };
  std::map<std::pair<std::string, std::string>, Open> open_;  ///< by `what` and subject
};

/// When the evidence for an event of Kind::cause was first seen. For other events, their time.
WallTime start_of(const Event& cause);
/// The targets that an event of Kind::cause lists.
std::vector<TargetId> targets_of_cause(const Event& cause);
/// The members at fault as a list for people; empty if the event does not have them.
std::string_view members_of_cause(const Event& cause, const TargetId& target);
/// The ID that the episodes of a cause share. 0.3.0 stored it as "incident", and earlier releases had none.
std::string_view fault_of(const Event& cause);
inline constexpr std::string_view kFaultEvidence = "fault";

/// The episodes that began before `started`, in order of time. `open` has those that have not ended.
std::vector<causes::PastEpisode> past_episodes(const std::vector<Event>& recent,
                                               const std::vector<Event>& open, WallTime started);

}  // namespace qw::journal
