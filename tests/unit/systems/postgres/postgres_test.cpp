// The PostgreSQL probe without PostgreSQL: what is asked, and what servers do that real ones do not on
// demand.
#include <libpq-fe.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "probes/systems/postgres/postgres_parameters.hpp"
#include "probes/systems/postgres/postgres_statements.hpp"
#include "tests/support/cpp/patience.hpp"
#include "tests/unit/systems/postgres/postgres_fixture.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;

TEST(PostgresStatements, AskEachVersionOnlyForWhatItHas) {
  constexpr std::array kVersions{120018, 130014, 140011, 150004, 160002, 170000, 180001};
  for (const int version : kVersions) {
    const auto all = postgres::statements(version, false);
    const auto names = [&all](std::string_view word) {
      return std::ranges::any_of(all, [word](const std::string& text) { return text.contains(word); });
    };
    EXPECT_EQ(names("wal_status"), version >= 130000) << "pg_replication_slots has it since 13";
    EXPECT_EQ(names("synced"), version >= 170000) << "and this since 17";
    EXPECT_EQ(names("invalidation_reason"), version >= 170000);
    EXPECT_EQ(names("failover"), version >= 170000);
    EXPECT_EQ(names("conflicting"), version / 10000 == 16);
    EXPECT_EQ(names("pg_stat_subscription_stats"), version >= 150000);
    // Of pg_stat_wal_receiver: 12 has received_lsn, 13 and later have written_lsn and flushed_lsn.
    EXPECT_FALSE(names("received_lsn") || names("written_lsn") || names("flushed_lsn"));
    EXPECT_FALSE(names("set_config")) << "what is set for a statement is set with it";
    EXPECT_TRUE(names("pg_stat_subscription"));
    for (const auto& text : postgres::statements(version, false, false))
      EXPECT_FALSE(text.contains("pg_stat_subscription"));
    const auto second = postgres::statements(version, true);
    EXPECT_EQ(second, std::vector(all.begin(), all.begin() + postgres::senders));
  }
}

TEST(PostgresConfiguration, RefusesWhatContradictsItself) {
  const struct {
    GivenFields::Values values;
    std::string problem;
  } cases[]{
      {{{"members", {}}}, "members: needs at least one address"},
      {{{"members", {"a:1", "a:1"}}}, "members: a:1 is listed twice"},
      {{{"members", {"a b"}}}, "members: 'a b'"},
      {{{"username", {""}}}, "username: must not be empty"},
      {{{"database", {""}}}, "database: must not be empty"},
      {{{"sslmode", {"allow"}}}, "sslmode: must be disable, prefer, require, verify-ca or verify-full"},
      {{{"sslmode", {"prefer"}}, {"tls.ca_file", {"ca"}}}, "sslmode: 'prefer' cannot be combined with 'tls'"},
      {{{"sslmode", {"disable"}}, {"tls.ca_file", {"ca"}}},
       "sslmode: 'disable' cannot be combined with 'tls'"},
      {{{"sslmode", {"verify-full"}}}, "sslmode: 'verify-full' needs tls.ca_file"},
      {{{"tls.cert_file", {"c"}}, {"tls.key_file", {"k"}}}, "tls: 'verify-full' needs tls.ca_file"},
      {{{"sslmode", {"verify-ca"}}, {"tls.ca_file", {"ca"}}, {"tls.insecure_skip_verify", {"true"}}},
       "sslmode: cannot be combined with tls.insecure_skip_verify"},
      {{{"sslmode", {"verify-ca"}}, {"tls.ca_file", {"ca"}}, {"tls.server_name", {"n"}}},
       "tls: server_name is only used with sslmode verify-full"}};
  for (const auto& one : cases) {
    GivenFields::Values values{{"members", {"db:5432"}}, {"username", {"monitor"}}};
    for (const auto& [key, value] : one.values) values[key] = value;
    GivenFields fields(values);
    (void)kPostgres.read(fields);
    ASSERT_FALSE(fields.problems.empty()) << one.problem;
    EXPECT_TRUE(fields.problems.front().starts_with(one.problem)) << fields.problems.front();
  }
  for (const auto& good : std::vector<GivenFields::Values>{{},
                                                           {{"sslmode", {"require"}}},
                                                           {{"tls.ca_file", {"ca"}}},
                                                           {{"tls.insecure_skip_verify", {"true"}}}}) {
    GivenFields::Values values{{"members", {"db"}}, {"username", {"monitor"}}};
    values.insert(good.begin(), good.end());
    GivenFields fields(values);
    (void)kPostgres.read(fields);
    EXPECT_EQ(fields.problems, std::vector<std::string>{});
  }
}

TEST(PostgresError, IsOneLineInOurWordsWithoutTheSecret) {
  const Secret secret("Geheim/4711");
  const std::string where = "connection to server at \"10.0.0.1\", port 5432 failed: ";
  const struct {
    std::string said;
    ErrorKind kind;
    std::string message;
  } cases[]{
      {where + "Connection refused\n\tIs the server running on that host?\n", ErrorKind::refused,
       "connection refused"},
      {where + "server closed the connection unexpectedly\n\tThis probably means\n", ErrorKind::refused,
       "closed by peer"},
      {where + "SSL SYSCALL error: EOF detected\n", ErrorKind::refused, "closed by peer"},
      {where + "SSL error: unexpected eof while reading\n", ErrorKind::refused, "closed by peer"},
      {where + "SSL SYSCALL error: Connection timed out\n", ErrorKind::timeout, "connection timed out"},
      {where + "FATAL:  28000: alice@example.org is banned\nLOCATION:  exec_stmt_raise, pl_exec.c:3911\n",
       ErrorKind::rejected, "a login trigger raised an error: see the server log (SQLSTATE 28000)"},
      {where + "No route to host\n", ErrorKind::unreachable, "No route to host"},
      {where + "FATAL:  28P01: password authentication failed for user \"m\"\nLOCATION:  auth_failed, "
               "auth.c:326\n",
       ErrorKind::rejected, "password authentication failed for user \"m\" (SQLSTATE 28P01)"},
      {where + "FATAL:  3D000: database \"Geheim/4711\" does not exist\n", ErrorKind::rejected,
       "database \"***\" does not exist (SQLSTATE 3D000)"},
      {where + "server does not support SSL, but SSL was required\n", ErrorKind::rejected,
       "server does not support SSL, but SSL was required"},
      {where + "none of the server's SASL authentication mechanisms are supported\n", ErrorKind::rejected,
       "the server requires an unsupported authentication method, such as oauth: add a scram-sha-256 line "
       "for this role to pg_hba.conf, above the line that matches now"},
      {where + "expected authentication request from server, but received H\n", ErrorKind::protocol,
       "expected authentication request from server, but received H"}};
  for (const auto& one : cases) {
    const Error error = postgres_error(one.said, secret);
    EXPECT_EQ(error.message(), one.message);
    EXPECT_EQ(error.kind(), one.kind) << one.message;
  }
}

TEST(PostgresParameters, LeaveNothingToTheEnvironmentOrToNames) {
  PostgresLogin login{.username = "monitor",
                      .password = {},
                      .database = "postgres",
                      .sslmode = "require",
                      .ca_file = {},
                      .cert_file = {},
                      .key_file = {},
                      .server_name = {}};
  const PostgresParameters plain(login, "postgres", {"db.example", 5433}, "10.0.0.1");
  EXPECT_EQ(plain.get("hostaddr"), "10.0.0.1");
  EXPECT_EQ(plain.get("port"), "5433");
  EXPECT_EQ(plain.get("host"), "db.example");
  EXPECT_EQ(plain.get("replication"), "");
  EXPECT_EQ(plain.get("options"), "") << "a pooler refuses them, or leaves them to the next one";
  for (const auto* mode : {"prefer", "require", "verify-ca", "verify-full"}) {
    login.sslmode = mode;
    EXPECT_EQ(PostgresParameters(login, "postgres", {"db.example", 5433}, "10.0.0.1").get("host"),
              "db.example");
  }
  login.server_name = "other.example";
  EXPECT_EQ(PostgresParameters(login, "postgres", {"db.example", 5433}, "10.0.0.1").get("host"),
            "other.example");

  // libpq itself knows which variables it reads.
  auto* const options = PQconndefaults();
  ASSERT_TRUE(options);
  const auto forgotten = postgres_environment();
  for (auto* option = options; option->keyword != nullptr; ++option) {
    if (option->envvar == nullptr || !plain.get(option->keyword).empty()) continue;
    EXPECT_TRUE(std::ranges::any_of(forgotten, [&](const char* name) {
      return option->envvar == std::string(name);
    })) << option->envvar;
  }
  PQconninfoFree(options);
}

class PostgresServerTest : public RedisFixture {
 protected:
  std::unique_ptr<Probe> watch(const std::string& member, GivenFields::Values more = {}) {
    // The script has no reply to the search for a failover manager, which failover_time disables.
    more.insert({{"members", {member}}, {"username", {"monitor"}}, {"failover_time", {"30s"}}});
    GivenFields fields(std::move(more));
    auto probe = kPostgres.read(fields)(ProbeContext{net_, clock_});
    EXPECT_TRUE(probe);
    return std::move(*probe);
  }
  /// Why its member did not answer.
  Error refusal(PostgresScript script, Nanoseconds within = 5s) {
    ScriptedPostgres server(io_, tasks_, std::move(script));
    const auto probe = watch(server.address());
    const SteadyTime since = clock_.steady();
    const Facts facts = ask(*probe, within);
    took_ = clock_.steady() - since;
    sent_ = server.sent();
    EXPECT_TRUE(facts.claims.empty());
    EXPECT_EQ(facts.unanswered.size(), 1u);
    return facts.unanswered.empty() ? Error(ErrorKind::internal, "it answered")
                                    : facts.unanswered.front().error;
  }

  Nanoseconds took_{};
  std::size_t sent_ = 0;
};

std::size_t resident_bytes() {
  std::ifstream file("/proc/self/statm");
  std::size_t total = 0, resident = 0;
  file >> total >> resident;
  return resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
}

TEST_F(PostgresServerTest, AsksOverAKeptConnection) {
  ScriptedPostgres server(io_, tasks_, {.replies = primary_rows().bytes()});
  const auto probe = watch(server.address());
  for (int i = 0; i < 3; ++i) {
    const Facts facts = ask(*probe);
    ASSERT_TRUE(facts.unanswered.empty()) << facts.unanswered.front().error.message();
    EXPECT_EQ(claim_of(facts, server.address())->claim, Claim::leader);
  }
  EXPECT_EQ(server.connections(), 1u);
}

TEST_F(PostgresServerTest, ReplacesAConnectionThatWasClosedMeanwhile) {
  ScriptedPostgres server(io_, tasks_, {.replies = primary_rows().bytes(), .looks = 1});
  const auto probe = watch(server.address());
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(ask(*probe).unanswered.empty());
  EXPECT_EQ(server.connections(), 3u);
}

TEST_F(PostgresServerTest, KnowsAPoolerByTheProcessThatAnswers) {
  constexpr std::uint32_t kItself = 4711;
  for (const std::uint32_t greets : {kItself, 12U}) {
    ScriptedPostgres server(io_, tasks_, {.greets = greeting(greets), .replies = primary_rows().bytes()});
    const Facts facts = ask(*watch(server.address()));
    ASSERT_EQ(facts.warnings.size(), greets == kItself ? 0U : 1U);
    if (greets != kItself) EXPECT_TRUE(facts.warnings.front().text.contains("pooler"));
  }
}

TEST_F(PostgresServerTest, TakesADatabaseThatIsThereForOneThatIsNot) {
  for (const std::string there : {"postgres", "template1"}) {
    ScriptedPostgres server(io_, tasks_, {.replies = primary_rows().bytes(), .only_database = there});
    const auto probe = watch(server.address(), {{"database", {"shop"}}});
    const Facts facts = ask(*probe);
    ASSERT_TRUE(facts.unanswered.empty()) << facts.unanswered.front().error.message();
    ASSERT_EQ(facts.warnings.size(), 1U);
    EXPECT_TRUE(facts.warnings.front().text.contains(there)) << facts.warnings.front().text;
    const auto before = server.connections();
    EXPECT_TRUE(ask(*probe).unanswered.empty());
    EXPECT_EQ(server.connections() > before, there == "template1") << "who holds that one open keeps it from "
                                                                      "being copied";
  }
  EXPECT_EQ(refusal({.only_database = "other"}).message(), "database does not exist (SQLSTATE 3D000)");
}

TEST_F(PostgresServerTest, TellsAShutdownFromACrash) {
  for (const auto& [function, in_order] :
       {std::pair("ProcessInterrupts", true), std::pair("secure_read", false)}) {
    ScriptedPostgres server(io_, tasks_,
                            {.replies = primary_rows().bytes(),
                             .looks = 1,
                             .farewell = fatal("57P01", "terminating connection", function)});
    const std::string member = server.address();
    const auto probe = watch(member);
    EXPECT_TRUE(ask(*probe).unanswered.empty());
    server.stop_listening();
    const Facts facts = ask(*probe);
    ASSERT_EQ(facts.unanswered.size(), 1u);
    EXPECT_EQ(facts.unanswered.front().error.message(), "connection refused");
    EXPECT_EQ(facts.unanswered.front().error.step(), ErrorStep::connect);
    EXPECT_EQ(facts.unanswered.front().error.code(), "ECONNREFUSED");
    const auto* claim = claim_of(facts, member);
    EXPECT_EQ(claim != nullptr && claim->handing_over, in_order) << function;
  }
}

TEST_F(PostgresServerTest, SaysWhatTheServerSaid) {
  const Error starting =
      refusal({.greets = fatal("57P03", "the database system is starting up", "ProcessStartupPacket")});
  EXPECT_EQ(starting.message(), "the database system is starting up (SQLSTATE 57P03)");
  EXPECT_EQ(starting.kind(), ErrorKind::rejected);
  EXPECT_EQ(starting.code(), "57P03");
}

TEST_F(PostgresServerTest, WithholdsMessagesThatCanQuoteData) {
  const auto invalid =
      fatal("22P02", "invalid input syntax for type integer: \"alice@example.org\"", "pg_strtoint32");
  for (const auto& error : {refusal({.greets = invalid}), refusal({.replies = ready() + invalid})}) {
    EXPECT_EQ(error.code(), "22P02");
    EXPECT_FALSE(error.message().contains("alice")) << error.message();
  }
}

TEST_F(PostgresServerTest, AnOldServerThatCannotWriteItsCacheFileHasAFullDisk) {
  EXPECT_EQ(refusal({.greets = fatal("XX000", "could not write init file", "write_item")}).code(), "53100");
  EXPECT_EQ(refusal({.greets = fatal("XX000", "Tenant or user not found", "")}).code(), "XX000");
}

TEST_F(PostgresServerTest, ErrorsHaveTheirStepAndCode) {
  const Error password = refusal({.greets = fatal("28P01", "password authentication failed", "auth_failed")});
  EXPECT_EQ(password.step(), ErrorStep::login);
  EXPECT_EQ(password.code(), "28P01");
  const Error ended = refusal({.replies = ready() + fatal("57P01", "terminating connection", "secure_read")});
  EXPECT_EQ(ended.step(), ErrorStep::request);
  EXPECT_EQ(ended.code(), "57P01");
  EXPECT_EQ(refusal({.greets = ""}, 300ms).step(), ErrorStep::login);
}

TEST_F(PostgresServerTest, GivesUpAtItsDeadlineOnSilence) {
  EXPECT_EQ(refusal({.greets = ""}, 200ms).kind(), ErrorKind::timeout);
  EXPECT_LT(took_, qw::test::kNoHang);
  EXPECT_EQ(refusal({}, 200ms).kind(), ErrorKind::timeout) << "it greets, and answers nothing";
  EXPECT_LT(took_, qw::test::kNoHang);
  EXPECT_EQ(refusal({.greets = greeting() + std::string(10000, ' '), .drip = true}, 200ms).kind(),
            ErrorKind::timeout)
      << "bytes that trickle in move no deadline";
}

TEST_F(PostgresServerTest, DropsWhatIsNoAnswer) {
  EXPECT_EQ(refusal({.greets = "HTTP/1.1 400 Bad Request\r\n\r\n"}).kind(), ErrorKind::protocol);
  for (const std::string& garbage : {"HTTP/1.1 400 Bad Request\r\n\r\n"s, message('G', "\0\0\0"s),
                                     ready() + ready() + ready(), answer({{"1"}}), std::string(5000, '\xff'),
                                     ready() + answer({{"1"}, {"2"}}) + std::string(100, '\0')}) {
    const Error error = refusal({.replies = garbage}, 1s);
    EXPECT_NE(error.kind(), ErrorKind::internal) << garbage;
    EXPECT_LT(took_, qw::test::kNoHang);
  }
  PostgresRows odd = primary_rows();
  odd.role = {"maybe"};
  EXPECT_EQ(refusal({.replies = odd.bytes()}).message(),
            "the server did not report whether it is in recovery");
}

TEST_F(PostgresServerTest, EndlessAnswersFillNoMemoryAndEndBeforeTheDeadline) {
  const std::size_t before = resident_bytes();
  const std::string huge_row = "D" + big_endian(0x3fffffff, 4);
  const PostgresScript floods[]{
      {.greets = message('R', big_endian(0, 4)), .replies = "", .flood = ""},
      {.replies = ready() + answer({{"1"}}), .flood = data_row({"1", "2"})},
      {.replies = ready() + message('1', "") + message('2', ""), .flood = huge_row + std::string(65536, 'x')},
      {.replies = ready(), .flood = message('N', "SNOTICE\0VNOTICE\0C00000\0Mtoo much\0\0"s)}};
  for (const auto& script : floods) {
    PostgresScript one = script;
    if (one.flood.empty()) {
      // Parameters without end instead of the end of the greeting.
      for (int i = 0; i < 20'000; ++i) one.greets += message('S', fmt::format("name{}", i) + "\0value\0"s);
    }
    const Error error = refusal(one, qw::test::kLongTimeout);
    EXPECT_TRUE(error.kind() == ErrorKind::too_large || error.kind() == ErrorKind::protocol)
        << error.message();
    EXPECT_LT(took_, qw::test::kNoHang) << error.message();
    EXPECT_LT(sent_, 16u << 20);
  }
  // AddressSanitizer keeps what was freed for a while.
  constexpr std::size_t kKept = __has_feature(address_sanitizer) ? std::size_t{256} << 20 : 0;
  EXPECT_LT(resident_bytes(), before + (std::size_t{32} << 20) + kKept);
}

/// Only root may raise a priority. Other users just wait longer for an abandoned thread.
void restore_thread_priorities() {
  for (const auto& thread : std::filesystem::directory_iterator("/proc/self/task"))
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(std::stoul(thread.path().filename())), 0);
}

TEST_F(PostgresServerTest, NobodyWaitsForAServerThatMakesUsHashWithoutEnd) {
  // About 2 s of CPU time.
  constexpr std::uint32_t kIterations = __has_feature(address_sanitizer) ? 500'000 : 2'000'000;
  ScriptedPostgres hostile(io_, tasks_, {.hash_rounds = 1});
  ScriptedPostgres sound(io_, tasks_, {.replies = primary_rows().bytes()});
  auto probe = watch(hostile.address(),
                     {{"members", {hostile.address(), sound.address()}}, {"password_file", {"secret"}}});
  // This round initialises OpenSSL and connects the healthy member, so neither competes with the hashing.
  ask(*probe, qw::test::kLongTimeout);
  hostile.script().hash_rounds = kIterations;
  const auto refusal_of = [&](const Facts& facts) {
    EXPECT_NE(claim_of(facts, sound.address()), nullptr) << "the other member is asked as ever";
    EXPECT_EQ(facts.unanswered.size(), 1u);
    return facts.unanswered.empty() ? "" : facts.unanswered.front().error.message();
  };
  // In virtual time, each round lasts for 300 ms of hashing.
  EXPECT_EQ(refusal_of(ask(*probe, 30ms)), "deadline exceeded while connecting");
  EXPECT_EQ(
      refusal_of(ask(*probe, 30ms)),
      "the previous login is still hashing the password: the server requires too many SCRAM iterations");
  EXPECT_EQ(hostile.connections(), 2u) << "one thread is enough for it";
  probe.reset();  // as a reload does
  EXPECT_FALSE(kPostgres.threads_ended(Nanoseconds{}))
      << "neither the rounds nor the reload waited for the hashing";
  restore_thread_priorities();
  EXPECT_TRUE(kPostgres.threads_ended(120s));
}

}  // namespace
}  // namespace qw::probes
