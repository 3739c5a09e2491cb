#pragma once
#include <boost/asio/io_context.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "daemon/core/async/task.hpp"
#include "daemon/history/recording/reader.hpp"
#include "daemon/history/replay/tunings.hpp"

namespace qw::replay {

/// Passes recorded rounds through the current signals.
class SignalPlayer {
 public:
  /// Rounds get no series of the `omitted` families.
  explicit SignalPlayer(Tunings tunings = {}, std::vector<const MetricFamily*> omitted = {});
  ~SignalPlayer();
  SignalPlayer(const SignalPlayer&) = delete;
  SignalPlayer& operator=(const SignalPlayer&) = delete;

  /// Rounds must be in recorded order. The result has the samples that the current signals give.
  RoundPtr play(recording::Recorded recorded);

 private:
  struct Played;
  struct Answered {
    SteadyTime at;
    std::map<std::string, SteadyTime> absences;
  };

  Tunings tunings_;
  std::vector<const MetricFamily*> omitted_;
  asio::io_context io_{1};
  std::map<TargetId, std::unique_ptr<Played>> targets_;
  std::map<TargetId, Answered> answered_;  ///< of the last round of each that was, in whichever run
  WallTime run_;                           ///< when that of the last round began
};

}  // namespace qw::replay
