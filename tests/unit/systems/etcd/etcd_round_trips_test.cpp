#include "probes/systems/etcd/etcd_round_trips.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace qw::probes {
namespace {

/// The histogram as etcd prints it, after these observations in seconds.
wire::EtcdPeerHistogram peer_histogram(const std::vector<double>& observations) {
  const std::string family = "etcd_network_peer_round_trip_time_seconds";
  auto page = fmt::format("other 1\n# HELP {0} Round-Trip-Time.\n# TYPE {0} histogram\n", family);
  double sum = 0;
  for (const auto value : observations) sum += value;
  for (unsigned power = 0; power < 16; ++power) {
    const double bound = 0.0001 * (1U << power);
    page += fmt::format("{}_bucket{{To=\"ab\",le=\"{}\"}} {}\n", family, bound,
                        std::ranges::count_if(observations, [bound](double one) { return one <= bound; }));
  }
  page += fmt::format(
      "{0}_bucket{{To=\"ab\",le=\"+Inf\"}} {1}\n{0}_sum{{To=\"ab\"}} {2}\n{0}_count{{To=\"ab\"}} {1}\nlast "
      "1\n",
      family, observations.size(), sum);
  return wire::parse_etcd_peer_times(page).at(0xab);
}

/// In milliseconds, or -1. The earlier observations are from a time when the peer was near.
double derived_ms(const std::vector<double>& added, int new_connection_trips = 2, int elapsed_seconds = 35) {
  std::vector<double> all(1000, 0.001);
  const auto before = peer_histogram(all);
  all.insert(all.end(), added.begin(), added.end());
  const auto time = etcd_round_trip(before, peer_histogram(all), std::chrono::seconds(elapsed_seconds),
                                    new_connection_trips);
  return time ? seconds(*time) * 1000 : -1;
}

TEST(EtcdRoundTrip, UsesOnlyNewProbesAndRemovesTheHandshakes) {
  EXPECT_NEAR(derived_ms({0.1, 0.2}), 100, 0.01);
  EXPECT_NEAR(derived_ms({0.1, 0.2, 0.1, 0.2}), 100, 0.01);
  EXPECT_NEAR(derived_ms({0.06, 0.18}, 3), 60, 0.01);
  EXPECT_NEAR(derived_ms({0.06, 0.24}, 4), 60, 0.01);
}

TEST(EtcdRoundTrip, TheBucketsCorrectAWrongNumberOfHandshakes) {
  EXPECT_NEAR(derived_ms({0.1, 0.3}, 2), 100, 0.01);
  EXPECT_NEAR(derived_ms({0.08, 0.08}, 2), 80, 0.01);
}

TEST(EtcdRoundTrip, ASlowHandshakeOnAFastNetworkIsNotARoundTrip) {
  EXPECT_NEAR(derived_ms({0.0003, 0.012}, 3), 0.4, 0.01);
}

TEST(EtcdRoundTrip, IsUnknownWithoutNewHealthyProbes) {
  EXPECT_EQ(derived_ms({}), -1);
  EXPECT_EQ(derived_ms({0.1}), -1) << "only one prober has reported";
  EXPECT_EQ(derived_ms(std::vector(12, 0.1)), -1) << "a dead peer's last average is repeated every 5 s";
  EXPECT_FALSE(
      etcd_round_trip(peer_histogram({1, 1, 1, 1}), peer_histogram({0.1, 0.2}), std::chrono::seconds(30), 2))
      << "the member has restarted";
}

TEST(EtcdRoundTrip, AnInvalidHistogramIsLeftOut) {
  EXPECT_TRUE(wire::parse_etcd_peer_times("").empty());
  EXPECT_TRUE(
      wire::parse_etcd_peer_times("etcd_network_peer_round_trip_time_seconds_sum{To=\"ab\"} 1").empty());
  EXPECT_TRUE(wire::parse_etcd_peer_times(
                  "etcd_network_peer_round_trip_time_seconds_bucket{To=\"ab\",le=\"+Inf\"} 2\n"
                  "etcd_network_peer_round_trip_time_seconds_sum{To=\"ab\"} NaN\n")
                  .empty());
}

}  // namespace
}  // namespace qw::probes
