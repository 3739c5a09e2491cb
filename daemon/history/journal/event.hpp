#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/fault.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::journal {

/// "split_brain", as in a journal's line.
std::string_view name(Kind kind);
std::optional<Kind> kind(std::string_view name);

/// Whether something begins that lasts, ends, or happened at one instant.
enum class Change : std::uint8_t { began, ended, happened };
std::string_view name(Change change);
std::optional<Change> change(std::string_view name);

std::string_view name(Severity severity);
std::optional<Severity> severity(std::string_view name);

/// One line of the journal: what changed, when, and the evidence. Texts may hold whatever a target said.
struct Event {
  WallTime at;  ///< of the round, evaluation or answer that showed it
  Kind kind = Kind::daemon;
  Change change = Change::happened;
  Severity severity = Severity::info;
  TargetId target;      ///< both parts empty: of no target
  std::string subject;  ///< the member, "group on topic", or the alert; empty: the target as a whole
  /// Which condition begins or ends: the same for both, unique together with target and subject
  /// ("unfenced", "no_leader", "stalled"); a fixed word for what happened ("planned").
  std::string what;
  std::string text;  ///< a sentence for a person on call, without target and subject
  std::vector<std::pair<std::string, std::string>> evidence;  ///< metric or fact, and its value as printed
  Labels labels = {};                                         ///< of an alert: those that name its subject
  bool operator==(const Event&) const = default;
};

/// Its value; empty where the event has no such evidence.
std::string_view evidence_named(const Event& event, std::string_view name);

/// An update repeats an open condition or a firing alert with its worst figures so far. It is stored as
/// Change::happened with this evidence, so that earlier releases can read it. Timelines do not list it.
inline constexpr std::string_view kUpdate = "update";
bool is_update(const Event& event);

/// An election that had a winner.
bool is_leader_change(const Event& event);

}  // namespace qw::journal
