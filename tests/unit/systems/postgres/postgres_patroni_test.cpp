#include "probes/systems/postgres/postgres_patroni.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

namespace qw::probes {
namespace {

/// Whether the primaries db-1:5432 and `second` hold the lock, if the Patroni on db-1 holds `key`.
std::string find_lock_holders(const std::string& key, const std::string& second, int age_seconds = 1) {
  Facts patroni;
  patroni.lock_claims.push_back({.member = "db-1:8008", .scope = key, .asked = {}, .holds = true});
  auto round = std::make_shared<Round>();
  round->facts = RoundFacts(std::move(patroni));

  Facts facts;
  std::vector<PostgresOutcome> outcomes;
  for (const auto& member : {std::string("db-1:5432"), second}) {
    PostgresSaid server;
    server.member = member;
    server.asked.sent += std::chrono::seconds(age_seconds);
    server.activity.cluster_name = "shop";
    outcomes.emplace_back().member = member;
    outcomes.back().said = server;
    facts.claims.emplace_back().member = member;
    facts.claims.back().claim = Claim::leader;
  }
  add_patroni_lock(outcomes, [&round](std::string_view) { return std::vector<RoundPtr>{round}; }, facts);

  std::string out;
  for (const auto& claim : facts.claims)
    out += claim.holds_lock.has_value() ? std::to_string(*claim.holds_lock ? 1 : 0) : "?";
  return out;
}

TEST(PatroniLock, CountsOnlyIfItIsRecentAndIdentifiesOneServerOfThisCluster) {
  EXPECT_EQ(find_lock_holders("/service/shop/leader", "db-2:5432"), "10");
  EXPECT_EQ(find_lock_holders("/service/workshop/leader", "db-2:5432"), "??");
  EXPECT_EQ(find_lock_holders("/service/shop/leader", "db-1:5433"), "??");
  EXPECT_EQ(find_lock_holders("/service/shop/leader", "db-2:5432", 30), "??");
}

}  // namespace
}  // namespace qw::probes
