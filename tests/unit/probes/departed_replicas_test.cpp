#include "probes/common/members/departed_replicas.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/probes/stored_probe_state.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using testing::EndsWith;

class DepartedReplicasTest : public StoredProbeState {
 protected:
  struct PositionSource final : Probe {
    explicit PositionSource(const Facts* its_facts) : facts(its_facts) {}
    Task<Result<Facts>> ask(Question /*question*/, SteadyTime /*deadline*/) override { co_return *facts; }
    const Facts* facts;
  };
  std::unique_ptr<Probe> start_probe() {
    return with_departed_replicas(std::make_unique<PositionSource>(&facts_), context());
  }
  Task<void> poll() {
    auto facts = co_await probe_->ask(Question(), SteadyTime());
    facts_ = std::move(*facts);
  }

  void add_position(const std::string& member, const std::string& reporter, Role role) {
    auto& position = facts_.positions.emplace_back();
    position.member = member;
    position.reported_by = reporter;
    position.role = role;
    position.link = Link::up;
  }

  /// The text of the gap after the primary has reported these replicas for that long.
  std::string after(std::chrono::minutes time, const std::vector<std::string>& addresses) {
    for (; time > 0min; --time) {
      advance(1min);
      facts_ = {};
      facts_.traits.fencing = Fencing::unfenced;
      if (has_primary_) add_position("primary", "primary", Role::leader);
      if (!listed_.empty()) add_position(listed_, listed_, Role::replica);
      for (const auto& address : addresses) {
        add_position("walreceiver#" + std::to_string(facts_.positions.size()), "primary", Role::replica);
        facts_.positions.back().address = address;
      }
      run(poll());
    }
    return facts_.warnings.empty() ? "" : facts_.warnings.front().text;
  }

  bool has_primary_ = true;
  std::string listed_;
  Facts facts_;
  std::unique_ptr<Probe> probe_ = start_probe();
};

TEST_F(DepartedReplicasTest, AnEstablishedReplicaIsReportedByItsAddressForAnHour) {
  EXPECT_EQ(after(11min, {"a", "b"}), "");
  EXPECT_THAT(after(1min, {"b"}), EndsWith("promoted: a"));
  EXPECT_THAT(after(64min, {"b"}), EndsWith("promoted: a"));
  EXPECT_EQ(after(1min, {"b"}), "");
}

TEST_F(DepartedReplicasTest, RestartsOfTheDaemonChangeNothing) {
  after(6min, {"a"});
  probe_ = start_probe();
  after(5min, {"a"});
  probe_ = start_probe();
  EXPECT_THAT(after(1min, {}), EndsWith("promoted: a"));
  probe_ = start_probe();
  EXPECT_THAT(after(64min, {}), EndsWith("promoted: a"));
  probe_ = start_probe();
  EXPECT_EQ(after(1min, {}), "");
}

TEST_F(DepartedReplicasTest, AReplicaIsKeptWhileItStreamsButNotWhileTheDaemonIsStoppedForADay) {
  after(25h, {"a"});
  EXPECT_NE(after(1min, {}), "");
  after(1min, {"a"});
  advance(25h);
  probe_ = start_probe();
  EXPECT_EQ(after(1min, {}), "");
}

TEST_F(DepartedReplicasTest, ReplicasOnOneHostAreCounted) {
  after(11min, {"a", "a"});
  EXPECT_THAT(after(1min, {"a"}), EndsWith("promoted: a"));
}

TEST_F(DepartedReplicasTest, AShortStreamIsNotReported) {
  after(9min, {"a"});
  EXPECT_EQ(after(1min, {}), "");
}

TEST_F(DepartedReplicasTest, AReplicaMayReturnOrBeReplacedOrBeListed) {
  after(11min, {"a"});
  after(2min, {});
  EXPECT_EQ(after(1min, {"a"}), "");
  EXPECT_NE(after(2min, {}), "");
  EXPECT_EQ(after(11min, {"b"}), "");
  EXPECT_NE(after(2min, {}), "");
  listed_ = "b";
  EXPECT_EQ(after(1min, {}), "");
}

TEST_F(DepartedReplicasTest, AnOutageOfThePrimaryIsNoDeparture) {
  after(11min, {"a"});
  has_primary_ = false;
  EXPECT_EQ(after(10min, {}), "");
}

TEST_F(DepartedReplicasTest, AMemberThatThePrimaryKnowsByAnotherAddressIsNotUnlisted) {
  listed_ = "standby";
  after(11min, {"a"});
  EXPECT_EQ(after(1min, {}), "");
}

}  // namespace
}  // namespace qw::probes
