#pragma once
#include "daemon/core/model/round.hpp"
#include "probes/probe.hpp"

namespace qw::replay {

/// The clocks at an instant of the recording.
class PastClock final : public Clock {
 public:
  SteadyTime steady() const override { return steady_; }
  WallTime wall() const override { return wall_; }
  void set(SteadyTime steady, WallTime wall) {
    steady_ = steady;
    wall_ = wall;
  }
  void advance(SteadyTime steady) {
    wall_ += steady - steady_;
    steady_ = steady;
  }

 private:
  SteadyTime steady_;
  WallTime wall_;
};

/// Returns the responses of a recorded round at their original times. A request that was not recorded fails.
class RecordedProbe final : public probes::Probe {
 public:
  explicit RecordedProbe(PastClock& clock) : clock_(clock) {}

  /// Sets the next round.
  void set(Round& round) {
    round_ = &round;
    next_ = 0;
  }
  Task<Result<Facts>> ask(probes::Question question, SteadyTime deadline) override;

 private:
  PastClock& clock_;
  Round* round_ = nullptr;
  std::size_t next_ = 0;  ///< index of the next poll
};

}  // namespace qw::replay
