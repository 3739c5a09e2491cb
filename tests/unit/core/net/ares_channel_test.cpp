#include "daemon/core/net/ares_channel.hpp"

#include <filesystem>
#include <fstream>

#include "tests/unit/core/net/dns_server.hpp"

namespace qw::net {
namespace {

using test::milliseconds;
using Addresses = AresChannel::Addresses;

/// A channel with its own resolv.conf. It queries the test's server, regardless of that file.
class AresChannelTest : public test::LoopbackTest {
 protected:
  AresChannelTest() : dns_(std::make_unique<test::DnsServer>(loop())) {
    std::string directory = (std::filesystem::temp_directory_path() / "quorumwatch-test-XXXXXX").string();
    directory_ = mkdtemp(directory.data());
  }
  ~AresChannelTest() override { std::filesystem::remove_all(directory_); }
  void TearDown() override {
    channel_.reset();
    dns_.reset();
    LoopbackTest::TearDown();
  }

  void write_settings(const std::string& text) { std::ofstream(directory_ + "/resolv.conf") << text; }
  AresChannel& channel() {
    if (!channel_) {
      AresChannel::Options options;
      options.servers = dns_->address();
      options.try_timeout = milliseconds(200);
      options.settings = directory_ + "/resolv.conf";
      options.look_again = Nanoseconds(0);
      channel_ = std::make_unique<AresChannel>(loop().executor(), options);
    }
    return *channel_;
  }
  std::string resolve_service(const std::string& name) {
    auto outcome = std::make_shared<std::string>();
    channel().look_up(name, AresChannel::Done<AresChannel::Services>([outcome](const auto& answer) {
                        *outcome = answer ? answer->value.front().host : answer.error().message();
                      }));
    EXPECT_TRUE(loop().until([&] { return !outcome->empty(); }));
    return *outcome;
  }
  std::string resolve(const std::string& name) {
    auto outcome = std::make_shared<std::string>();
    channel().look_up(name, AresChannel::Done<Addresses>([outcome](const auto& answer) {
                        *outcome = answer ? answer->value.front().to_string() : answer.error().message();
                      }));
    EXPECT_TRUE(loop().until([&] { return !outcome->empty(); }));
    return *outcome;
  }
  test::DnsServer& dns() { return *dns_; }

 private:
  std::string directory_;
  std::unique_ptr<test::DnsServer> dns_;
  std::unique_ptr<AresChannel> channel_;
};

TEST_F(AresChannelTest, ReadsTheSettingsAgainWhenTheyChange) {
  dns().records()["db.shop.example"] = {{"10.0.0.1"}};
  EXPECT_EQ(resolve("db"), "no such host") << "the file is not there yet";
  write_settings("search shop.example\n");
  EXPECT_EQ(resolve("db"), "10.0.0.1");
  write_settings("search other.example another.example\n");
  EXPECT_EQ(resolve("db"), "no such host");
}

TEST_F(AresChannelTest, ASearchDomainWhoseServersFailHidesNoName) {
  dns().records()["am.example.org"] = {{"10.0.0.2"}};
  dns().fail_for(".node.example");
  write_settings("search pods.example node.example\noptions ndots:5\n");
  EXPECT_EQ(resolve("am.example.org"), "10.0.0.2");
  EXPECT_EQ(resolve("missing.example.org"), "no such host");
}

TEST_F(AresChannelTest, ServicesAreSearchedLikeHosts) {
  dns().records()["_client._tcp.etcd.shop.svc.cluster.test"] = {.addresses = {},
                                                                .services = {{"etcd-0.example", 2379}}};
  dns().fail_for(".node.example");
  write_settings(
      "search shop.svc.cluster.test svc.cluster.test cluster.test node.example\noptions ndots:5\n");
  EXPECT_EQ(resolve_service("_client._tcp.etcd.shop.svc"), "etcd-0.example");
  EXPECT_EQ(resolve_service("_client._tcp.missing.shop.svc"), "no such service");
}

}  // namespace
}  // namespace qw::net
