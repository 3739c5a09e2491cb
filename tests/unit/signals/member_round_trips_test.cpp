#include "probes/signals/round_trip/member_round_trips.hpp"

#include <gtest/gtest.h>

#include "story.hpp"

namespace qw::signals {
namespace {

using std::chrono::milliseconds;

class MemberRtt : public testing::Test {
 protected:
  /// One round, 30 s after the previous one.
  void round(std::vector<MemberRoundTrip> trips) {
    auto look = led_by(30'000 * rounds_++);
    look.facts().member_round_trips = std::move(trips);
    story_.round({look});
  }
  void measure(int time_ms, int rounds = 1) {
    for (int i = 0; i < rounds; ++i) round({{"a", "b", "peer_probe", milliseconds(time_ms)}});
  }
  std::optional<double> current(const std::string& source = "peer_probe") const {
    return story_.value("member_rtt_seconds{member=a,peer=b,source=" + source + "}");
  }
  std::optional<double> baseline() const {
    return story_.value("member_rtt_baseline_seconds{member=a,peer=b,source=peer_probe}");
  }

  Story story_{etcd()};
  int rounds_ = 0;
};

TEST_F(MemberRtt, KeepsAMeasurementUntilItExpires) {
  measure(40);
  for (int i = 0; i < 5; ++i) round({});
  EXPECT_EQ(current(), 0.04);
  round({});
  EXPECT_EQ(current(), std::nullopt);
  EXPECT_EQ(baseline(), std::nullopt);
}

TEST_F(MemberRtt, ExportsTheMeshBesideTheSystemsOwnFigure) {
  const MemberRoundTrip mesh{"a", "b", "mesh", milliseconds(1)};
  round({{"a", "b", "coordinates", milliseconds(150)}, mesh});
  EXPECT_EQ(current("coordinates"), 0.15);
  EXPECT_EQ(current("mesh"), 0.001);
  for (int i = 0; i < 6; ++i) round({mesh});
  EXPECT_EQ(current("coordinates"), std::nullopt);
  EXPECT_EQ(current("mesh"), 0.001);
}

TEST_F(MemberRtt, TheMeshDisplacesNoPairFromTheLimit) {
  std::vector<MemberRoundTrip> trips;
  for (int i = 0; i < 120; ++i) {
    for (const auto* source : {"heartbeat", "mesh"})
      trips.push_back({"c", std::to_string(i), source, milliseconds(i)});
  }
  round(trips);
  for (const std::string source : {"heartbeat", "mesh"}) {
    EXPECT_EQ(story_.value("member_rtt_seconds{member=c,peer=20,source=" + source + "}"), 0.02);
    EXPECT_EQ(story_.value("member_rtt_seconds{member=c,peer=19,source=" + source + "}"), std::nullopt);
  }
}

TEST_F(MemberRtt, ARiseBecomesTheBaselineAfterAnHour) {
  measure(2, 10);
  measure(150, 110);
  EXPECT_EQ(current(), 0.15);
  EXPECT_EQ(baseline(), 0.002);
  measure(150, 12);
  EXPECT_EQ(baseline(), 0.15);
}

TEST_F(MemberRtt, AnAverageThatStartsAtZeroDoesNotLowerTheBaseline) {
  for (const int time_ms : {17, 67, 89, 96}) measure(time_ms);
  measure(100, 20);
  EXPECT_EQ(baseline(), 0.096);

  // The server restarts, and then fails for a while.
  measure(17);
  for (int i = 0; i < 10; ++i) round({});
  measure(100, 20);
  EXPECT_EQ(baseline(), 0.096);
}

TEST_F(MemberRtt, ForgetsRemovedMembers) {
  measure(40);
  story_.judgement().keep_only({"a", "c"});
  round({});
  EXPECT_EQ(current(), std::nullopt);
}

TEST_F(MemberRtt, ALargeClusterExportsTheRisenAndTheMostDistantPairs) {
  std::vector<MemberRoundTrip> trips{{"a", "b", "peer_probe", milliseconds(1)}};
  for (int i = 0; i < 5000; ++i)
    trips.push_back({"c", std::to_string(i), "heartbeat", milliseconds(i == 3000 ? 90 : 80)});
  for (int i = 0; i < 5; ++i) round(trips);
  EXPECT_EQ(current(), std::nullopt);

  trips.front().value = milliseconds(30);
  round(trips);
  EXPECT_EQ(current(), 0.03);
  EXPECT_EQ(story_.value("member_rtt_seconds{member=c,peer=3000,source=heartbeat}"), 0.09);
  EXPECT_EQ(std::ranges::count_if(
                story_.values(), [](const auto& one) { return one.first.starts_with("member_rtt_seconds"); }),
            100);
}

}  // namespace
}  // namespace qw::signals
