#include "probes/signals/coverage/departed_replicas.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace qw::signals {
namespace {

using namespace std::chrono_literals;
using testing::EndsWith;

class DepartedReplicasTest : public testing::Test {
 protected:
  void add_position(const std::string& member, const std::string& reporter, Role role) {
    auto& position = facts_.positions.emplace_back();
    position.member = member;
    position.reported_by = reporter;
    position.role = role;
    position.link = Link::up;
    position.asked = {.sent = now_, .received = now_};
  }

  /// The text of the gap after the primary has reported these replicas for that long.
  std::string after(std::chrono::minutes time, const std::vector<std::string>& addresses) {
    for (; time > 0min; --time) {
      now_ += 1min;
      facts_ = {};
      facts_.traits.fencing = Fencing::unfenced;
      if (has_primary_) add_position("primary", "primary", Role::leader);
      if (!listed_.empty()) add_position(listed_, listed_, Role::replica);
      for (const auto& address : addresses) {
        add_position("walreceiver#" + std::to_string(facts_.positions.size()), "primary", Role::replica);
        facts_.positions.back().address = address;
      }
      signal_.observe(facts_);
    }
    std::vector<Warning> gaps;
    signal_.add_gaps(gaps);
    return gaps.empty() ? "" : gaps.front().text;
  }

  bool has_primary_ = true;
  std::string listed_;
  SteadyTime now_;
  Facts facts_;
  DepartedReplicas signal_;
};

TEST_F(DepartedReplicasTest, AnEstablishedReplicaIsReportedByItsAddressForAnHour) {
  EXPECT_EQ(after(11min, {"a", "b"}), "");
  EXPECT_THAT(after(1min, {"b"}), EndsWith("promoted: a"));
  EXPECT_THAT(after(64min, {"b"}), EndsWith("promoted: a"));
  EXPECT_EQ(after(1min, {"b"}), "");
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
}  // namespace qw::signals
