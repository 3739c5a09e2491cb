#pragma once
#include <chrono>

#include "daemon/core/base/backoff.hpp"
#include "daemon/core/base/time.hpp"

namespace qw::probes {

/// Limits the query rate to an NTP server, whatever the target's interval. An ntpd with `restrict ...
/// limited` allows one query per 8 s on average and ignores a client for as long as it sends more. Public
/// servers expect fewer queries.
class NtpPace {
 public:
  bool due(SteadyTime now) const { return now >= next_; }
  /// A lost packet is sent again, unless the server was already unreachable.
  int tries() const { return unreachable_ ? 1 : 3; }

  void answered(SteadyTime now) {
    unreachable_ = false;
    pause_ = kFirstPause;
    next_ = now + pace_;
  }
  /// The first failure may be a lost packet, so the next round retries. After that, the normal rate applies.
  void missed(SteadyTime now) {
    next_ = unreachable_ ? now + pace_ : now;
    unreachable_ = true;
  }
  /// After a RATE kiss code, a client must reduce its rate permanently (RFC 5905, 7.4).
  void slow_down(SteadyTime now) {
    pace_ = doubled(pace_, kFirstPace, kLongestPace);
    next_ = now + pace_;
  }
  /// After a DENY or RSTR kiss code.
  void go_away(SteadyTime now) {
    next_ = now + pause_;
    pause_ = doubled(pause_, kFirstPause, kLongestPause);
  }

 private:
  static constexpr Nanoseconds kFirstPace = std::chrono::seconds(16), kLongestPace = std::chrono::minutes(4);
  static constexpr Nanoseconds kFirstPause = std::chrono::minutes(1), kLongestPause = std::chrono::hours(4);
  SteadyTime next_;
  Nanoseconds pace_ = kFirstPace;
  Nanoseconds pause_ = kFirstPause;
  bool unreachable_ = false;
};

}  // namespace qw::probes
