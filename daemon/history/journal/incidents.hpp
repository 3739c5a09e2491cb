#pragma once
#include <optional>
#include <string>
#include <vector>

#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/report.hpp"

/// What a report is made of, found in the events of a journal, into which all of it points: there may be very
/// many.
namespace qw::journal {

/// How far back something is looked for that came before something else.
inline constexpr Nanoseconds kBefore = std::chrono::minutes(5);

/// Something that lasted.
struct Incident {
  const Event* began = nullptr;
  const Event* ended = nullptr;  ///< null: it is open still
  const Event* worst = nullptr;  ///< `began`, or the last update with the highest severity
  std::size_t times = 1;         ///< only find_problems() joins repeats
};

/// A time in which no daemon looked.
struct Gap {
  WallTime from, to;
  bool in_order = false;  ///< it was stopped; otherwise it was killed, or its machine was
};

/// What began one thing or another before something else did.
struct Precursor {
  const Event* event = nullptr;
  Nanoseconds before{};  ///< 0: in the same round
  bool open = false;     ///< it began longer ago, and had not ended
};
struct Sequence {
  const Event* effect = nullptr;
  std::vector<Precursor> before;
};
struct Sequences {
  std::vector<Sequence> list;  ///< in order of time, the newest kMost
  std::size_t left_out = 0;    ///< earlier effects, which nobody looked at
  static constexpr std::size_t kMost = 50;
};

/// All that lasted within [from, to], in order of time.
std::vector<Incident> find_incidents(const std::vector<Event>& events, WallTime from, WallTime to);
/// The rows of a summary, in order of time: conditions, causes and firing alerts from `incidents`, and the
/// warnings among `events` that happened at one instant. Repeats within kBefore of each other are one
/// problem.
std::vector<Incident> find_problems(const std::vector<Incident>& incidents,
                                    const std::vector<const Event*>& events);
std::vector<Gap> find_gaps(const std::vector<Event>& events, const ReportOptions& options);
/// Lost leadership, two leaders, lost quorums, each with what was seen within kBefore of it: members that
/// fell silent, links, round trips, clocks. Hints are left out, as are older conditions of other targets.
/// Both lists are in order of time.
Sequences find_sequences(const std::vector<Event>& events, const std::vector<const Event*>& effects);

}  // namespace qw::journal
