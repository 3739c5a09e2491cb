#include "probes/systems/cassandra/cassandra_gaps.hpp"
#include "tests/unit/systems/reply_fixture.hpp"

namespace qw::probes {

extern const ProbeKind kCassandra;

namespace {

class CassandraServer : public ReplyFixture {
 protected:
  using Opcode = wire::cql::Opcode;

  static std::string int32(std::size_t value) {
    return {0, 0, static_cast<char>(value >> 8U), static_cast<char>(value)};
  }
  static std::string text(const std::string& value) { return int32(value.size()).substr(2) + value; }
  static std::string frame(Opcode opcode, const std::string& body = {}) {
    return std::string{'\x84', 0, 0, 0, static_cast<char>(opcode)} + int32(body.size()) + body;
  }
  static std::string refusal(std::size_t code, const std::string& reason) {
    return frame(Opcode::error, int32(code) + text(reason));
  }

  /// A node that replies `to_startup` to STARTUP, and `to_others` to all other requests.
  Error failure_with(const std::string& to_startup, const std::string& to_others) {
    const auto node = start_server([to_startup, to_others](std::string_view request) {
      return request.contains("CQL_VERSION") ? to_startup : to_others;
    });
    return failure_of(kCassandra, {{"members", {node}}, {"username", {"u"}}, {"password_file", {"hunter2"}}});
  }

  /// A node that has only its row in system.local, and counts writes.
  std::string start_node() {
    return start_server([this](std::string_view request) {
      if (request.contains("CQL_VERSION")) return frame(Opcode::ready);
      if (!held_.empty() && request.contains(held_)) return std::string();
      if (request.contains("INSERT")) ++writes_;
      if (!request.contains("SELECT host_id")) return frame(Opcode::result, int32(1));
      const auto varchar = int32(13).substr(2);
      const auto columns = int32(1) + int32(1) + text("system") + text("local") + text("host_id") + varchar;
      return frame(Opcode::result, int32(2) + columns + int32(1) + int32(1) + "a");
    });
  }

  int writes_ = 0;
  std::string held_;  ///< statements that contain it get no reply
};

TEST_F(CassandraServer, AClosedPortFailsToConnect) {
  const auto error = failure_of(kCassandra, {{"members", {closed_port()}}});
  EXPECT_EQ(error.step(), ErrorStep::connect);
  EXPECT_EQ(error.code(), "ECONNREFUSED");
}

TEST_F(CassandraServer, AWrongPasswordDiffersFromUnavailableAuthentication) {
  const auto wrong = failure_with(frame(Opcode::authenticate), refusal(0x0100, "Password is incorrect"));
  EXPECT_EQ(wrong.step(), ErrorStep::login);
  EXPECT_EQ(wrong.code(), "0x0100");
  const auto outage =
      failure_with(frame(Opcode::authenticate), refusal(0x0100, "Unable to perform authentication"));
  EXPECT_EQ(outage.code(), wire::cql::kAuthenticationUnavailable);
  EXPECT_EQ(outage.message(), "Unable to perform authentication (0x0100)");
}

TEST_F(CassandraServer, UnavailablePermissionsAreNoMissingPermission) {
  const auto error =
      failure_with(frame(Opcode::ready), refusal(0x2100, "Unable to perform authorization of permissions"));
  EXPECT_EQ(error.code(), wire::cql::kAuthenticationUnavailable);
}

TEST_F(CassandraServer, ARefusedStatementHasItsCode) {
  const auto error = failure_with(frame(Opcode::ready), refusal(0x2100, "No SELECT permission"));
  EXPECT_EQ(error.step(), ErrorStep::request);
  EXPECT_EQ(error.code(), "0x2100");
  EXPECT_EQ(cql_gap_reason(error), GapReason::permission);
}

TEST_F(CassandraServer, TheStalenessCheckContinuesAfterAChangeOfMembers) {
  const auto node = start_node();
  auto probe = create(kCassandra, {{"members", {node, closed_port()}}, {"staleness.table", {"k.t"}}});
  EXPECT_EQ(ask(*probe).responded.size(), 1U);
  EXPECT_EQ(writes_, 0) << "the first poll only reads";
  probe = create(kCassandra, {{"members", {node}}, {"staleness.table", {"k.t"}}});
  ask(*probe);
  EXPECT_EQ(writes_, 1);
}

TEST_F(CassandraServer, ANodeIsUpWhileAnOptionalStatementHangs) {
  for (const auto* statement : {"currentTimestamp", "thread_pools", "system.peers_v2", "gossip_info"}) {
    held_ = statement;
    const auto facts = ask(*create(kCassandra, {{"members", {start_node()}}}), std::chrono::seconds(1));
    EXPECT_EQ(facts.responded.size(), 1U) << statement;
    EXPECT_EQ(std::ranges::count(facts.warnings, GapReason::timeout, &Warning::reason), 1) << statement;
  }
}

}  // namespace
}  // namespace qw::probes
