#include "daemon/core/net/starttls.hpp"

#include <gmock/gmock.h>

#include <string>

namespace qw::net {
namespace {

using std::string_literals::operator""s;

TEST(StartTls, AnLdapResultMayArriveInPartsAndWithLongLengths) {
  // Active Directory writes every length in four bytes.
  const auto reply = "\x30\x84\0\0\0\x10\2\1\1\x78\x84\0\0\0\7\x0a\1\x34\4\0\4\0"s;
  for (std::size_t size = 1; size < reply.size(); ++size)
    EXPECT_FALSE(read_ldap_result(reply.substr(0, size)).value()) << size;
  EXPECT_EQ(read_ldap_result(reply).value(), 52U);
  EXPECT_FALSE(read_ldap_result("220 mail.example ESMTP\r\n"));
}

TEST(StartTls, AMysqlGreetingOffersTlsOrGivesAnError) {
  const auto start = "\n8.4.0\0"s + std::string(13, 'x');
  EXPECT_TRUE(mysql_offers_tls(start + "\xff\xff").value());
  EXPECT_FALSE(mysql_offers_tls(start + "\xff\xf7").value());
  EXPECT_FALSE(mysql_offers_tls(start));
  EXPECT_THAT(mysql_offers_tls("\xff\x69\4Host is blocked").error().message(),
              ::testing::EndsWith(": Host is blocked"));
}

}  // namespace
}  // namespace qw::net
