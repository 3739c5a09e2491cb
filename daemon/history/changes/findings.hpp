#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/problem.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::journal {

inline constexpr std::size_t kMaxSubject = 256;
/// The journal follows this many notes of one target, and has as much room again for problems.
inline constexpr std::size_t kMaxRecorded = 256;

/// Something that one probe round shows.
struct Finding {
  Kind kind = Kind::target;
  Severity severity = Severity::warning;
  std::string what = {}, subject = {}, text = {};
  Evidence evidence = {};
  bool flickers = false;  ///< as Fault::flickers
  /// The figure that says how bad it is, such as the lag. The journal gets an update when it grows.
  std::optional<double> size = std::nullopt;
  std::string alert = {};  ///< the alert that reports it, whose severity it never exceeds
  Labels labels = {};      ///< those that name its subject
};

struct Findings {
  std::vector<Finding> notes;   ///< what holds in this round, besides the problems of the verdict
  std::vector<Finding> events;  ///< what has happened since the previous round
};

/// Of an event about the clock of our own machine, which every target tells of.
inline constexpr std::string_view kOwnStep = "own_step";

/// In the evidence of an election: how many the event stands for.
inline constexpr std::string_view kElectionsEvidence = "elections";

/// "10.0.0.1:6379": a name or text from a target, without control characters and not longer than a line.
inline std::string subject_of(std::string_view text) {
  return shown_name(text, kMaxSubject);
}

}  // namespace qw::journal
