#pragma once
#include <memory>

#include <utility>
#include "daemon/core/async/task.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::async {

/// While one exists, a request to a healthy server is waiting for the daemon's own resources. Every
/// DelayMeter of the thread counts that time.
class OverloadWait {
 public:
  OverloadWait();
  ~OverloadWait();
  OverloadWait(const OverloadWait&) = delete;
  OverloadWait& operator=(const OverloadWait&) = delete;
};

/// Measures for how long the event loop did not run, for example because the daemon was starved of CPU or
/// paused. It sets a timer at every `step`, and adds up how late the timer fires.
class DelayMeter {
 public:
  DelayMeter(const asio::any_io_executor& executor, const Clock& clock, Nanoseconds step);
  ~DelayMeter();
  DelayMeter(const DelayMeter&) = delete;
  DelayMeter& operator=(const DelayMeter&) = delete;

  /// Since the construction.
  Nanoseconds total() const;

 private:
  struct State;
  static void start_timer(const std::shared_ptr<State>& state);

  std::shared_ptr<State> state_;
};

/// Tracks for how long every probe round of a target has had a timeout while the daemon was delayed.
class DelayStreak {
 public:
  /// The streak ends unless the previous round was marked.
  void begin_round(SteadyTime now) {
    if (!std::exchange(marked_, false)) since_ = now;
    length_ = now - since_;
  }
  void mark_round() { marked_ = true; }
  /// Up to the start of the current round.
  Nanoseconds length() const { return length_; }

 private:
  SteadyTime since_;
  Nanoseconds length_{};
  bool marked_ = false;
};

}  // namespace qw::async
