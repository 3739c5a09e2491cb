#include "probes/signals/leadership/peer_contacts.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>

namespace qw::signals {
namespace {

class PeerContactsTest : public ::testing::Test {
 protected:
  /// Member a is connected to the voter b, which keeps sending, to the voter c and to a learner.
  std::optional<unsigned> contacts_at(int second, const std::string& from_c) {
    const SteadyTime now{std::chrono::seconds(second)};
    Facts facts;
    facts.memberships.push_back({.member = "a", .asked = {}, .lineage = {}, .heard_from = recorded_});
    facts.peer_traffic.push_back(
        {.member = "a",
         .asked = {now, now},
         .confirmed = 1,
         .longest_pause = std::chrono::seconds(15),
         .connections = {{true, "b", std::to_string(second)}, {true, "c", from_c}, {false, "learner", ""}}});
    contacts_.derive(facts);
    return facts.memberships[0].heard_from;
  }

  std::optional<unsigned> recorded_;
  PeerContacts contacts_;
};

TEST_F(PeerContactsTest, AFrozenPeerDoesNotCountUntilItSendsAgain) {
  EXPECT_EQ(contacts_at(0, "469"), 3U);
  EXPECT_EQ(contacts_at(14, "469"), 3U);
  EXPECT_EQ(contacts_at(15, "469"), 2U);
  EXPECT_EQ(contacts_at(20, "506"), 3U);
}

TEST_F(PeerContactsTest, APauseCountsOnlyWhileTrafficIsExpected) {
  contacts_at(0, "469");
  EXPECT_EQ(contacts_at(100, ""), 3U);
  EXPECT_EQ(contacts_at(105, "469"), 3U);
  EXPECT_EQ(contacts_at(120, "469"), 2U);
}

TEST_F(PeerContactsTest, ForgetsOnlyDepartedMembers) {
  contacts_at(0, "469");
  contacts_.keep_only({"a"});
  EXPECT_EQ(contacts_at(15, "469"), 2U);
  contacts_.keep_only({"b"});
  EXPECT_EQ(contacts_at(20, "469"), 3U);
}

TEST_F(PeerContactsTest, ARecordedCountIsReplacedOnlyIfTheTrafficIsRecorded) {
  recorded_ = 2;
  EXPECT_EQ(contacts_at(0, "469"), 3U);
  Facts old;
  old.memberships.push_back({.member = "a", .asked = {}, .lineage = {}, .heard_from = recorded_});
  contacts_.derive(old);
  EXPECT_EQ(old.memberships[0].heard_from, 2U);
}

}  // namespace
}  // namespace qw::signals
