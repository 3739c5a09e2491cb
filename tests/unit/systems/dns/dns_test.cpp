#include <gmock/gmock.h>
#include "daemon/net/address_reply.hpp"
#include "probes/systems/dns/dns_name.hpp"
#include "tests/judged.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

class DnsServers : public ::testing::Test {
 protected:
  DnsAnswer gives(const std::string& member, std::set<std::string> addresses, Nanoseconds ttl = 5s) const {
    return {member, member == "zone", seen_.now(), {std::move(addresses), {}, {}}, ttl, ttl};
  }
  void look(std::vector<DnsAnswer> answers) {
    name_.hear(std::move(answers));
    pass();
  }
  void pass() {
    Facts facts;
    name_.add(seen_.now(), 30s, Readings(facts), facts.warnings);
    seen_.round(facts, 30s);
  }
  std::optional<double> behind() const { return seen_("dns_behind_seconds", "member", "r"); }

  DnsName name_;
  Judged seen_;
};

TEST_F(DnsServers, AnOldAnswerCountsOnlyAsLongAsItIsProved) {
  look({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.1"}, 3s)});
  pass();
  EXPECT_EQ(behind(), 3);
  look({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.1"}, 0s)});
  EXPECT_EQ(behind(), 60);
  look({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.2"})});
  EXPECT_EQ(behind(), 0);
  EXPECT_EQ(seen_("dns_stale_answers_total"), 1);
}

TEST_F(DnsServers, PartsOfOneSetAreRight) {
  look({gives("zone", {"10.0.0.1", "10.0.0.2"}), gives("r", {"10.0.0.2", "10.0.0.3"})});
  EXPECT_EQ(behind(), 0);
  for (const auto* address : {"10.0.0.3", "10.0.0.1", "10.0.0.2"})
    look({gives("zone", {address}), gives("r", {"10.0.0.3"})});
  EXPECT_EQ(behind(), 0);
}

TEST_F(DnsServers, AnotherViewIsNotBehind) {
  look({gives("zone", {"203.0.113.5"}), gives("r", {"10.0.0.5"})});
  EXPECT_FALSE(behind());
  EXPECT_EQ(seen_.last().facts.warnings.size(), 1U);
}

TEST_F(DnsServers, OnePodIsHeldAgainstTheOthers) {
  look({gives("p", {"10.0.0.2"}), gives("r", {"10.0.0.1"})});
  EXPECT_FALSE(behind());
  look({gives("p", {"10.0.0.2"}), gives("q", {"10.0.0.2"}), gives("r", {})});
  EXPECT_GT(behind(), 0);
}

TEST_F(DnsServers, AllMayAgreeOnTheOldLeader) {
  const DnsLeader old{"n1", {{{"10.0.0.1"}, {}, {}}}, {}},
      next{"n2", {{{"10.0.0.2"}, {}, {}}}, {"10.0.0.1", "fd00::1"}};
  name_.follow(&old, seen_.now());
  look({gives("zone", {"10.0.0.1"}), gives("r", {"10.0.0.1"})});
  name_.follow(&next, seen_.now());
  pass();
  EXPECT_FALSE(behind()) << "it was not asked since";
  look({gives("zone", {"10.0.0.1"}), gives("r", {"10.0.0.1"})});
  EXPECT_EQ(behind(), 30);
  auto half = gives("r", {"10.0.0.2"});
  half.records[1] = {"fd00::1"};
  look({half});
  EXPECT_EQ(behind(), 60);
  name_.follow(nullptr, seen_.now());
  pass();
  EXPECT_FALSE(behind());
}

TEST(AddressReply, TheTimeToLiveIsThatOfTheWholeChainAndARefusalIsNoAnswer) {
  using std::string_literals::operator""s;
  auto message = "\0\0\x81\x80\0\1\0\2\0\0\0\0\1x\0\0\1\0\1"s + "\xc0\x0c\0\5\0\1\0\0\1\x2c\0\3\1y\0"s +
                 "\1y\0\0\1\0\1\0\0\0\5\0\4\x0a\0\0\1"s;
  const auto reply = net::read_address_reply(message, {.name = "x"}).value();
  EXPECT_EQ(reply.longest_ttl, 5min);
  EXPECT_EQ(reply.alias, "y");
  EXPECT_THAT(reply.addresses, ::testing::ElementsAre("10.0.0.1"));
  message[3] = 5;
  EXPECT_THAT(net::read_address_reply(message, {.name = "x"}).error().message(), HasSubstr("REFUSED"));
}

}  // namespace
}  // namespace qw::probes
