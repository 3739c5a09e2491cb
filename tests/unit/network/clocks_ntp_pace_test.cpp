#include "probes/network/clocks/clocks_ntp_pace.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string_view>

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

/// An ntpd with `restrict default limited` and perhaps `kod`, as its ntp_monitor() counts: each packet fills
/// a bucket that empties by a second a second, and who has filled it, or comes within 2 s, is not answered.
class Ntpd {
 public:
  explicit Ntpd(bool kod) : kod_(kod) {}

  /// "", "RATE" or "time".
  std::string_view query(Nanoseconds now) {
    constexpr int kHead = 8, kLimit = 8 * kHead;
    const auto gap = std::chrono::floor<std::chrono::seconds>(now) - last_;
    last_ = std::chrono::floor<std::chrono::seconds>(now);
    full_ = std::max(full_ - static_cast<int>(gap.count()), 0);
    if (gap >= 2s && full_ + kHead < kLimit) {
      full_ += kHead - 2;
      return "time";
    }
    const bool sends_kiss = kod_ && full_ < kLimit;
    full_ = std::min(full_ + kHead, kLimit + kHead);
    return sends_kiss ? "RATE" : "";
  }

 private:
  bool kod_;
  std::chrono::seconds last_ = -1h;
  int full_ = 0;
};

/// The longest time without an answer in two hours of rounds each 5 s; each `lossy`th packet gets lost.
Nanoseconds longest_silence(Ntpd ntpd, int lossy) {
  NtpPace pace;
  const SteadyTime start(1h);
  Nanoseconds longest{}, answered_at{};
  int packets = 0;
  for (Nanoseconds at{}; at < 2h; at += 5s) {
    const SteadyTime now = start + at;
    if (pace.due(now)) {
      std::string_view reply;
      for (int i = 0; i < pace.tries() && reply.empty(); ++i) {
        if (++packets % lossy != 0) reply = ntpd.query(at + i * 1s);
      }
      if (reply == "time") {
        answered_at = at;
        pace.answered(now);
      } else if (reply == "RATE") {
        pace.slow_down(now);
      } else {
        pace.missed(now);
      }
    }
    longest = std::max(longest, at - answered_at);
  }
  return longest;
}

TEST(NtpPace, ARateLimitingNtpdRespondsEveryMinute) {
  for (const bool kod : {false, true}) {
    EXPECT_LT(longest_silence(Ntpd(kod), 1000), 1min) << kod;
    EXPECT_LT(longest_silence(Ntpd(kod), 7), 1min) << kod;
  }
}

TEST(NtpPace, ARateKissReducesTheRatePermanently) {
  NtpPace pace;
  const SteadyTime now(1h);
  pace.answered(now);
  EXPECT_TRUE(pace.due(now + 16s));
  pace.slow_down(now + 16s);
  EXPECT_FALSE(pace.due(now + 47s));
  pace.answered(now + 48s);
  EXPECT_FALSE(pace.due(now + 48s + 31s));
  EXPECT_TRUE(pace.due(now + 48s + 32s));
}

TEST(NtpPace, AnUnreachableServerIsRetriedOnceAndThenRarely) {
  NtpPace pace;
  const SteadyTime now(1h);
  EXPECT_EQ(pace.tries(), 3);
  pace.missed(now);
  EXPECT_TRUE(pace.due(now + 5s));
  EXPECT_EQ(pace.tries(), 1);
  pace.missed(now + 5s);
  EXPECT_FALSE(pace.due(now + 20s));
  EXPECT_TRUE(pace.due(now + 21s));
}

}  // namespace
}  // namespace qw::probes
