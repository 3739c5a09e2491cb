#include "probes/common/members/remembered_members.hpp"

#include "tests/unit/history/journal/scratch.hpp"
#include "tests/unit/systems/redis/redis_fixture.hpp"

namespace qw::probes {
namespace {

class DiscoveredAddresses : public RedisFixture {
 protected:
  using Addresses = std::vector<std::string>;
  struct WallClock final : Clock {
    SteadyTime steady() const override { return {}; }
    WallTime wall() const override { return now; }
    WallTime now{std::chrono::days(20'000)};
  };

  RememberedMembers start(Addresses seeds) {
    return {{.net = net_,
             .clock = wall_clock_,
             .storage = scratch_.path(""),
             .target = {.system = "redis", .name = "t"}},
            std::move(seeds)};
  }
  Addresses recalled_with(Addresses seeds) {
    auto restarted = start(std::move(seeds));
    return run(restarted.recall());
  }

  WallClock wall_clock_;
  journal::Scratch scratch_;
};

TEST_F(DiscoveredAddresses, AreRecalledForADayByATargetWithOneOfItsSeeds) {
  const Addresses found{"[::1]:7000", "b:7000"};
  auto first = start({"a:7000", "c:7000"});
  EXPECT_EQ(run(first.recall()), Addresses());
  Facts facts;
  first.remember(found, facts);
  EXPECT_EQ(recalled_with({"a:7000", "d:7000"}), found);
  EXPECT_EQ(recalled_with({"other:7000"}), Addresses());
  wall_clock_.now += std::chrono::hours(25);
  EXPECT_EQ(recalled_with({"a:7000"}), Addresses());
}

}  // namespace
}  // namespace qw::probes
