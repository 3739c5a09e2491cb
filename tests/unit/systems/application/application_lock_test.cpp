#include "probes/systems/application/application_lock.hpp"

#include <gtest/gtest.h>

#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

using Holds = std::vector<std::optional<bool>>;

/// Whether each of two instances on one host, and a third elsewhere, holds the lock.
Holds holds_of_instances(const std::string& holder) {
  Access access;
  access.members = {{"10.0.0.1", 8001}, {"10.0.0.1", 8002}, {"10.0.0.2", 8001}};
  LockReference reference;
  reference.scope = "jobs";
  ApplicationLock lock(reference, access);
  Facts stored;
  stored.grants.push_back({.scope = "jobs", .member = "store", .asked = {}, .holder = holder});
  Round keeper;
  keeper.facts = RoundFacts(std::move(stored));
  Facts facts;
  for (const auto& member : access.members) {
    auto& claim = facts.claims.emplace_back();
    claim.member = member.print();
    claim.claim = Claim::leader;
  }
  lock.add_claims(&keeper, facts);
  Holds out;
  for (const auto& claim : facts.lock_claims) out.push_back(claim.holds);
  return out;
}

TEST(ApplicationLock, ThePortDistinguishesInstancesOnOneHost) {
  EXPECT_EQ(holds_of_instances("10.0.0.1:8002@n0"), (Holds{false, true, false}));
}

/// The result for a leader whose lock has a new tenure and `left` of its TTL at each of ten reads.
std::optional<double> without_lock_after_new_tenures(Nanoseconds left) {
  Access access;
  access.members = {{"10.0.0.1", 8008}};
  LockReference reference;
  reference.scope = "jobs";
  ApplicationLock lock(reference, access);
  SignalRounds seen;
  for (int round = 0; round < 10; ++round) {
    const auto asked = seen.asked();
    const auto earlier = asked.sent - std::chrono::seconds(1);
    Facts stored;
    stored.grants.push_back({.scope = "jobs",
                             .member = "store",
                             .asked = {earlier, earlier},
                             .holder = "10.0.0.1",
                             .tenure = std::to_string(round),
                             .left = left});
    Round keeper;
    keeper.facts = RoundFacts(std::move(stored));
    Facts facts;
    auto& claim = facts.claims.emplace_back();
    claim.member = access.members[0].print();
    claim.asked = asked;
    claim.claim = Claim::leader;
    lock.add_claims(&keeper, facts);
    seen.round(facts);
  }
  return seen("leader_without_lock");
}

TEST(ApplicationLock, ALockThatExpiresAndIsAcquiredAgainBetweenPollsIsReported) {
  EXPECT_EQ(without_lock_after_new_tenures(std::chrono::seconds(3)), 1);
  EXPECT_EQ(without_lock_after_new_tenures(std::chrono::seconds(25)), 0) << "it cannot have expired";
}

TEST(ApplicationLock, AHolderThatMatchesSeveralInstancesIsUnknown) {
  EXPECT_EQ(holds_of_instances("10.0.0.1@n0"), (Holds{std::nullopt, std::nullopt, false}));
}

}  // namespace
}  // namespace qw::probes
