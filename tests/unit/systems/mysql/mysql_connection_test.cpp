#include "tests/unit/systems/reply_fixture.hpp"

namespace qw::probes {

extern const ProbeKind kMysql;

namespace {

using MysqlErrors = ReplyFixture;

TEST_F(MysqlErrors, AClosedPortFailsToConnect) {
  const auto error = failure_of(kMysql, {{"members", {closed_port()}}, {"username", {"monitor"}}});
  EXPECT_EQ(error.kind(), ErrorKind::refused);
  EXPECT_EQ(error.step(), ErrorStep::connect);
  EXPECT_EQ(error.code(), "ECONNREFUSED");
}

TEST_F(MysqlErrors, ARejectedLoginHasTheErrorNumber) {
  const std::string payload = "\xff\x15\x04#28000Access denied";  // 0x0415 is 1045
  const auto member = start_server({}, std::string{static_cast<char>(payload.size()), 0, 0, 0} + payload);
  const auto error = failure_of(kMysql, {{"members", {member}}, {"username", {"monitor"}}});
  EXPECT_EQ(error.message(), "Access denied (1045): set 'password_file'");
  EXPECT_EQ(error.step(), ErrorStep::login);
  EXPECT_EQ(error.code(), "1045");
}

TEST_F(MysqlErrors, AServerThatSendsNoGreetingTimesOutInTheLogin) {
  const auto probe = create(kMysql, {{"members", {start_server({})}}, {"username", {"monitor"}}});
  const auto error = ask(*probe, std::chrono::milliseconds(300)).unanswered.at(0).error;
  EXPECT_EQ(error.kind(), ErrorKind::timeout);
  EXPECT_EQ(error.step(), ErrorStep::login);
}

/// A MySQL server that accepts any login, and reports only its variables.
class MysqlWithHeldStatement : public ReplyFixture {
 protected:
  static std::string packet(char sequence, const std::string& payload) {
    return std::string{static_cast<char>(payload.size()), 0, 0, sequence} + payload;
  }
  static std::string text(const std::string& value) { return static_cast<char>(value.size()) + value; }

  static std::string table(const std::map<std::string, std::string>& variables) {
    const std::string end{'\xfe', 0, 0, 2, 0};
    char sequence = 0;
    auto out = packet(++sequence, "\x02");
    for (const auto* name : {"Variable_name", "Value"}) {
      const std::string type{12, 33, 0, 64, 0, 0, 0, '\xfd', 0, 0, 0, 0, 0};
      out += packet(++sequence, text("def") + std::string(3, '\0') + text(name) + text(name) + type);
    }
    out += packet(++sequence, end);
    for (const auto& [name, value] : variables) out += packet(++sequence, text(name) + text(value));
    return out + packet(++sequence, end);
  }

  /// With an `error` number, the server refuses the statement instead.
  std::string start_holding(const std::string& statement, unsigned error = 0) {
    // Protocol 10, with the capabilities of version 4.1 and a scramble of 20 bytes.
    const auto greeting = std::string("\n8.4.0\0\1\0\0\0abcdefgh\0\x01\x82\x21\2\0\0\0", 27) +
                          std::string(11, '\0') + "ijklmnopqrst" + '\0';
    const Responder responder = [statement, error](std::string_view request) {
      const bool is_login = request[3] == 1;
      if (is_login || !(request.contains("SHOW") || request.contains("SELECT")))
        return packet(is_login ? 2 : 1, {0, 0, 0, 2, 0, 0, 0});
      const std::string refusal{'\xff', static_cast<char>(error & 0xffU), static_cast<char>(error >> 8U)};
      if (request.contains(statement))
        return error == 0 ? std::string() : packet(1, refusal + "#HY000refused");
      if (!request.contains("SHOW GLOBAL VARIABLES")) return table({});
      return table({{"server_id", "1"},
                    {"server_uuid", "3e11fa47-71ca-11e1-9e33-c80aa9429562"},
                    {"version", "8.4.0"},
                    {"log_bin", "ON"},
                    {"group_replication_group_name", "g"}});
    };
    return start_server(responder, packet(0, greeting));
  }
};

TEST_F(MysqlWithHeldStatement, AServerIsUpWhileAnOptionalStatementHangs) {
  for (const auto* statement : {"SHOW GLOBAL STATUS", "SHOW REPLICA STATUS", "replication_group_members",
                                "gtid_executed", "SHOW BINARY LOG STATUS"}) {
    const auto probe = create(kMysql, {{"members", {start_holding(statement)}}, {"username", {"monitor"}}});
    const auto facts = ask(*probe, std::chrono::seconds(1));
    ASSERT_TRUE(facts.unanswered.empty()) << statement << ": " << facts.unanswered[0].error.message();
    EXPECT_EQ(std::ranges::count(facts.warnings, GapReason::timeout, &Warning::reason), 1) << statement;
    EXPECT_EQ(std::ranges::count(facts.warnings, GapReason::permission, &Warning::reason), 0) << statement;
  }
}

TEST_F(MysqlWithHeldStatement, ARefusedStatementIsAGapUnlessTheServerLacksTheFeature) {
  for (const auto* statement : {"SHOW GLOBAL STATUS", "SHOW REPLICA STATUS", "replication_group_members",
                                "gtid_executed", "SHOW BINARY LOG STATUS"}) {
    const auto gaps = [&](unsigned error, GapReason reason) {
      const auto probe =
          create(kMysql, {{"members", {start_holding(statement, error)}}, {"username", {"monitor"}}});
      const auto facts = ask(*probe);
      EXPECT_TRUE(facts.unanswered.empty()) << statement;
      return std::ranges::count(facts.warnings, reason, &Warning::reason);
    };
    EXPECT_EQ(gaps(1054, GapReason::unreadable), 1) << statement;
    EXPECT_EQ(gaps(1041, GapReason::unavailable), 1) << statement;
    EXPECT_EQ(gaps(1235, GapReason::unavailable), 0) << statement;
    EXPECT_EQ(gaps(1227, GapReason::unavailable), 0) << statement;
  }
}

TEST_F(MysqlWithHeldStatement, AServerIsDownWhileItsVariablesHang) {
  const auto probe = create(kMysql, {{"members", {start_holding("VARIABLES")}}, {"username", {"monitor"}}});
  EXPECT_EQ(ask(*probe, std::chrono::seconds(1)).unanswered.at(0).error.kind(), ErrorKind::timeout);
}

}  // namespace
}  // namespace qw::probes
