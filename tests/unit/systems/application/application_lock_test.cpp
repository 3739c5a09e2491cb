#include "probes/systems/application/application_lock.hpp"

#include <gtest/gtest.h>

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

TEST(ApplicationLock, AHolderThatMatchesSeveralInstancesIsUnknown) {
  EXPECT_EQ(holds_of_instances("10.0.0.1@n0"), (Holds{std::nullopt, std::nullopt, false}));
}

}  // namespace
}  // namespace qw::probes
