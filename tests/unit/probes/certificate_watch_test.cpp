#include "probes/common/certificates/certificate_watch.hpp"

#include <gtest/gtest.h>

#include "tests/unit/net/loopback.hpp"

namespace qw::probes {
namespace {

using CertificateWatchTest = net::test::LoopbackTest;

TEST_F(CertificateWatchTest, AFrozenServerIsLeftWithAtMostTwoConnections) {
  // The kernel completes the connections of a process that no longer accepts them.
  asio::ip::tcp::acceptor frozen(loop().executor(), {asio::ip::address_v4::loopback(), 0});
  const auto member = "127.0.0.1:" + std::to_string(frozen.local_endpoint().port());
  net::Resolver resolver(loop().executor(), {});
  net::Net network(loop().executor(), resolver);
  const SystemClock clock;
  config::TlsOptions options;
  options.enabled = true;
  const auto tls = ProbeContext::tls(options);
  ASSERT_TRUE(tls);
  constexpr std::chrono::milliseconds kPause(1);
  CertificateWatch watch({.net = network, .clock = clock}, *tls, {.pause = kPause, .as_client = true});

  for (int round = 0; round < 5; ++round) {
    Facts facts;
    const auto unanswered =
        loop().run(watch.ask({member}, facts, net::test::in(std::chrono::milliseconds(200))));
    ASSERT_EQ(unanswered.size(), 1U);
    EXPECT_EQ(unanswered[0].error.kind(), ErrorKind::timeout);
  }

  frozen.non_blocking(true);
  int waiting = 0;
  for (boost::system::error_code error; frozen.accept(error).is_open();) ++waiting;
  EXPECT_GE(waiting, 1);
  EXPECT_LE(waiting, 2);
}

}  // namespace
}  // namespace qw::probes
