#pragma once
#include <cstddef>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

namespace qw::health {

/// In seconds. With a probe interval and the delivery, a flapping alert still resolves within 90 s.
inline constexpr double kMaxCalm = 75;
/// Between one and two rounds at the default interval. A shorter gap may be an error of measurement.
inline constexpr double kShortestRecovery = 7.5;

/// The last 15 minutes of a problem or a cause that comes and goes. All times are in seconds.
class Recurrence {
 public:
  /// One round in which the subject is failing.
  struct Failure {
    double gap = 0;  ///< for which the subject was healthy before this round
    /// Identifies the members that are out of service, and is 0 if there are none. A rolling restart affects
    /// each member once, so only the occurrences with the same members repeat each other.
    std::size_t down = 0;
    double age = 0;      ///< of the evidence, if that is older than the problem
    bool counts = true;  ///< false if the round cannot show that the fault lies with the subject
  };

  void pass_time(double elapsed, bool is_failing, bool is_calm);
  void note_failure(const Failure& failure);
  void note_end_of(std::string_view alert);

  /// The failing time of the latest occurrence. A single healthy round does not end an occurrence.
  double length() const { return occurrences_.empty() ? 0 : occurrences_.back().length; }
  /// Whether the latest occurrence repeats at least two earlier ones.
  bool is_repeated() const;
  /// The same, but only the occurrences of at least 15 s count.
  bool is_confirmed() const;
  /// Nothing unless the alert has ended in the last 15 minutes.
  std::optional<double> time_since_end_of(std::string_view alert) const;
  bool empty() const { return occurrences_.empty() && ended_.empty(); }

 private:
  struct Occurrence {
    std::size_t down = 0;
    double age = 0, length = 0;
    bool is_long = false;
  };
  std::vector<Occurrence> occurrences_;       ///< the oldest first
  std::map<std::string_view, double> ended_;  ///< the names are those of the table of codes
};

}  // namespace qw::health
