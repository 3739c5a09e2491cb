#pragma once
#include <optional>
#include <string_view>

#include "daemon/core/base/time.hpp"

namespace qw {

/// How far the parts are that the daemon cannot do without. The disk is not one of them: a daemon must keep
/// paging while its disk hangs, and a process in uninterruptible sleep cannot be restarted.
struct Progress {
  SteadyTime loop{};  ///< when the loop last came by
  /// Since when the evaluator of rules is at its present piece of work; nothing: it rests.
  std::optional<SteadyTime> rules;
};

/// Decides when the service manager's watchdog is fed: a process that lives and does nothing must not be.
/// Pure.
class Watchdog {
 public:
  /// `period`: after so long without food the process is killed; zero: nobody watches, nobody is fed.
  explicit Watchdog(Nanoseconds period) : period_(period) {}

  bool watched() const { return period_ > Nanoseconds(0); }
  /// Whether to feed now: half of the period has passed since the last time, and every part gets on. The loop
  /// may be away for half of the period, and one rule may take all of it.
  bool feed(const Progress& progress, SteadyTime now);
  /// Which part kept the last call from feeding: "event loop" or "rules"; empty: none.
  std::string_view stuck() const { return stuck_; }

 private:
  std::string_view stuck_part(const Progress& progress, SteadyTime now) const;

  Nanoseconds period_;
  std::optional<SteadyTime> fed_;
  std::string_view stuck_;
};

}  // namespace qw
