#include "probes/systems/postgres/postgres_connection.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <utility>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/socket_error.hpp"
#include "daemon/core/net/trust_store.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/connections/socket_bytes.hpp"
#include "probes/common/login/sigv4.hpp"
#include "probes/systems/postgres/postgres_answers.hpp"
#include "probes/systems/postgres/postgres_parameters.hpp"

namespace qw::probes {
namespace {

using asio::posix::stream_descriptor;

// An answer to all statements of this probe is a few kilobytes; 64 standbys and slots need 30.
constexpr std::uint64_t kMostBytes = std::uint64_t{256} * 1024;
constexpr std::size_t kMostAddresses = 8;
// A smart shutdown waits for every session to end, and nothing tells a session of it. So ours ends by itself.
constexpr Nanoseconds kLongestKept = std::chrono::minutes(1);
// libpq reads at least so much at a time.
constexpr int kReadAtOnce = 8192;

// Databases that every server has, for want of the one that we were told. The second is there to be copied,
// which a connection to it prevents: see exchange_once.
constexpr std::string_view kEveryServerHas[] = {"postgres", "template1"};
constexpr std::string_view kTemplate = kEveryServerHas[1];

constexpr std::string_view kNoSuchDatabase = "3D000";
constexpr std::string_view kTooManyConnections = "53300";
constexpr std::string_view kNotAuthorized = "28000";
constexpr std::string_view kProtocolViolation = "08P01";
constexpr std::string_view kAdminShutdown = "57P01";
constexpr std::string_view kCannotConnectNow = "57P03";

/// A server that is starting, stopping or out of connections also rejects us, but that is an outage.
bool is_failed_postgres_login(const Error& error) {
  if (error.kind() != ErrorKind::rejected) return false;
  // Without a SQLSTATE, the problem is TLS or the authentication method. Class 28 is "invalid authorization",
  // and 42501 a missing CONNECT privilege.
  const auto& code = error.code();
  return code.empty() || code.starts_with("28") || code == "42501" || code == kNoSuchDatabase;
}

ErrorStep postgres_handshake_step(const PGconn* conn, bool requires_tls) {
  const auto status = PQstatus(conn);
  // A frozen server does not answer the request for TLS either, which is no problem with TLS.
  if (status == CONNECTION_SSL_STARTUP) return requires_tls ? ErrorStep::tls : ErrorStep::login;
  const bool logs_in = status == CONNECTION_AWAITING_RESPONSE || status == CONNECTION_AUTH_OK;
  return logs_in ? ErrorStep::login : ErrorStep::connect;
}

}  // namespace

/// A connection of libpq, and what its server said of its own accord. A thread may hold it longer than we do.
struct PostgresConnection::Handle {
  explicit Handle(PGconn* its) : conn(its) {}
  ~Handle() { PQfinish(conn); }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;

  static void hear(void* self, const PGresult* notice) { static_cast<Handle*>(self)->note(notice); }
  void note(const PGresult* said) {
    const auto severity = postgres_field(said, PG_DIAG_SEVERITY_NONLOCALIZED);
    if (severity != "FATAL" && severity != "PANIC") return;
    // What happens when the postmaster is killed has the same SQLSTATE, but comes from elsewhere.
    told_to_end = postgres_field(said, PG_DIAG_SQLSTATE) == kAdminShutdown &&
                  postgres_field(said, PG_DIAG_SOURCE_FUNCTION) == "ProcessInterrupts";
  }

  net::LibraryTrust trust;
  PGconn* conn;
  PostgresPollingStatusType polled = PGRES_POLLING_WRITING;
  bool told_to_end = false;

  // The state of the login. These are copies, because libpq's own may be in use by a thread.
  bool with_tls = false;           ///< if the server offers it
  bool negotiates_tls = false;     ///< the request for TLS or the handshake is in progress
  bool has_begun_tls = false;      ///< the server has agreed to TLS
  bool has_used_password = false;  ///< the server has requested it
};

PostgresConnection::PostgresConnection(net::Net& net, const Clock& clock, HandshakeTurns& turns,
                                       net::HostPort to, PostgresLogin login)
    : net_(net),
      clock_(clock),
      turns_(turns),
      to_(std::move(to)),
      login_(std::move(login)),
      limit_(std::make_shared<net::ConnectionLimit>(clock, net::ConnectionLimit::Mode::strict)),
      tls_preference_(login_.sslmode == "prefer"
                          ? std::make_shared<TlsPreference>(clock, to_.print(), Backoff::kLogin)
                          : nullptr) {}

PostgresConnection::~PostgresConnection() = default;
PostgresConnection::PostgresConnection(PostgresConnection&&) noexcept = default;

/// pg_hba.conf has separate lines for replication, so this connection makes its own choice about TLS.
PostgresConnection PostgresConnection::for_replication() const {
  PostgresConnection other(net_, clock_, turns_, to_, login_);
  other.login_.replication = true;
  other.limit_ = limit_;
  return other;
}

PostgresConnection PostgresConnection::sibling(HandshakeTurns& turns, const char* purpose) const {
  PostgresConnection other(net_, clock_, turns, to_, login_);
  other.purpose_ = purpose;
  other.tls_preference_ = tls_preference_;
  other.limit_ = limit_;
  return other;
}

Task<Result<PostgresTable>> PostgresConnection::query(std::string statement, SteadyTime deadline) {
  const PostgresStatements statements = [&statement](int /*version*/) { return std::vector{statement}; };
  auto done = co_await exchange(statements, deadline);
  if (!done) co_return std::unexpected(done.error());
  co_return std::move(done->answers.front().table);
}

void PostgresConnection::take_session(PostgresConnection& other) {
  handle_ = std::exchange(other.handle_, nullptr);
  if (!handle_) return;
  peer_ = other.peer_;
  step_ = other.step_;
  if (PQdb(handle_->conn) == kTemplate) close();
}

void PostgresConnection::close() {
  handle_.reset();
}

Task<Result<PostgresExchange>> PostgresConnection::exchange(PostgresStatements statements,
                                                            SteadyTime deadline) {
  ended_in_order_ = false;
  if (!keeps_session_ && clock_.steady() - opened_ > kLongestKept) close();
  bool told_to_end = false;
  if (handle_ && !is_usable()) {
    told_to_end = handle_->told_to_end;
    close();
  }
  const bool kept = handle_ != nullptr;
  auto done = co_await exchange_once(statements, deadline);
  if (!done && kept && done.error().kind() == ErrorKind::refused) {
    told_to_end = ended_in_order_;
    done = co_await exchange_once(statements, deadline);
  }
  ended_in_order_ = !done && (ended_in_order_ || told_to_end);
  co_return done;
}

Task<Result<PostgresExchange>> PostgresConnection::exchange_once(PostgresStatements statements,
                                                                 SteadyTime deadline) {
  ended_in_order_ = false;
  if (!handle_) {
    const auto opened = co_await open(deadline);
    if (!opened) co_return std::unexpected(opened.error());
  }
  auto list = statements(PQserverVersion(handle_->conn));
  auto done = co_await talk(std::move(list), deadline);
  if (!done) {
    ended_in_order_ = handle_->told_to_end;
    close();
  } else if (done->other_database == kTemplate) {
    close();
  }
  co_return done;
}

/// Whether the kept connection is still there; hears what the server said since.
bool PostgresConnection::is_usable() {
  const bool read = PQconsumeInput(handle_->conn) == 1;
  (void)PQisBusy(handle_->conn);  // it is this that looks at what was read
  return read && PQstatus(handle_->conn) == CONNECTION_OK;
}

Task<Result<void>> PostgresConnection::open(SteadyTime deadline) {
  if (const auto due = logins_.check(clock_.steady()); !due) co_return due;
  if (login_.tokens) {
    auto token = co_await login_.tokens->get(to_, deadline);
    if (!token) co_return fail_at(ErrorStep::login, token.error());
    login_.password = std::move(*token);
  }
  const auto opened = co_await open_any_database(deadline);
  if (opened) {
    logins_.succeeded();
  } else if (is_failed_postgres_login(opened.error())) {
    logins_.failed(opened.error(), clock_.steady());
    if (login_.tokens) login_.tokens->rejected();
  }
  co_return opened;
}

Task<Result<void>> PostgresConnection::open_any_database(SteadyTime deadline) {
  const auto first = co_await open_database(login_.database, deadline);
  if (first || first.error().code() != kNoSuchDatabase) co_return first;
  for (const auto database : kEveryServerHas) {
    if (database == login_.database) continue;
    const auto other = co_await open_database(std::string(database), deadline);
    if (other) co_return other;
  }
  co_return first;
}

Task<Result<void>> PostgresConnection::open_database(std::string database, SteadyTime deadline) {
  auto addresses = co_await net_.resolver().resolve(to_.host, deadline);
  if (!addresses) co_return std::unexpected(addresses.error());
  if (addresses->size() > kMostAddresses) addresses->resize(kMostAddresses);
  Result<void> opened =
      fail_at(ErrorStep::resolve, Error(ErrorKind::unreachable, "the host name has no address"));
  for (std::size_t i = 0; i < addresses->size(); ++i) {
    const SteadyTime now = clock_.steady();
    const auto share = (deadline - now) / static_cast<int>(addresses->size() - i);
    opened = co_await open_at((*addresses)[i].to_string(), database, now + share);
    if (opened || opened.error().kind() == ErrorKind::rejected) break;
  }
  co_return opened;
}

Task<Result<void>> PostgresConnection::open_at(std::string address, std::string database,
                                               SteadyTime deadline) {
  const TlsPreference::Attempt attempt = [&](bool with_tls) {
    return log_in(with_tls ? login_.sslmode : "disable", address, database, deadline);
  };
  if (tls_preference_) co_return co_await tls_preference_->connect(attempt);
  const auto outcome = co_await log_in(login_.sslmode, address, database, deadline);
  co_return outcome.result;
}

Result<void> PostgresConnection::check_previous_login() const {
  if (abandoned_.expired()) return {};
  if (step_ < ErrorStep::login) {
    return fail(ErrorKind::internal,
                "the previous connection attempt has not returned: quorumwatch may be short of CPU, or "
                "blocked on a TLS file");
  }
  const Error busy(
      ErrorKind::rejected,
      "the previous login is still hashing the password: the server requires too many SCRAM iterations");
  return fail_at(ErrorStep::login, busy);
}

Task<TlsPreference::Outcome> PostgresConnection::log_in(std::string sslmode, std::string address,
                                                        std::string database, SteadyTime deadline) {
  using Outcome = TlsPreference::Outcome;
  if (const auto ended = check_previous_login(); !ended) co_return Outcome{ended};
  const auto admitted = co_await limit_->admit(address, request_name(), deadline);
  if (!admitted) co_return Outcome{std::unexpected(naming_stall(admitted.error()))};
  auto trust = login_.ca_file.empty() ? net::LibraryTrust() : net::LibraryTrust(login_.ca_file);
  auto login = login_;
  login.ca_file = trust.file();
  login.sslmode = std::move(sslmode);
  const PostgresParameters parameters(login, database, to_, address);
  auto* const conn = PQconnectStartParams(parameters.keys().data(), parameters.values().data(), 0);
  if (conn == nullptr) co_return Outcome{fail(ErrorKind::internal, "not enough memory for a connection")};
  auto handle = std::make_shared<Handle>(conn);
  handle->trust = std::move(trust);
  handle->with_tls = login.sslmode != "disable";
  peer_ = address;
  step_ = ErrorStep::connect;
  PQsetErrorVerbosity(conn, PQERRORS_VERBOSE);
  PQsetNoticeReceiver(conn, &Handle::hear, handle.get());
  if (PQstatus(conn) == CONNECTION_BAD) {
    co_return Outcome{fail_at(step_, failure(PQerrorMessage(conn), "could not connect"))};
  }
  keep_receive_buffer_small(PQsocket(conn));
  const auto shaken = co_await shake_hands(handle, deadline);
  ended_in_tls_ = !shaken && handle->negotiates_tls && handle->has_begun_tls;
  if (!shaken)
    co_return Outcome{fail_at(step_, naming_stall(shaken.error())), depends_on_tls(*handle, shaken.error())};
  step_ = ErrorStep::request;
  PQsetnonblocking(conn, 1);
  handle_ = std::move(handle);
  opened_ = clock_.steady();
  co_return Outcome{};
}

Error PostgresConnection::naming_stall(const Error& error) const {
  const bool has_stalled = ended_in_tls_ && error.kind() == ErrorKind::timeout;
  return has_stalled ? stalled_handshake(tls_preference_ != nullptr) : error;
}

bool PostgresConnection::depends_on_tls(const Handle& handle, const Error& error) const {
  // A timeout does not show that TLS is unusable, and the server may request the password in clear text.
  if (error.kind() == ErrorKind::timeout) return false;
  if (error.kind() == ErrorKind::canceled || error.kind() == ErrorKind::internal) return false;
  if (handle.negotiates_tls) return true;
  if (handle.with_tls && !handle.has_begun_tls) return false;
  // A password that was rejected under TLS is never repeated in plain text.
  if (handle.has_used_password && !login_.password.empty()) return false;
  // With TLS 1.3, a server that demands a client certificate may reset the connection after the handshake.
  if (error.kind() == ErrorKind::refused) return handle.has_begun_tls;
  // What remains is pg_hba.conf, a pooler's equivalent of it, or a method that libpq cannot use.
  const auto& code = error.code();
  return code.empty() || code.starts_with("28") || code == kProtocolViolation;
}

Task<Result<void>> PostgresConnection::shake_hands(std::shared_ptr<Handle> handle, SteadyTime deadline) {
  while (handle->polled != PGRES_POLLING_OK) {
    handle->negotiates_tls = PQstatus(handle->conn) == CONNECTION_SSL_STARTUP;
    handle->has_begun_tls = PQsslInUse(handle->conn) == 1;
    handle->has_used_password = PQconnectionUsedPassword(handle->conn) == 1;
    step_ = std::max(step_, postgres_handshake_step(handle->conn, !tls_preference_));
    const auto what = handle->polled == PGRES_POLLING_READING ? stream_descriptor::wait_read
                                                              : stream_descriptor::wait_write;
    const auto came = co_await wait_for(PQsocket(handle->conn), what, deadline, "connecting");
    if (!came) co_return std::unexpected(came.error());
    if (bytes_received(PQsocket(handle->conn)) > kMostBytes) {
      co_return fail(ErrorKind::too_large, fmt::format("the handshake is larger than {} bytes", kMostBytes));
    }
    // After a timeout, the thread may close libpq's descriptor at any time, so the limit needs a duplicate.
    stream_descriptor socket(net_.executor());
    if (const int duplicate = duplicate_socket(PQsocket(handle->conn)); duplicate >= 0)
      socket.assign(duplicate);
    // libpq and OpenSSL look at nothing but what is there, but hashing a password takes milliseconds, and as
    // long as the server likes.
    auto turn =
        turns_.run([handle] { handle->trust.run([&] { handle->polled = PQconnectPoll(handle->conn); }); });
    abandoned_ = handle;
    const auto polled = co_await async::with_deadline(std::move(turn), deadline);
    // The thread may still be at it: what belongs to libpq is not to be touched then.
    if (!polled && polled.error().kind() == ErrorKind::timeout) {
      const auto timeout = net::deadline_error("connecting");
      limit_->abandon(socket.release(), request_name(), timeout.at(step_));
      co_return std::unexpected(timeout);
    }
    if (!polled) co_return std::unexpected(polled.error());
    abandoned_.reset();
    // With sslmode prefer, libpq reconnects without TLS after almost any failure, and would send the password
    // again. It has sent nothing on the new connection yet.
    const bool reconnects = step_ > ErrorStep::connect && PQstatus(handle->conn) == CONNECTION_STARTED;
    if (handle->polled == PGRES_POLLING_FAILED || reconnects) {
      co_return std::unexpected(failure(PQerrorMessage(handle->conn), "could not connect"));
    }
  }
  co_return Result<void>();
}

Task<Result<void>> PostgresConnection::wait_for(int socket, stream_descriptor::wait_type what,
                                                SteadyTime deadline, std::string_view activity) {
  auto ready = co_await wait_for_descriptor(net_, socket, what, deadline, activity);
  // The backend of a cancelled write keeps waiting too.
  if (!ready && (ready.error().kind() == ErrorKind::timeout || ready.error().kind() == ErrorKind::canceled))
    limit_->abandon(duplicate_socket(socket), request_name(), net::deadline_error(activity).at(step_));
  co_return ready;
}

/// What kept us from connecting.
Error PostgresConnection::failure(std::string_view said, std::string_view otherwise) {
  if (trim(said).empty()) return {ErrorKind::protocol, std::string(otherwise)};
  Error error = postgres_error(said, confidential_part(login_.password));
  // A server that is starting has the same SQLSTATE.
  if (error.code() == kCannotConnectNow && said.contains("shutting down")) {
    ended_in_order_ = true;
  }
  // A server has no cause to say so to libpq. PgBouncer says it of whatever it does not let in.
  if (error.code() == kProtocolViolation) {
    return error.reworded(
        fmt::format("{}: this error usually comes from a pooler such as PgBouncer; use the "
                    "server's own address and port",
                    error.message()));
  }
  // Before version 16, a full disk is an internal error here. This message is not translated.
  if (error.code() == "XX000" && said.contains("could not write init file")) {
    // errors-lint: allow: later versions report disk_full
    return Error(error.kind(), error.message(), codes::kDiskFull).at(error.step());
  }
  // Unlike the message, the name of the server's function is not translated.
  const bool is_of_role = said.contains("for role") || said.contains("InitializeSessionUserId");
  if (error.code() == kTooManyConnections && (is_of_role || said.contains("CheckMyDatabase"))) {
    // errors-lint: allow: the new code distinguishes these limits from max_connections
    return Error(error.kind(),
                 fmt::format("{}: probe this target from fewer daemons, or raise the {}'s CONNECTION LIMIT",
                             error.message(), is_of_role ? "role" : "database"),
                 kPostgresOwnLimit)
        .at(error.step());
  }
  if (error.code() == kTooManyConnections) {
    return error.reworded(
        fmt::format("{}: in PostgreSQL 16 and later, 'reserved_connections' reserves "
                    "connections for roles in pg_use_reserved_connections",
                    error.message()));
  }
  if (error.code() == kNotAuthorized && login_.sslmode == "disable" && said.contains("pg_hba.conf"))
    return net::with_fix(error, net::Mistake::maybe_tls_missing);
  if (error.code() == kNotAuthorized && login_.cert_file.empty() && said.contains("client certificate"))
    return net::with_fix(error, net::Mistake::client_certificate_missing);
  if (error.code() == "28P01" && login_.password.empty()) {
    return error.reworded("the server requires a password, but 'password_file' is not set");
  }
  if (error.code() == "28P01" && !login_.tokens) return net::with_wrong_login_fix(error);
  // With TLS 1.3, the reset can overtake the server's alert.
  if (error.kind() == ErrorKind::refused && !login_.cert_file.empty() && error.code() != "ECONNREFUSED")
    return net::with_fix(error, net::Mistake::maybe_client_certificate_rejected);
  return error.code().empty() ? net::with_fix(error, net::find_tls_mistake(said)) : error;
}

Task<Result<PostgresExchange>> PostgresConnection::talk(std::vector<std::string> statements,
                                                        SteadyTime deadline) {
  auto* const conn = handle_->conn;
  bool queued = PQenterPipelineMode(conn) == 1 && PQpipelineSync(conn) == 1;
  PostgresExchange exchange{.sent = clock_.steady(),
                            .sent_wall = clock_.wall(),
                            .pinged = {},
                            .greeted_by = PQbackendPID(conn),
                            .answers = {}};
  if (PQdb(conn) != login_.database) exchange.other_database = PQdb(conn);
  const auto send = [conn](const std::string& statement) {
    return PQsendQueryParams(conn, statement.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 0) == 1;
  };
  const std::string limits = postgres_limits(deadline - exchange.sent);
  // Only the role and the log position decide whether the server is up. A later statement stops waiting for
  // a lock early enough to leave time for the others.
  constexpr std::size_t kEssentialStatements = 2;
  const auto lock_wait = std::chrono::ceil<std::chrono::milliseconds>((deadline - exchange.sent) / 8);
  const std::string optional_limits = fmt::format("{}, pg_catalog.set_config('lock_timeout', '{}', true)",
                                                  limits, std::max<std::int64_t>(lock_wait.count(), 1));
  {
    // libpq writes at each sync. The first, by which the round trip is timed, has left alone.
    const Cork cork(PQsocket(conn));
    for (std::size_t i = 0; i < statements.size(); ++i) {
      queued = queued && send(i < kEssentialStatements ? limits : optional_limits) && send(statements[i]) &&
               PQpipelineSync(conn) == 1;
    }
  }
  if (!queued) co_return std::unexpected(failure(PQerrorMessage(conn), "could not send the query"));
  const auto flushed = co_await flush(deadline);
  if (!flushed) co_return std::unexpected(flushed.error());
  const auto read = co_await read_answers(statements.size(), exchange, deadline);
  if (!read) co_return std::unexpected(read.error());
  if (PQexitPipelineMode(conn) != 1)
    co_return fail(ErrorKind::protocol, "the server sent more results than expected");
  co_return exchange;
}

Task<Result<void>> PostgresConnection::flush(SteadyTime deadline) {
  auto* const conn = handle_->conn;
  int left = PQflush(conn);
  while (left == 1) {
    const auto came =
        co_await wait_for(PQsocket(conn), stream_descriptor::wait_write, deadline, "sending the query");
    if (!came) co_return std::unexpected(came.error());
    left = PQflush(conn);
  }
  if (left < 0) co_return std::unexpected(failure(PQerrorMessage(conn), "could not send the query"));
  co_return Result<void>();
}

Result<void> PostgresConnection::consume() {
  // What OpenSSL has read of a record and libpq has not, no socket tells of: so all that can be there is
  // read.
  const int times = PQsslInUse(handle_->conn) == 1 ? static_cast<int>(kMostBytes) / kReadAtOnce : 1;
  for (int i = 0; i < times; ++i) {
    if (PQconsumeInput(handle_->conn) != 1) {
      return std::unexpected(failure(PQerrorMessage(handle_->conn), net::kClosedByPeer));
    }
  }
  return {};
}

Task<Result<void>> PostgresConnection::read_answers(std::size_t wanted, PostgresExchange& into,
                                                    SteadyTime deadline) {
  auto* const conn = handle_->conn;
  const int descriptor = PQsocket(conn);
  const auto before = bytes_received(descriptor);
  const Secret masked = confidential_part(login_.password);
  PostgresCollector collector(into, wanted, masked);
  bool at_end = false;  // of what belongs to one statement
  while (true) {
    const auto ready =
        co_await wait_for(descriptor, stream_descriptor::wait_read, deadline, "reading the reply");
    if (!ready) co_return std::unexpected(ready.error());
    if (bytes_received(descriptor) - before > kMostBytes) {
      co_return fail(ErrorKind::too_large, fmt::format("the reply is larger than {} bytes", kMostBytes));
    }
    const auto consumed = consume();
    // After the read, which also takes what has arrived since the wake-up. An earlier time could precede the
    // server's own clock reading, and would look like a clock step.
    collector.note_time(clock_.steady(), clock_.wall());
    while (!collector.complete() && PQisBusy(conn) == 0) {
      const PostgresResult result(PQgetResult(conn));
      if (!result && at_end)
        co_return fail(ErrorKind::protocol, "the server sent fewer results than expected");
      at_end = !result;
      if (!result) continue;
      handle_->note(result.get());
      const auto taken = collector.take(result.get(), PQstatus(conn) == CONNECTION_BAD);
      if (!taken) co_return taken;
    }
    if (collector.complete()) co_return Result<void>();
    if (!consumed) co_return consumed;
  }
}

Task<Result<PostgresTable>> PostgresConnection::command(std::string text, SteadyTime deadline) {
  const auto opened = co_await open(deadline);
  if (!opened) co_return std::unexpected(opened.error());
  auto* const conn = handle_->conn;
  const auto before = bytes_received(PQsocket(conn));
  if (PQsendQuery(conn, text.c_str()) != 1 || PQflush(conn) != 0) {
    co_return std::unexpected(failure(PQerrorMessage(conn), "could not send the query"));
  }
  while (PQisBusy(conn) == 1) {
    const auto ready =
        co_await wait_for(PQsocket(conn), stream_descriptor::wait_read, deadline, "reading the reply");
    if (!ready) co_return std::unexpected(ready.error());
    if (bytes_received(PQsocket(conn)) - before > kMostBytes) {
      co_return fail(ErrorKind::too_large, fmt::format("the reply is larger than {} bytes", kMostBytes));
    }
    const auto consumed = consume();
    if (!consumed && PQisBusy(conn) == 1) co_return std::unexpected(consumed.error());
  }
  const PostgresResult result(PQgetResult(conn));
  if (result && PQresultStatus(result.get()) == PGRES_TUPLES_OK) co_return read_postgres_table(result.get());
  co_return std::unexpected(failure(PQerrorMessage(conn), "the command returned no rows"));
}

}  // namespace qw::probes
