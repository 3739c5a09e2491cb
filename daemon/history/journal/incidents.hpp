#pragma once
#include <optional>
#include <string>
#include <vector>

#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/report.hpp"

/// What a report is made of, found in the events of a journal, into which all of it points: there may be very
/// many.
namespace qw::journal {

/// A problem that returns within this time is a repeat.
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

/// All that lasted within [from, to], in order of time.
std::vector<Incident> find_incidents(const std::vector<Event>& events, WallTime from, WallTime to);
/// The rows of a summary, in order of time: conditions, causes and firing alerts from `incidents`, and the
/// warnings among `events` that happened at one instant. Repeats within kBefore of each other are one
/// problem.
std::vector<Incident> find_problems(const std::vector<Incident>& incidents,
                                    const std::vector<const Event*>& events);
std::vector<Gap> find_gaps(const std::vector<Event>& events, const ReportOptions& options);
}  // namespace qw::journal
