#pragma once
#include <algorithm>
#include <chrono>

#include "daemon/base/time.hpp"

namespace qw::probes {

/// When an NTP server may be asked again, whatever the target's interval. An ntpd with `restrict ... limited`
/// bears one question in 8 s on average and drops all of who asks more, for as long as he goes on; public
/// servers want fewer. Pure: no clock, no I/O.
class NtpPace {
 public:
  bool due(SteadyTime now) const { return now >= next_; }
  /// How many packets may be tried at once: a lost one is sent again, but to who is silent one is enough.
  int tries() const { return silent_ ? 1 : 3; }

  void answered(SteadyTime now) {
    silent_ = false;
    pause_ = kFirstPause;
    next_ = now + pace_;
  }
  /// One look may have met a lost packet: the next round asks again, and then no faster than otherwise.
  void missed(SteadyTime now) {
    next_ = silent_ ? now + pace_ : now;
    silent_ = true;
  }
  /// "RATE": whoever is told so slows down for good (RFC 5905 7.4).
  void slow_down(SteadyTime now) {
    pace_ = std::min(2 * pace_, kLongestPace);
    next_ = now + pace_;
  }
  /// "DENY", "RSTR": whoever is told to go away goes.
  void go_away(SteadyTime now) {
    next_ = now + pause_;
    pause_ = std::min(2 * pause_, kLongestPause);
  }

 private:
  static constexpr Nanoseconds kFirstPace = std::chrono::seconds(16), kLongestPace = std::chrono::minutes(4);
  static constexpr Nanoseconds kFirstPause = std::chrono::minutes(1), kLongestPause = std::chrono::hours(4);
  SteadyTime next_;
  Nanoseconds pace_ = kFirstPace;
  Nanoseconds pause_ = kFirstPause;
  bool silent_ = false;
};

}  // namespace qw::probes
