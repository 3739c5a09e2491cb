#pragma once
#include <memory>

#include "daemon/core/async/task.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::schedule {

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

}  // namespace qw::schedule
