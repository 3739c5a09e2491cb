// Signatures and login tokens. Opens no socket.
#include "probes/common/login/sigv4.hpp"

#include <gmock/gmock.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/common/login/aws_tokens.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::probes {
namespace {

using ::testing::EndsWith;
using ::testing::StartsWith;

std::string text_of_file(const std::filesystem::path& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

// The suite is Amazon's (aws-c-auth, Apache-2.0). These are all of its cases with `GET /` and no header but
// Host, which is the only form that we sign.
TEST(Sigv4, MatchesTheAwsTestSuite) {
  const char* const suite = std::getenv("QW_AWS_SIGNING_SUITE");
  if (suite == nullptr) {
    ASSERT_EQ(std::getenv("CI"), nullptr) << "QW_AWS_SIGNING_SUITE is not set: see tests/README.md";
    GTEST_SKIP() << "QW_AWS_SIGNING_SUITE is not set: see tests/README.md";
  }
  for (const auto* name :
       {"get-vanilla", "get-vanilla-empty-query-key", "get-vanilla-query", "get-vanilla-query-order-encoded",
        "get-vanilla-query-order-key-case", "get-vanilla-query-unreserved", "get-vanilla-utf8-query",
        "get-vanilla-with-session-token"}) {
    SCOPED_TRACE(name);
    const auto directory = std::filesystem::path(suite) / "v4" / name;
    auto context = wire::JsonReader::of(text_of_file(directory / "context.json"));
    auto keys = context.inner("credentials");
    const Credentials credentials{.secret = Secret(std::string(keys.text("secret_access_key"))),
                                  .key_id = Secret(keys.name("access_key_id")),
                                  .session_token = Secret(std::string(keys.text("token")))};
    ASSERT_TRUE(context.good());
    const auto http = text_of_file(directory / "request.txt");
    const auto lines = split(http, '\n');
    Sigv4Request request{.service = context.name("service"),
                         .region = context.name("region"),
                         .host = std::string(split(lines.at(1), ':').at(1)),
                         .query = {},
                         .expires = std::chrono::seconds(context.plain("expiration_in_seconds"))};
    const auto target = split(split(lines.at(0), ' ').at(1), '?');
    for (const auto parameter : target.size() > 1 ? split(target[1], '&') : std::vector<std::string_view>()) {
      const auto pair = split(parameter, '=');
      request.query.emplace_back(percent_decode(pair.at(0)).value(), percent_decode(pair.at(1)).value());
    }
    const auto canonical = text_of_file(directory / "query-canonical-request.txt");
    EXPECT_EQ(presign(request, credentials, parse_timestamp(context.text("timestamp")).value()).reveal(),
              request.host + "/?" + std::string(split(canonical, '\n').at(2)) +
                  "&X-Amz-Signature=" + text_of_file(directory / "query-signature.txt"));
  }
}

// botocore 1.45.8 and aws-msk-iam-sasl-signer-python 1.0.2 computed the signatures below from these inputs.
class AwsTokens : public ::testing::Test {
 protected:
  std::string token(const LoginTokens::Sign& sign, const net::HostPort& member = {}) const {
    return std::string(
        sign(credentials_, member, parse_timestamp("2026-01-02T03:04:05.9Z").value()).reveal());
  }

  Credentials credentials_{.secret = Secret("test/secret+key"),
                           .key_id = Secret("TESTKEYID"),
                           .session_token = Secret("test/session+token=")};
};

TEST_F(AwsTokens, MskTokenIsTheUrlInBase64Url) {
  auto expected = net::base64(
      "https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect"
      "&X-Amz-Algorithm=AWS4-HMAC-SHA256"
      "&X-Amz-Credential=TESTKEYID%2F20260102%2Feu-west-1%2Fkafka-cluster%2Faws4_request"
      "&X-Amz-Date=20260102T030405Z&X-Amz-Expires=900&X-Amz-Security-Token=test%2Fsession%2Btoken%3D"
      "&X-Amz-SignedHeaders=host"
      "&X-Amz-Signature=54eaa7be5e73dcb0238f1597bf889da1dd0e31e912c64b83c38c35c76001c49e"
      "&User-Agent=quorumwatch");
  std::erase(expected, '=');
  for (char& c : expected) c = c == '/' ? '_' : c == '+' ? '-' : c;
  EXPECT_EQ(token(msk_signer("eu-west-1")), expected);
}

TEST_F(AwsTokens, RdsTokenNamesTheEndpointAndTheUser) {
  const auto direct = token(rds_signer("eu-west-1", "mon itor@é", ""), {"Orders.example", 5432});
  EXPECT_THAT(direct, StartsWith("orders.example:5432/?Action=connect&DBUser=mon%20itor%40%C3%A9&X-Amz-"));
  EXPECT_THAT(direct, EndsWith("=762f5e9939280c22022ed49814ae6dfc39548c100e6f4a9b2e7cf4bbc11cba63"));
  EXPECT_EQ(token(rds_signer("eu-west-1", "mon itor@é", "orders.example"), {"10.0.0.1", 5432}), direct);
}

TEST_F(AwsTokens, ElastiCacheTokenNamesTheCache) {
  credentials_.session_token = Secret();
  const auto cluster = token(elasticache_signer("eu-west-1", "quorumwatch", "Sessions", false));
  EXPECT_THAT(cluster, StartsWith("sessions/?Action=connect&User=quorumwatch&X-Amz-"));
  EXPECT_THAT(cluster, EndsWith("=0495b065a082482649f9904f17bfd066b754607a64f67e62b7fd28e0bd016a33"));
  EXPECT_THAT(token(elasticache_signer("eu-west-1", "quorumwatch", "sessions", true)),
              EndsWith("=312448e50ce4720a0253d5e3e29cd459253cdd4bfdaa80e264f00aa168a0bf8c"));
}

TEST_F(AwsTokens, MaskingHidesTheKeysAndKeepsTheHost) {
  credentials_.key_id = Secret("TESTKEYID0123456789");
  const Secret password(token(rds_signer("eu-west-1", "quorumwatch", ""), {"orders.example", 5432}));
  EXPECT_EQ(mask_secrets(password.reveal(), confidential_part(password), 1000),
            "orders.example:5432/?Action=connect&DBUser=quorumwatch&X-Amz-Algorithm=AWS4-HMAC-SHA256"
            "&X-Amz-Credential=***%2F20260102%2Feu-west-1%2Frds-db%2Faws4_request&X-Amz-Date=20260102T030405Z"
            "&X-Amz-Expires=900&X-Amz-Security-Token=***&X-Amz-SignedHeaders=host&X-Amz-Signature=***");
  EXPECT_EQ(confidential_part(Secret("a&b=c")).reveal(), "a&b=c");
}

}  // namespace
}  // namespace qw::probes
