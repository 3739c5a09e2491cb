#include "daemon/core/net/address_reply.hpp"

#include <gmock/gmock.h>

namespace qw::net {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;

TEST(AddressReply, HasTheTtlsOfTheChainAndARefusalIsNoAnswer) {
  auto message = "\0\0\x81\x80\0\1\0\2\0\0\0\0\1x\0\0\1\0\1"s + "\xc0\x0c\0\5\0\1\0\0\1\x2c\0\3\1y\0"s +
                 "\1y\0\0\1\0\1\0\0\0\5\0\4\x0a\0\0\1"s;
  const auto reply = read_address_reply(message, {.name = "x"}).value();
  EXPECT_EQ(reply.longest_ttl, 5min);
  EXPECT_EQ(reply.address_ttl, 5s);
  EXPECT_EQ(reply.alias, "y");
  EXPECT_THAT(reply.addresses, ::testing::ElementsAre("10.0.0.1"));
  EXPECT_FALSE(is_truncated(message));
  message[2] = '\x83';
  EXPECT_TRUE(is_truncated(message));
  message[3] = 5;
  EXPECT_THAT(read_address_reply(message, {.name = "x"}).error().message(), ::testing::HasSubstr("REFUSED"));
}

TEST(AddressReply, TheSerialIsOnlyThatOfTheNamesOwnZone) {
  const auto reply_from = [](const std::string& zone) {
    const auto message = "\0\0\x84\3\0\1\0\0\0\1\0\0\1x\1z\0\0\6\0\1\1"s + zone +
                         "\0\0\6\0\1\0\0\0\5\0\x16\0\0\0\0\1\1"s + std::string(16, '\0');
    return read_address_reply(message, {.name = "x.z", .type = DnsType::soa}).value();
  };
  EXPECT_EQ(reply_from("z").serial, 257U);
  EXPECT_FALSE(reply_from("z").exists);
  EXPECT_FALSE(reply_from("y").serial);
}

}  // namespace
}  // namespace qw::net
