#include "probes/systems/postgres/postgres_answers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

constexpr int kMostRows = 1000;

/// "FATAL:  28P01: password ..." as libpq writes it when it is to be verbose: where the SQLSTATE begins.
std::size_t find_state(std::string_view said) {
  constexpr std::size_t kStateLength = 5;
  for (auto at = said.find(":  "); at != std::string_view::npos; at = said.find(":  ", at + 1)) {
    const auto state = said.substr(at + 3, kStateLength);
    const bool is_state = state.size() == kStateLength && std::ranges::all_of(state, [](char c) {
                            return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z');
                          });
    if (is_state && said.substr(at + 3 + kStateLength).starts_with(": ")) return at + 3;
  }
  return std::string_view::npos;
}

/// The classes of SQLSTATE whose messages are about the connection, the login, the statement's own text or
/// the state of the server. Those of other classes, such as invalid values, can quote data.
constexpr std::string_view kClassesWithoutData[] = {"08", "0A", "25", "26", "28", "3D", "3F", "40",
                                                    "42", "53", "54", "55", "57", "58", "F0", "XX"};

std::string describe_server_error(std::string_view state, std::string_view message, const Secret& secret) {
  if (std::ranges::count(kClassesWithoutData, state.substr(0, 2)) > 0) return mask_secrets(message, secret);
  return "the server's message is withheld, because it may quote data: see the server log";
}

Error server_rejection(std::string_view state, std::string_view description) {
  return {ErrorKind::rejected, fmt::format("{} (SQLSTATE {})", description, sanitize(state, 5)), state};
}

}  // namespace

std::string_view postgres_field(const PGresult* result, int which) {
  const char* text = PQresultErrorField(result, which);
  return text == nullptr ? std::string_view() : std::string_view(text);
}

Error postgres_error(std::string_view said, const Secret& secret) {
  if (const auto at = find_state(said); at != std::string_view::npos) {
    const auto message = said.substr(at + 7);
    const auto state = said.substr(at, 5);
    // A login trigger can raise any SQLSTATE with any text. The name of the server's function is not
    // translated.
    if (message.contains("exec_stmt_raise"))
      return server_rejection(state, "a login trigger raised an error: see the server log");
    return server_rejection(state,
                            describe_server_error(state, message.substr(0, message.find('\n')), secret));
  }
  // "connection to server at "10.0.0.1", port 5432 failed: Connection refused" and a hint below it.
  constexpr std::string_view kFailed = " failed: ";
  const auto begin = said.find(kFailed);
  std::string_view words = begin == std::string_view::npos ? said : said.substr(begin + kFailed.size());
  words = trim(words.substr(0, words.find('\n')));
  const auto has = [&words](std::string_view part) { return words.contains(part); };
  if (has("Connection refused")) return {ErrorKind::refused, "connection refused", "ECONNREFUSED"};
  if (has("reset by peer") || has("Broken pipe")) {
    return {ErrorKind::refused, std::string(net::kClosedByPeer), has("Broken pipe") ? "EPIPE" : "ECONNRESET"};
  }
  if (has("closed the connection") || has("closed unexpectedly") || has("EOF detected") ||
      has("unexpected eof")) {
    return {ErrorKind::refused, std::string(net::kClosedByPeer), codes::kEndOfStream};
  }
  if (has("No route") || has("unreachable")) {
    return {ErrorKind::unreachable, sanitize(words), has("No route") ? "EHOSTUNREACH" : "ENETUNREACH"};
  }
  // Under TLS, libpq reports the other failures of the socket with this prefix.
  if (has("SSL SYSCALL error")) {
    if (has("timed out")) return {ErrorKind::timeout, "connection timed out", "ETIMEDOUT"};
    return {ErrorKind::refused, std::string(net::kClosedByPeer), codes::kEndOfStream};
  }
  // Its library trusts no certificate that another authority signed, and says no more than this.
  if (has("certificate verify failed")) {
    return {ErrorKind::rejected,
            "certificate verify failed: check that the server's certificate has not expired, and that "
            "ca_file contains its root CA (an "
            "intermediate CA is not enough for PostgreSQL)"};
  }
  // libpq before 18 does not know the method, and later versions lack the settings for it.
  if (has("SASL authentication mechanisms are supported") || has("OAuth")) {
    return {ErrorKind::rejected,
            "the server requires an unsupported authentication method, such as oauth: add a scram-sha-256 "
            "line for this role to pg_hba.conf, above the line that matches now"};
  }
  const bool refuses = has("SSL") || has("certificate") || has("password") || has("authentication method");
  const Error error(refuses ? ErrorKind::rejected : ErrorKind::protocol, mask_secrets(words, secret));
  // With TLS 1.3, the alert about a client certificate arrives after the handshake.
  return has("SSL error") && has(" alert ") ? error.at(ErrorStep::tls) : error;
}

Result<PostgresTable> read_postgres_table(const PGresult* result) {
  const int rows = PQntuples(result);
  if (rows > kMostRows) return fail(ErrorKind::too_large, fmt::format("more than {} rows", kMostRows));
  PostgresTable table(static_cast<std::size_t>(rows));
  for (int y = 0; y < rows; ++y) {
    auto& row = table[static_cast<std::size_t>(y)];
    for (int x = 0; x < PQnfields(result); ++x) {
      row.emplace_back();
      if (PQgetisnull(result, y, x) == 0) {
        row.back().emplace(PQgetvalue(result, y, x), static_cast<std::size_t>(PQgetlength(result, y, x)));
      }
    }
  }
  return table;
}

std::string postgres_limits(Nanoseconds time_left) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(time_left).count();
  return fmt::format(
      "SELECT pg_catalog.set_config('statement_timeout', '{}', true),"
      " pg_catalog.set_config('search_path', 'pg_catalog', true)",
      std::max<std::int64_t>(ms, 1));
}

Result<void> PostgresCollector::take(const PGresult* result, bool lost) {
  switch (PQresultStatus(result)) {
    case PGRES_PIPELINE_SYNC:
      if (points_++ == 0) into_.pinged = steady_;
      if (into_.answers.size() + 1 != points_) return fail(ErrorKind::protocol, "a query result is missing");
      return {};
    case PGRES_TUPLES_OK:
      if (points_ > 0 && !limited_) {
        limited_ = true;
        return {};
      }
      add(read_postgres_table(result));
      break;
    case PGRES_COMMAND_OK:
      if (!limited_) return fail(ErrorKind::protocol, "the reply contains neither rows nor an error");
      add(PostgresTable());
      break;
    case PGRES_PIPELINE_ABORTED:  // its limits were refused, which is its answer
      return {};
    case PGRES_FATAL_ERROR:
      if (lost || postgres_field(result, PG_DIAG_SEVERITY_NONLOCALIZED) == "FATAL") return ended(result);
      add(std::unexpected(server_rejection(postgres_field(result, PG_DIAG_SQLSTATE), describe(result))));
      break;
    default:
      return fail(ErrorKind::protocol, "the reply contains neither rows nor an error");
  }
  if (points_ == 0) return fail(ErrorKind::protocol, "the server sent a result before any query");
  return {};
}

void PostgresCollector::add(Result<PostgresTable> table) {
  into_.answers.push_back({std::move(table), steady_, wall_});
  limited_ = false;
}

std::string PostgresCollector::describe(const PGresult* error) const {
  return describe_server_error(postgres_field(error, PG_DIAG_SQLSTATE),
                               postgres_field(error, PG_DIAG_MESSAGE_PRIMARY), secret_);
}

Result<void> PostgresCollector::ended(const PGresult* result) const {
  const auto message = postgres_field(result, PG_DIAG_MESSAGE_PRIMARY);
  if (message.empty()) return std::unexpected(postgres_error(PQresultErrorMessage(result), secret_));
  return fail(ErrorKind::refused, describe(result), postgres_field(result, PG_DIAG_SQLSTATE));
}

}  // namespace qw::probes
