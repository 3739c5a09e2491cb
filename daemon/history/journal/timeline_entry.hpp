#pragma once
#include <string>
#include <string_view>

#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// Starts the text of the event that ends a firing alert because its target moved to another daemon. No other
/// field records that, so this prefix is part of the stored format and must not be reworded.
inline constexpr std::string_view kHandedOverPrefix = "another daemon ";

/// The text of the event that ends a pending alert. Whether its problem was fixed or folded is not known.
inline constexpr std::string_view kPendingEnded = "the expression stopped matching before the alert fired";

/// How the status page and the report show an event. It is derived from the stored fields, so journals of
/// earlier releases get the same labels.
struct TimelineEntry {
  /// For an alert, its new state: "pending", "firing", "resolved". For a condition, "began" or
  /// "ended (no leader)". Empty for an instantaneous event.
  std::string label;
  std::string text;  ///< may be empty if the label is sufficient
};

TimelineEntry timeline_entry(const Event& event);

/// A few words for a problem, an alert or a cause: "no leader".
std::string title_of(const Event& event);
/// The same in full, with its subject.
std::string describe(const Event& event, bool has_ended);
/// Rewrites one of the daemon's own statements: "Host a is down." becomes "Host a was down."
std::string in_past_tense(std::string_view text);

/// The journal stores an alert transition as the end of one state and the start of the next. True if `event`
/// is such an end and `next`, the event after it, already shows the transition.
bool is_superseded(const Event& event, const Event& next);

}  // namespace qw::journal
