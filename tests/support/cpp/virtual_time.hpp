#pragma once
#include <atomic>

/// In a program that links qw_virtual_time, std::chrono::steady_clock advances at full speed only while all
/// threads are asleep. CPU time counts a tenth, so that a busy loop still reaches its deadline, and waiting
/// for a core or for the disk does not count. A short deadline therefore expires for a hung peer, but not for
/// a healthy peer on a busy machine. The wall clock, shared libraries and child processes keep real time.
namespace qw::test {

/// Restores real time while it exists, for a test that compares steady_clock with the kernel's timestamps or
/// with a library's timers. Create it before anything reads the clock.
class RealTime {
 public:
  RealTime() { ++count_; }
  ~RealTime() { --count_; }
  RealTime(const RealTime&) = delete;
  RealTime& operator=(const RealTime&) = delete;

  static bool is_active() { return count_.load(std::memory_order_relaxed) > 0; }

 private:
  static inline std::atomic<int> count_ = 0;
};

}  // namespace qw::test
