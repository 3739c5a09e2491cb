#include "probes/common/certificates/certificate_watch.hpp"

#include <gtest/gtest.h>

#include <any>
#include <filesystem>
#include <future>

#include "config/config.hpp"
#include "tests/unit/ahead_clock.hpp"
#include "tests/unit/config/scratch_folder.hpp"
#include "tests/unit/core/net/loopback.hpp"

namespace qw::probes {

extern const ProbeKind kCertificates;

namespace {

using namespace std::chrono_literals;

constexpr const char* kSelfSignedPem = R"(-----BEGIN CERTIFICATE-----
MIIBNDCB56ADAgECAhR4p0PgtT/QWgcLp8B+cJHTYmFafTAFBgMrZXAwDzENMAsG
A1UEAwwEdGVzdDAgFw0yNjEyMjcyMDExMjlaGA8yMTI2MTIwMzIwMTEyOVowDzEN
MAsGA1UEAwwEdGVzdDAqMAUGAytlcAMhAKg7SjQQ5U8DhXZmGh8/j6H2bpbmjMu+
Nzny9gvbeOv2o1MwUTAdBgNVHQ4EFgQUUihbXZ/g7x+ZhtFN5bLF26xLy54wHwYD
VR0jBBgwFoAUUihbXZ/g7x+ZhtFN5bLF26xLy54wDwYDVR0TAQH/BAUwAwEB/zAF
BgMrZXADQQAqwa2tkZCXg61Q11ebbn9eVTGS9gJOwte59CTqn4zsxmUKuhEMHVPE
DGsPsjZK/u9RsgNQ3OZiU5za+yuhd5cC
-----END CERTIFICATE-----
)";

using CertificateWatchTest = net::test::LoopbackTest;

Result<std::unique_ptr<Probe>> probe_for_file(const std::string& path, const ProbeContext& context) {
  const config::Kind kind{.system = kCertificates.system, .summary = "", .read = [](config::Fields& fields) {
                            return std::any(kCertificates.read(fields));
                          }};
  const auto loaded = config::load_text("targets: [{system: certificates, name: t, files: ['" + path + "']}]",
                                        "test.yml", std::span(&kind, 1));
  if (!loaded.problems.empty()) return fail(ErrorKind::config, loaded.problems.front().print());
  return std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(context);
}

TEST_F(CertificateWatchTest, AHungDiskIsAGapUntilTheLinkedFileCanBeRead) {
  const config::ScratchFolder directory;
  const auto link = directory.path() / "live.pem";
  std::filesystem::create_symlink(directory.write("archive.pem", kSelfSignedPem), link);
  net::Resolver resolver(loop().executor(), {});
  net::Net network(loop().executor(), resolver);
  qw::test::AheadClock clock;
  async::WorkerPool disk(1);
  std::promise<void> mounted;  // destroyed before the pool, which also ends the wait
  disk.post([hung = mounted.get_future().share()] { hung.wait(); });
  const auto probe = probe_for_file(link.string(), {.net = network, .clock = clock, .disk = &disk});
  ASSERT_TRUE(probe) << probe.error().message();

  const auto during = loop().run((*probe)->ask({}, clock.steady() + 1s));
  ASSERT_TRUE(during) << during.error().message();
  EXPECT_FALSE(during->responded.empty());
  EXPECT_TRUE(during->readings.empty());
  ASSERT_EQ(during->warnings.size(), 1U);
  EXPECT_EQ(during->warnings[0].reason, GapReason::timeout);

  mounted.set_value();
  clock.ahead = 1min;
  const auto after = loop().run((*probe)->ask({}, clock.steady() + 10s));
  ASSERT_TRUE(after) << after.error().message();
  EXPECT_FALSE(after->responded.empty());
  EXPECT_FALSE(after->readings.empty());
  EXPECT_TRUE(after->warnings.empty());
}

TEST_F(CertificateWatchTest, ANewWatchKeepsTheSourcesAndReadsThemAgainUntilTheyLeave) {
  net::test::Server server(loop(), net::test::greet);
  server.script().reply = "SSH-2.0-OpenSSH_9.2\r\n";
  const auto member = server.address().print();
  net::Resolver resolver(loop().executor(), {});
  net::Net network(loop().executor(), resolver);
  qw::test::AheadClock clock;
  config::TlsOptions options;
  options.enabled = true;
  const auto tls = ProbeContext::tls(options);
  ASSERT_TRUE(tls);
  const ProbeContext context{.net = network, .clock = clock, .memory = ProbeMemory::for_new_target()};
  const auto create = [&] {
    return std::make_unique<CertificateWatch>(context, *tls, CertificateWatch::Options());
  };
  auto watch = create();
  // With no time left, a poll reads nothing and reports what it has kept.
  const auto failures = [&](std::set<std::string> members, Nanoseconds time) {
    Facts facts;
    return loop().run(watch->poll(std::move(members), facts, clock.steady() + time)).unanswered;
  };

  const auto first = failures({member}, 5s);
  ASSERT_EQ(first.size(), 1U);
  EXPECT_EQ(first[0].error.step(), ErrorStep::tls);
  auto successor = create();
  EXPECT_EQ(failures({member}, 5s).size(), 1U);
  EXPECT_EQ(server.script().connections, 1) << "the constructor must not make the sources due";

  watch = std::move(successor);
  EXPECT_EQ(failures({member}, 0s).size(), 1U);
  EXPECT_EQ(failures({member}, 5s).size(), 1U);
  EXPECT_EQ(server.script().connections, 2);

  watch = create();
  clock.ahead = 2h;
  EXPECT_TRUE(failures({}, 0s).empty());
  EXPECT_TRUE(failures({member}, 0s).empty());
}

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
        loop().run(watch.poll({member}, facts, net::test::in(std::chrono::milliseconds(200)))).unanswered;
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
