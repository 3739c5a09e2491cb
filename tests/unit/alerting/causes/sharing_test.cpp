#include "daemon/alerting/causes/sharing.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/observation_text.hpp"
#include "tests/unit/alerting/causes/simulated_daemon.hpp"

namespace qw::causes {
namespace {

using installation::kSimulatedStart;
using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;

SteadyTime at_second(int second) {
  return kSimulatedStart + std::chrono::seconds(second);
}

Observation echo_of(const std::string& origin, const std::string& host, Outcome outcome, int second = 0) {
  return {.origin = origin,
          .observer = origin.empty() ? "own" : origin,
          .system = "nodes",
          .target = "mesh",
          .member = host,
          .host = host,
          .step = Step::echo,
          .outcome = outcome,
          .since = at_second(-60),
          .at = at_second(second)};
}

/// A full response, in which every failure has another origin and subject.
Observations invented_failures(const std::string& prefix, int second = 0) {
  Observations out;
  for (std::size_t i = 0; i < kMaxSharedObservations; ++i)
    out.push_back(echo_of(fmt::format("{}-from-{}", prefix, i), fmt::format("{}-to-{}", prefix, i),
                          Outcome::timed_out, second));
  return out;
}

bool fetch_into(PeerObservations& peers, Observations fetched, int second) {
  Round round;
  round.target = {.system = "nodes", .name = "mesh"};
  round.started = round.finished = at_second(second);
  round.facts->observations = std::move(fetched);
  return peers.update(round);
}

Observations select_from(const Observations& observations) {
  std::vector<const Observation*> pointers;
  for (const auto& observation : observations) pointers.push_back(&observation);
  return select_shared(pointers);
}

TEST(PeerObservations, ANewerResultReplacesAnOlderOne) {
  PeerObservations peers;
  EXPECT_TRUE(fetch_into(peers, {echo_of("a", "b", Outcome::timed_out)}, 0));
  EXPECT_FALSE(fetch_into(peers, {echo_of("a", "b", Outcome::timed_out, 5)}, 5));
  // Another peer still relays the failure.
  EXPECT_TRUE(fetch_into(
      peers, {echo_of("a", "b", Outcome::succeeded, 10), echo_of("a", "b", Outcome::timed_out, 5)}, 10));
  EXPECT_THAT(peers.current("own", at_second(10)),
              ElementsAre(Field(&Observation::outcome, Outcome::succeeded)));
  EXPECT_FALSE(peers.has_failures());
}

TEST(PeerObservations, KeepARefusalBesideTheReplyOfItsHost) {
  Observations fetched{echo_of("a", "b", Outcome::succeeded), echo_of("a", "b", Outcome::refused)};
  for (auto& observation : fetched) observation.step = Step::connect;
  PeerObservations peers;
  fetch_into(peers, fetched, 0);
  EXPECT_EQ(peers.current("own", at_second(0)).size(), 2U);
  fetch_into(peers, {echo_of("a", "b", Outcome::succeeded, 5)}, 5);
  EXPECT_FALSE(peers.has_failures());
}

TEST(PeerObservations, AFailureEndsWhenItsDaemonStopsReportingIt) {
  PeerObservations peers;
  fetch_into(peers, {echo_of("a", "b", Outcome::timed_out), echo_of("a", "c", Outcome::succeeded, 20)}, 20);
  EXPECT_FALSE(peers.has_failures());
}

TEST(PeerObservations, SurviveOneFailedFetchButNotASilentPeer) {
  PeerObservations peers;
  fetch_into(peers, {echo_of("a", "b", Outcome::timed_out)}, 0);
  EXPECT_FALSE(fetch_into(peers, {}, 5));
  EXPECT_TRUE(peers.has_failures());
  EXPECT_TRUE(fetch_into(peers, {}, 20));
  EXPECT_THAT(peers.current("own", at_second(20)), IsEmpty());
}

TEST(PeerObservations, ExpireWithoutARound) {
  PeerObservations peers;
  fetch_into(peers, {echo_of("a", "b", Outcome::timed_out)}, 0);
  EXPECT_THAT(peers.current("own", at_second(1) + kOldestShared), IsEmpty());
}

TEST(PeerObservations, APeerCannotSpeakForThisDaemon) {
  Observations forged{echo_of("own", "b", Outcome::timed_out), echo_of("", "b", Outcome::timed_out),
                      echo_of("not a host", "b", Outcome::timed_out)};
  for (const auto step : {Step::resolve, Step::login, Step::clock})
    forged.emplace_back(echo_of("a", "b", Outcome::timed_out)).step = step;
  PeerObservations peers;
  fetch_into(peers, forged, 0);
  EXPECT_THAT(peers.current("own", at_second(0)), IsEmpty());
}

TEST(PeerObservations, StayBoundedWhenAllPeersInventFailures) {
  PeerObservations peers;
  for (int second = 0; second <= 10; second += 5) {
    Observations fetched;
    for (int peer = 0; peer < 16; ++peer)
      std::ranges::move(invented_failures(fmt::format("{}-{}", second, peer), second),
                        std::back_inserter(fetched));
    fetch_into(peers, std::move(fetched), second);
    const auto current = peers.current("own", at_second(second));
    EXPECT_LE(current.size(), 2000U);
    EXPECT_LE(select_from(current).size(), kMaxSharedObservations);
  }
}

TEST(SelectShared, PassesOnThreeWitnessesOfAFailure) {
  Observations all;
  for (int i = 0; i < 50; ++i) all.push_back(echo_of(std::to_string(i), "b", Outcome::timed_out));
  const auto selected = select_from(all);
  EXPECT_EQ(selected.size(), 3U);
  std::ranges::reverse(all);
  EXPECT_EQ(select_from(all), selected);
}

TEST(SelectShared, DoesNotRelayAHealthyMesh) {
  const auto own = echo_of("", "a", Outcome::succeeded);
  EXPECT_THAT(select_from({echo_of("a", "b", Outcome::succeeded), own}), ElementsAre(own));
}

TEST(SelectShared, AFloodOfRelayedFailuresDoesNotDisplaceOwnObservations) {
  auto all = invented_failures("x");
  std::ranges::move(invented_failures("y"), std::back_inserter(all));
  // Long texts reach the limit in bytes first.
  for (auto& observation : all)
    observation.detail = observation.target = observation.system = std::string(1000, 'x');
  all.push_back(echo_of("", "a", Outcome::timed_out));
  all.push_back(echo_of("", "b", Outcome::succeeded));
  const auto text = print_observations(select_from(all), at_second(0));
  EXPECT_LE(text.size(), kMaxSharedBytes);
  auto received = installation::parse_served(text, "own", at_second(0));
  std::erase_if(received, [](const Observation& observation) { return observation.origin != "own"; });
  EXPECT_THAT(received,
              testing::UnorderedElementsAre(Field(&Observation::host, "a"), Field(&Observation::host, "b")));
}

TEST(SelectShared, RelayingDoesNotRenewAnObservation) {
  Observations circulating{echo_of("a", "b", Outcome::timed_out)};
  int second = 0;
  for (; !circulating.empty() && second < 100; second += 5) {
    const auto text = print_observations(select_from(circulating), at_second(second));
    circulating = installation::parse_served(text, "relay", at_second(second));
  }
  EXPECT_LE(std::chrono::seconds(second - 10), kOldestShared);
}

}  // namespace
}  // namespace qw::causes
