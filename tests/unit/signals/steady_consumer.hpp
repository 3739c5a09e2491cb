#pragma once
#include <gtest/gtest.h>

#include "consumer_story.hpp"

namespace qw::signals {

inline constexpr double kInterval = 5000;

/// A topic with a steady producer, and a group that reads `share` of what comes in.
class Steady : public testing::Test {
 protected:
  Steady() {
    story.log("t");
    story.topics["t"].retention = std::chrono::hours(24);
    auto& group = story.group("g");
    group.assigned["t"] = {0};
    group.commit("t", 0, 0);
  }
  /// Advances one interval in small steps, then polls.
  void interval(double share = 1, double rate = 10) {
    for (double t = 0; t < kInterval; t += 100) {
      story.pass(100);
      written += rate / 10;
      const auto whole = static_cast<std::uint64_t>(written);
      story.write("t", 0, whole - story.log("t").end);
      committed = std::min(written, committed + rate / 10 * share);
      if (share > 0) story.group("g").commit("t", 0, static_cast<std::uint64_t>(committed));
    }
    story.look();
  }
  void intervals(int count, double share = 1, double rate = 10) {
    for (int i = 0; i < count; ++i) interval(share, rate);
  }
  /// Polls until the group has this status, and returns the number of polls.
  int until(const std::string& status, double share, int most = 30) {
    for (int i = 1; i <= most; ++i) {
      interval(share);
      if (story.status() == status) return i;
    }
    return most + 1;
  }

  ConsumerStory story;
  double written = 0, committed = 0;
};

}  // namespace qw::signals
