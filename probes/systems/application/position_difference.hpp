#pragma once
#include <cstdint>
#include <optional>

namespace qw::probes {

/// The backlog of one queue as `produced` minus `consumed`.
///
/// If the two are counters of a process, they restart at 0 while the queue may keep its messages. Their
/// difference is then too low by the messages that survived. The probe cannot tell this from a queue that was
/// recreated, so the difference is only a lower bound until the consumers have worked off those messages.
class PositionDifference {
 public:
  /// Returns whether the positions have restarted since the last call. A service may omit `consumed` after a
  /// restart, until it has finished a message.
  bool observe(std::uint64_t produced, std::optional<std::uint64_t> consumed);

  /// Nullopt if `consumed` is ahead without a restart, or if nothing is known about the backlog.
  std::optional<std::uint64_t> waiting() const;
  /// Whether waiting() is a lower bound.
  bool is_uncertain() const { return survivors_ < before_restart_; }
  /// The backlog if all messages survived the restart.
  std::uint64_t at_most() const;

 private:
  std::uint64_t produced_ = 0, consumed_ = 0;
  std::uint64_t before_restart_ = 0;  ///< the backlog at the last restart
  std::uint64_t survivors_ = 0;       ///< the furthest that `consumed` has been ahead since then
};

}  // namespace qw::probes
