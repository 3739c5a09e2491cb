// A server's error message can quote a user's data. The daemon reports its code and known words instead.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "probes/systems/cassandra/wire/cql.hpp"
#include "probes/systems/mongodb/wire/mongodb_message.hpp"
#include "probes/systems/mongodb/wire/mongodb_replies.hpp"
#include "probes/systems/nats/wire/nats_client.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_status.hpp"
#include "probes/systems/redis/wire/redis_reply.hpp"
#include "tests/unit/systems/text_cluster.hpp"

namespace qw::probes {

extern const ProbeKind kApplication, kConsul, kRabbitmq;

namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

std::string error_for_reply(const ProbeKind& kind, const std::string& request, const std::string& reply,
                            const std::string& options) {
  const TextCluster cluster(kind, {{{request, reply}}}, options);
  return cluster.round().facts->unanswered.at(0).error.message();
}

TEST(ServerMessages, TheBodyOfAnApplicationsErrorIsNeverShown) {
  for (const std::string status : {"400", "401", "403", "429", "500", "503"}) {
    EXPECT_THAT(
        error_for_reply(kApplication, "GET / HTTP/1.1", http("no order for ann@example.com", status + " No"),
                        "leader: {pointer: /leads}"),
        ::testing::AllOf(HasSubstr("HTTP status " + status), Not(HasSubstr("ann@"))));
  }
}

TEST(ServerMessages, AnHttpErrorKeepsOnlyKnownPhrases) {
  EXPECT_THAT(error_for_reply(kRabbitmq, "GET /api/overview",
                              http(R"({"reason":"{badarg,<<ann@example.com>>}"})", "500 No"), "username: u"),
              EndsWith("HTTP status 500"));
  EXPECT_THAT(error_for_reply(kConsul, "GET /v1/agent/self HTTP/1.1",
                              http("users/ann@example.com: No cluster leader", "500 No"), ""),
              EndsWith("HTTP status 500: No cluster leader"));
}

TEST(ServerMessages, ADenialStillNamesTheMissingPermission) {
  EXPECT_THAT(error_for_reply(kConsul, "GET /v1/agent/self HTTP/1.1",
                              http("token lacks permission 'agent:read'", "403 No"), ""),
              HasSubstr("agent:read"));
}

TEST(ServerMessages, MongodbReportsTheCodeAndItsName) {
  wire::bson::Builder failure;
  failure.number("ok", 0)
      .number("code", 11000)
      .text("codeName", "DuplicateKey")
      .text("errmsg", R"(E11000 duplicate key error dup key: { email: "ann@example.com" })");
  const auto reply = wire::bson::Document::parse(failure.bytes()).value();
  const std::string expected = "DuplicateKey: duplicate key (code 11000)";
  EXPECT_THAT(wire::mongodb::read_error(reply),
              ::testing::Optional(::testing::Field(&wire::mongodb::CommandError::message, expected)));
  EXPECT_THAT(wire::mongodb::read_write_error(reply),
              ::testing::Optional(::testing::Field(&wire::mongodb::WriteError::message, expected)));
}

TEST(ServerMessages, RedisDropsEchoedArguments) {
  const auto describe = [](std::string text) {
    wire::RespValue reply;
    reply.kind = wire::RespValue::Kind::error;
    reply.text = std::move(text);
    return wire::describe_redis_error(reply);
  };
  EXPECT_EQ(describe("ERR unknown command 'GET', with args beginning with: 'ann@example.com'"),
            "ERR: unknown command");
  EXPECT_EQ(describe("ann@example.com is invalid"), "error");
  EXPECT_EQ(describe("NOREPLICAS Not enough good replicas to write."),
            "NOREPLICAS Not enough good replicas to write.");
}

TEST(ServerMessages, CassandraReportsTheKindOfError) {
  const std::string text = "corrupt partition ann@example.com";
  const auto body = std::string(5, '\0') + static_cast<char>(text.size()) + text;
  const auto rows =
      wire::cql::read_body({.opcode = wire::cql::Opcode::error, .warns = false, .bytes = body.size()}, body);
  ASSERT_FALSE(rows);
  EXPECT_EQ(rows.error().message(), "server error (0x0000)");
}

TEST(ServerMessages, JetStreamReportsItsErrorCode) {
  const std::string reply =
      R"({"error":{"err_code":10077,"description":"ann@example.com: no space left on device"}})";
  const auto operation =
      wire::read_nats_operation(fmt::format("MSG inbox 1 {}\r\n{}\r\n", reply.size(), reply)).value();
  EXPECT_THAT(operation, ::testing::Optional(::testing::Field(
                             &wire::NatsOperation::text, "JetStream error 10077: no space left on device")));
}

TEST(ServerMessages, PacemakerOmitsTheAgentsExitReason) {
  const auto status = wire::parse_pacemaker_status(R"(a
<pacemaker-result><summary><current_dc with_quorum="true"/></summary><nodes><node name="a" online="true"/></nodes>
<resources><clone id="db-clone" multi_state="false" managed="true"><resource id="db" role="Stopped" managed="true"/></clone></resources>
<failures><failure op_key="db_start_0" task="start" node="a" exitstatus="error" exitreason="duplicate ann@example.com"/></failures>
</pacemaker-result>)");
  ASSERT_TRUE(status) << status.error().message();
  EXPECT_EQ(status->clones.at("db").failure, "start failed on a: error");
}

}  // namespace
}  // namespace qw::probes
