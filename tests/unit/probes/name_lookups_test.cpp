#include "probes/common/connections/name_lookups.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "tests/support/cpp/patience.hpp"
#include "tests/unit/core/net/dns_server.hpp"

namespace qw::probes {
namespace {

class NameLookups : public ::testing::Test {
 protected:
  struct RespondingMembers final : Probe {
    Task<Result<Facts>> ask(Question /*question*/, SteadyTime /*deadline*/) override {
      Facts facts;
      facts.responded = {{"DB.example:5432"}, {"10.0.0.9:5432"}};
      co_return facts;
    }
  };

  NameLookups() { dns_.records()["db.example"] = {.addresses = {"10.0.0.1"}, .ttl = 1}; }
  static net::Resolver::Options using_server(const net::test::DnsServer& server) {
    net::Resolver::Options options;
    options.servers = server.address();
    return options;
  }
  Observations poll(net::Net& net) {
    const auto probe =
        with_name_lookups(std::make_unique<RespondingMembers>(), {.net = net, .clock = clock_});
    return loop_.run(probe->ask(Question(), SteadyTime())).value().observations;
  }
  bool resolves() {
    return loop_.run(resolver_.resolve("db.example", clock_.steady() + qw::test::kNoHang)).has_value();
  }
  /// Returns once a lookup has failed, which the cached address hides from the caller.
  void break_dns() {
    ASSERT_TRUE(resolves());
    dns_.set_mood(net::test::DnsServer::Mood::servfail);
    ASSERT_TRUE(loop_.until([&] { return resolves() && resolver_.fails_to_refresh("db.example"); }));
  }

  net::test::Loop loop_;
  SystemClock clock_;
  net::test::DnsServer dns_{loop_};
  net::Resolver resolver_{loop_.executor(), using_server(dns_)};
  net::Net net_{loop_.executor(), resolver_};
};

TEST_F(NameLookups, WorkingDnsAddsNoObservationAndNoQuery) {
  ASSERT_TRUE(resolves());
  EXPECT_TRUE(poll(net_).empty());
  EXPECT_EQ(resolver_.lookups_in_flight(), 0U);
}

TEST_F(NameLookups, AFailingServerIsReportedWhileTheCachedAddressWorks) {
  break_dns();
  const Observation failed{.member = "DB.example:5432", .step = Step::resolve, .outcome = Outcome::timed_out};
  EXPECT_EQ(poll(net_), Observations{failed});
  dns_.set_mood(net::test::DnsServer::Mood::answer);
  EXPECT_TRUE(loop_.until([&] { return resolves() && poll(net_).empty(); }));
}

TEST_F(NameLookups, ANameWithAPinnedAddressDoesNotDependOnDns) {
  break_dns();
  net::Resolver pinned(resolver_, {{"DB.example", asio::ip::make_address("10.0.0.2")}});
  net::Net net(loop_.executor(), pinned);
  EXPECT_TRUE(poll(net).empty());
}

}  // namespace
}  // namespace qw::probes
