#include <gmock/gmock.h>

#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using ::testing::Contains;
using ::testing::Field;
using ::testing::HasSubstr;

std::vector<NameRecord> ipv4_records(const std::vector<std::string>& addresses) {
  std::vector<NameRecord> out;
  out.reserve(addresses.size());
  for (const auto& address : addresses)
    out.push_back({NameRecordType::ipv4, address, address.starts_with("10.")});
  return out;
}

class DnsServers : public ::testing::Test {
 protected:
  /// Members whose name starts with "zone" are authoritative.
  NameAnswer gives(const std::string& member, const std::vector<std::string>& addresses,
                   Nanoseconds ttl = 5s) const {
    NameAnswer out{member,
                   seen_.asked(),
                   "db",
                   member.starts_with("zone"),
                   !addresses.empty(),
                   ipv4_records(addresses),
                   ttl,
                   ttl};
    if (!addresses.empty()) out.address_ttl = ttl;
    return out;
  }
  NameAnswer zone(const std::string& member, const std::vector<std::string>& addresses,
                  std::uint32_t serial) const {
    auto out = gives(member, addresses);
    out.zone = "example";
    out.serial = serial;
    return out;
  }
  NameAnswer by_alias(const std::string& member, const std::vector<std::string>& addresses) const {
    auto out = gives(member, addresses);
    out.records.push_back({NameRecordType::alias, "db.cloud"});
    out.longest_ttl = 5min;
    return out;
  }
  void probe_round(std::vector<NameAnswer> answers) {
    answers_ = std::move(answers);
    pass();
  }
  void pass() {
    Facts facts;
    facts.names = {name_};
    facts.name_answers = answers_;
    seen_.round(facts, 30s);
  }
  void follow(std::string leader, const std::vector<std::string>& addresses,
              std::vector<NameRecord> others = {}) {
    name_ = {"db", 30s, false, true, std::move(leader), ipv4_records(addresses), std::move(others)};
  }
  std::optional<double> behind(std::string_view member = "r") const {
    return seen_("dns_behind_seconds", "member", member);
  }

  WatchedName name_{"db", 30s};
  std::vector<NameAnswer> answers_;
  SignalRounds seen_;
};

TEST_F(DnsServers, AnOldAnswerCountsOnlyAsLongAsItIsProved) {
  probe_round({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.1"}, 3s)});
  pass();
  EXPECT_EQ(behind(), 3);
  probe_round({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.1"}, 0s)});
  EXPECT_EQ(behind(), 60);
  probe_round({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.2"})});
  EXPECT_EQ(behind(), 0);
  EXPECT_EQ(seen_("dns_stale_answers_total"), 1);
}

TEST_F(DnsServers, ALostQueryDoesNotRestartTheStaleTime) {
  probe_round({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.1"})});
  probe_round({gives("zone", {"10.0.0.2"})});
  probe_round({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.1"})});
  EXPECT_EQ(behind(), 60);
}

TEST_F(DnsServers, PartsOfOneSetAreRight) {
  probe_round({gives("zone", {"10.0.0.1", "10.0.0.2"}), gives("r", {"10.0.0.2", "10.0.0.3"})});
  EXPECT_EQ(behind(), 0);
  for (const auto* address : {"10.0.0.3", "10.0.0.1", "10.0.0.2"})
    probe_round({gives("zone", {address}), gives("r", {"10.0.0.3"})});
  EXPECT_EQ(behind(), 0);
}

TEST(DnsViews, AnotherViewIsAHint) {
  Facts facts;
  facts.names = {{"db", 30s}};
  facts.name_answers = {{"zone", {}, "db", true, true, ipv4_records({"203.0.113.5"})},
                        {"r", {}, "db", false, true, ipv4_records({"10.0.0.5"})}};
  signals::Names names;
  names.observe(facts);
  names.report({});
  ASSERT_EQ(names.hints().size(), 1U);
  EXPECT_EQ(names.hints()[0].member, "r");
  EXPECT_THAT(names.readings(), ::testing::Each(Field(&Reading::detail, ::testing::Not(HasSubstr("stale")))));
}

TEST_F(DnsServers, OnePodIsHeldAgainstTheOthers) {
  probe_round({gives("p", {"10.0.0.2"}), gives("r", {"10.0.0.1"})});
  EXPECT_FALSE(behind());
  probe_round({gives("p", {"10.0.0.2"}), gives("q", {"10.0.0.2"}), gives("r", {})});
  EXPECT_GT(behind(), 0);
}

TEST_F(DnsServers, AllMayAgreeOnTheOldLeader) {
  const NameRecord old_ipv6{NameRecordType::ipv6, "fd00::1"};
  follow("n1", {"10.0.0.1"});
  probe_round({gives("zone", {"10.0.0.1"}), gives("r", {"10.0.0.1"})});
  EXPECT_FALSE(seen_("dns_failover_age_seconds", "name", "db"));
  follow("n2", {"10.0.0.2"}, {{NameRecordType::ipv4, "10.0.0.1", true}, old_ipv6});
  pass();
  EXPECT_FALSE(behind()) << "the server was not queried since";
  probe_round({gives("zone", {"10.0.0.1"}), gives("r", {"10.0.0.1"})});
  EXPECT_EQ(behind(), 30);
  auto half = gives("r", {"10.0.0.2"});
  half.records.push_back(old_ipv6);
  probe_round({half});
  EXPECT_EQ(behind(), 60);
  EXPECT_NEAR(seen_("dns_failover_age_seconds", "name", "db").value_or(0), 60, 1);
  follow("", {});
  pass();
  EXPECT_FALSE(behind());
}

TEST_F(DnsServers, ANameIsMissingIfNoResolverHasAnAddress) {
  probe_round({gives("p", {}), gives("r", {})});
  EXPECT_EQ(seen_("dns_name_missing"), 1);
  EXPECT_FALSE(seen_("dns_ttl_seconds"));
  probe_round({by_alias("zone", {}), by_alias("r", {})});
  EXPECT_EQ(seen_("dns_name_missing"), 1) << "the target of the CNAME is gone";
  probe_round({by_alias("zone", {})});
  EXPECT_FALSE(seen_("dns_name_missing"));
  probe_round({gives("p", {"10.0.0.2"}), gives("r", {})});
  EXPECT_EQ(seen_("dns_name_missing"), 0);
  EXPECT_GT(behind(), 0);
}

TEST_F(DnsServers, ANameIsMissingIfAllResolversFail) {
  name_.resolvers = 2;
  probe_round({gives("zone", {"10.0.0.2"})});
  EXPECT_EQ(seen_("dns_name_missing"), 1);
  probe_round({gives("zone", {"10.0.0.2"}), gives("r", {"10.0.0.2"})});
  EXPECT_EQ(seen_("dns_name_missing"), 0);
  auto other = gives("r", {"10.0.0.3"});
  other.name = "cache";
  probe_round({other});
  EXPECT_EQ(seen_("dns_name_missing"), 1) << "SERVFAIL for this name only";
  probe_round({});
  EXPECT_FALSE(seen_("dns_name_missing")) << "the whole target is down";
}

TEST_F(DnsServers, TheSerialShowsWhichAuthoritativeServerIsStale) {
  for (int poll = 0; poll < 3; ++poll)
    probe_round({zone("zone1", {"10.0.0.2"}, 3), zone("zone2", {"10.0.0.1"}, 0xfffffffe),
                 gives("p", {"10.0.0.2"}), gives("r", {"10.0.0.1"})});
  EXPECT_EQ(behind("zone1"), 0);
  EXPECT_EQ(behind("p"), 0);
  EXPECT_EQ(behind("zone2"), 60);
  EXPECT_EQ(behind("r"), 60);
  EXPECT_THAT(seen_.last().facts->readings, Contains(Field(&Reading::detail, HasSubstr("and zone1 has 3"))));
}

TEST_F(DnsServers, EqualSerialsBlameNeitherServer) {
  probe_round({zone("zone1", {"10.0.0.2"}, 1), zone("zone2", {"10.0.0.1"}, 1)});
  EXPECT_EQ(seen_("dns_authoritative_conflict"), 1);
  EXPECT_EQ(behind("zone1"), 0);
  EXPECT_EQ(behind("zone2"), 0);
  probe_round({zone("zone1", {"10.0.0.2"}, 2), zone("zone2", {"10.0.0.2"}, 1)});
  EXPECT_EQ(seen_("dns_authoritative_conflict"), 0);
  EXPECT_EQ(behind("zone2"), 0) << "another record of the zone has changed";
}

TEST_F(DnsServers, TheTtlIsThatOfTheRecordThatAFailoverChanges) {
  probe_round({by_alias("zone", {}), by_alias("r", {"10.0.0.1"})});
  EXPECT_EQ(seen_("dns_ttl_seconds"), 5);
  name_.alias_moves = true;
  probe_round({by_alias("zone", {}), by_alias("r", {"10.0.0.1"})});
  EXPECT_EQ(seen_("dns_ttl_seconds"), 300);
}

}  // namespace
}  // namespace qw::probes
