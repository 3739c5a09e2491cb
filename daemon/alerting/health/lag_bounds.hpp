#pragma once
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "daemon/core/model/round.hpp"

namespace qw::health {

/// What is known about a lagging replica or consumer. It is saved with the alerts, because a new probe has no
/// history.
struct LagBound {
  /// A reader that has not reached `position` is at least `age` seconds behind.
  struct Mark {
    std::uint64_t position = 0;
    double age = 0;
  };
  /// What one probe round shows about the reader and its log.
  struct Progress {
    std::string lineage;
    std::uint64_t position = 0;
    std::optional<std::uint64_t> end = std::nullopt;  ///< of the log
    double delay = 0;                                 ///< seconds that the reader stays behind on purpose
  };
  static constexpr std::size_t kMaxMarks = 128;
  /// Seconds. A new probe soon measures a shorter lag again.
  static constexpr double kShortestKept = 10;

  /// Updates the marks, and returns the lag that they prove. It is never less than `measured`.
  double follow(const Progress& progress, double measured, double elapsed);
  /// For a measurement that outranks the marks.
  void limit_to(double measured);

  std::string lineage;
  std::uint64_t position = 0;  ///< of the reader
  std::vector<Mark> marks;     ///< oldest first
  bool is_resumed = false;     ///< it is older than the probe
  double shown = 0;            ///< a consumer's lag at the last listing; not saved
};

/// The bounds of one target.
struct LagBounds {
  using Replica = std::pair<std::string, std::string>;  ///< scope and member
  /// Group, topic and partition. The partition is empty for the whole topic.
  using Consumer = std::tuple<std::string, std::string, std::string>;

  std::map<Replica, LagBound> replicas;
  std::map<Consumer, LagBound, std::less<>> consumers;

  bool empty() const { return replicas.empty() && consumers.empty(); }
};

/// Updates the bounds. Returns the round, or a copy in which the bounds raise a lag that is itself only a
/// lower bound. `elapsed` is the seconds since the previous round, without the daemon's downtime.
RoundPtr continue_lag(LagBounds& bounds, const RoundPtr& round, double elapsed);

}  // namespace qw::health
