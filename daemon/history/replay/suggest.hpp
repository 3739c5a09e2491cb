#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/tuning.hpp"
#include "daemon/history/replay/fired.hpp"
#include "daemon/history/replay/tunings.hpp"

/// Proposes lag thresholds from the alerts that a recording raises.
namespace qw::replay {

/// What a lag threshold can be set for: the replicas of a target, or one consumer.
struct LagSubject {
  TargetId target;
  std::string group, topic;  ///< both empty for replicas

  bool is_consumer() const { return !topic.empty(); }
  LagThresholds thresholds() const { return kLagThresholds[is_consumer() ? 1 : 0]; }
  auto operator<=>(const LagSubject&) const = default;
};

/// A period in which the lag stayed above the subject's lower threshold.
struct LagEpisode {
  WallTime from, to;
  double peak = 0;  ///< in seconds
  bool ended = false;

  Nanoseconds length() const { return to - from; }
};

class LagEpisodes {
 public:
  /// In order of time.
  void observe(const Round& round);
  const std::map<LagSubject, std::vector<LagEpisode>>& all() const { return all_; }

 private:
  std::map<LagSubject, std::vector<LagEpisode>> all_;
};

/// Fewer alerts than this are not noise.
inline constexpr std::size_t kNoisyAlerts = 3;

struct Suggestion {
  LagSubject subject;
  Thresholds raised;
  /// Episodes that alerted and were long, or unlike the recurring ones.
  std::vector<LagEpisode> notable;
};

std::vector<Suggestion> suggest(const LagEpisodes& episodes, std::span<const Fired> fired,
                                const Tunings& tunings);
/// The entry that goes first in `consumers`. Only the first match applies, so it repeats the settings of the
/// entry that matched before.
ConsumerTuning consumer_entry(const Suggestion& suggestion, const Tunings& tunings);
Tunings with_suggestions(const Tunings& tunings, std::span<const Suggestion> suggestions);

/// The subject's lag alerts among `fired`, of either severity.
std::vector<Fired> lag_alerts(const LagSubject& subject, std::span<const Fired> fired);
bool began_in(const Fired& fired, const LagEpisode& episode);

}  // namespace qw::replay
