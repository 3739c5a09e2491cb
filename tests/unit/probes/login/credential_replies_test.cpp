#include <gmock/gmock.h>

#include <chrono>
#include <string>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/common/login/aws_sources.hpp"
#include "probes/common/login/oauth.hpp"
#include "probes/common/login/wire/aws_keys.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

std::optional<Nanoseconds> lifetime_in(const std::string& reply) {
  return read_oauth_credentials(reply, WallTime(1000s)).value().lifetime;
}

TEST(OauthReply, LifetimeComesFromTheReplyOrTheJwt) {
  auto payload = net::base64(R"({"exp":1090})"
                             " ");
  std::erase(payload, '=');
  const auto jwt = R"({"access_token":"e30.)" + payload + R"(.sig")";
  EXPECT_EQ(lifetime_in(jwt + R"(,"expires_in":20,"token_type":"bearer"})"), 20s);
  EXPECT_EQ(lifetime_in(jwt + R"(,"expires_in":"3599"})"), 3599s);
  EXPECT_EQ(lifetime_in(jwt + "}"), 90s);
  EXPECT_EQ(lifetime_in(R"({"access_token":"opaque"})"), 5min);
  EXPECT_GT(lifetime_in(R"({"access_token":"opaque","expires_in":9223372036854775807})"), 24h);
}

TEST(OauthReply, RejectsUnusableTokensWithoutQuotingThem) {
  for (const auto* reply :
       {"", "<html>hunter2", "{}", R"({"access_token":7})", R"({"access_token":"hunter2\u0001a=b"})",
        R"({"access_token":"hunter2","token_type":"DPoP"})"}) {
    const auto read = read_oauth_credentials(reply, {});
    ASSERT_FALSE(read) << reply;
    EXPECT_FALSE(read.error().message().contains("hunter2"));
  }
}

TEST(AwsKeys, ReadsAProfile) {
  const std::string file =
      "# comment\r\n[other]\r\naws_access_key_id=no\r\n\r\n[ monitor ] ; note\r\nAWS_Access_Key_ID = id\r\n"
      "#aws_access_key_id = old\r\naws_secret_access_key=se/c+ret\r\naws_session_token = token==\r\n"
      "[role]\nrole_arn = arn\naws_access_key_id=a\naws_secret_access_key=b\n[";
  const auto keys = read_aws_profile(file, "monitor").value();
  EXPECT_EQ(keys.access_key_id.reveal(), "id");
  EXPECT_EQ(keys.secret_access_key.reveal(), "se/c+ret");
  EXPECT_EQ(keys.session_token.reveal(), "token==");
  EXPECT_EQ(read_aws_profile(file, "default").error().message(), "the file has no profile 'default'");
  EXPECT_EQ(read_aws_profile(file, "other").error().message(),
            "profile 'other': aws_access_key_id or aws_secret_access_key is missing");
  EXPECT_EQ(read_aws_profile(file, "role").error().message(),
            "profile 'role': role_arn is not supported: use a profile with access keys");
}

TEST(AwsKeys, ReadsStsReplies) {
  const std::string reply =
      "<R><Credentials>\n <SessionToken>a&amp;b</SessionToken><SecretAccessKey>s</SecretAccessKey>"
      "<Expiration>2026-01-02T03:04:05Z</Expiration><AccessKeyId>\n id\n</AccessKeyId></Credentials></R>";
  const auto keys = wire::parse_sts_keys(reply).value();
  EXPECT_EQ(keys.access_key_id.reveal(), "id");
  EXPECT_EQ(keys.session_token.reveal(), "a&b");
  EXPECT_EQ(keys.expiration, parse_timestamp("2026-01-02T03:04:05Z"));
  EXPECT_FALSE(wire::parse_sts_keys(reply.substr(0, reply.size() - 1)));
  EXPECT_FALSE(wire::parse_sts_keys("<!DOCTYPE R [<!ENTITY a 'b'>]>" + reply));
  EXPECT_FALSE(wire::parse_sts_keys("<R/>"));
}

TEST(AwsKeys, RejectsIncompleteMetadata) {
  EXPECT_FALSE(wire::parse_aws_metadata_keys(R"({"AccessKeyId":"a","SecretAccessKey":"b","Token":"c"})"));
  EXPECT_FALSE(wire::parse_aws_metadata_keys("[]"));
  EXPECT_EQ(wire::parse_aws_role_name("monitor\nother"), "monitor");
  EXPECT_FALSE(wire::parse_aws_role_name("../../user-data"));
  EXPECT_EQ(wire::parse_aws_error(R"({"Code":"AssumeRoleUnauthorizedAccess","Message":"no"})"),
            "AssumeRoleUnauthorizedAccess: no");
  EXPECT_EQ(wire::parse_aws_error("plain text"), "");
}

}  // namespace
}  // namespace qw::probes
