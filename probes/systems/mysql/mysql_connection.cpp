#include "probes/systems/mysql/mysql_connection.hpp"

#include <errmsg.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <mysql.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <system_error>
#include <utility>
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/library_verification.hpp"
#include "daemon/core/net/socket_error.hpp"
#include "daemon/core/net/trust_store.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/connections/descriptor_wait.hpp"
#include "probes/common/connections/socket_bytes.hpp"
#include "probes/common/login/sigv4.hpp"
#include "probes/systems/mysql/mysql_members.hpp"

// The library exports it for plugins, and Debian installs no header that has it.
extern "C" int ma_pvio_register_callback(my_bool add,
                                         void (*after_io)(int, MYSQL*, const unsigned char*, size_t));

namespace qw::probes {
namespace {

/// A set of GTIDs with a thousand servers in it has 60 kB.
constexpr std::size_t kMaxMysqlBytes = 1U << 20U;
constexpr std::size_t kMaxMysqlRows = 1024, kMaxMysqlColumns = 128;
/// The host name may resolve to another address by then. A login also resets the server's count of aborted
/// handshakes, which includes those of the certificate check.
constexpr Nanoseconds kMysqlKept = std::chrono::minutes(10);
/// A login that times out is an aborted handshake too, but it may be an outage whose end we want to see.
constexpr Backoff::Policy kSlowLoginBackoff{20, std::chrono::seconds(5), std::chrono::minutes(5)};

/// Wrong credentials, an account that is locked or expired, a host that is blocked or not allowed, or TLS
/// that is required. "Too many connections" and the like are outages and are not listed.
constexpr std::array kMysqlLoginErrors{1045U, 1129U, 1130U, 1251U, 1698U, 1862U,
                                       3118U, 3159U, 3955U, 4150U, 4151U};
constexpr unsigned kBadHandshake = 1043, kAccessDenied = 1045, kUserLimitReached = 1226,
                   kInsecureTransport = 3159;

/// An account with REQUIRE SSL or REQUIRE X509 gives the same error as a wrong password.
Error with_login_fix(const Error& denied, const Login& login, const config::TlsOptions& tls,
                     bool is_encrypted, bool is_tls_off) {
  if (login.password.value.empty()) return net::with_missing_login_fix(denied, "'password_file'");
  std::optional<net::Mistake> other_cause;
  if (is_tls_off) other_cause = net::Mistake::maybe_tls_missing;
  if (is_encrypted && tls.cert_file.value.empty())
    other_cause = net::Mistake::maybe_client_certificate_missing;
  return net::with_wrong_login_fix(denied, net::kPasswordKeys, other_cause);
}

bool is_of_the_client(unsigned code) {
  return (code >= CR_MIN_ERROR && code <= CR_MAX_ERROR) || (code >= CER_MIN_ERROR && code <= CER_MAX_ERROR);
}

std::optional<net::Mistake> find_mistake(unsigned code, std::string_view text,
                                         const config::TlsOptions& tls) {
  // With TLS 1.3, the server refuses a certificate after the handshake, and its reset can overtake its alert.
  const bool is_lost = (code == CR_SERVER_LOST || code == CR_SERVER_GONE_ERROR) && !text.contains("initial");
  const bool is_reset = is_lost || text.contains("reset by peer") || text.contains("Broken pipe");
  if (is_of_the_client(code) && is_reset && !tls.cert_file.value.empty())
    return net::Mistake::maybe_client_certificate_rejected;
  return code == CR_SSL_CONNECTION_ERROR ? net::find_tls_mistake(text) : std::nullopt;
}

/// The name of a stalled handshake in the connection limit, which then admits a login in plain text.
constexpr std::string_view kMysqlTlsRequest = "TLS handshake";

/// Kept across a change of members, so that a hung server does not get further connections.
struct MysqlConnectionLimit : net::ConnectionLimit {
  explicit MysqlConnectionLimit(const Clock& clock) : net::ConnectionLimit(clock, Mode::strict) {}
};

ErrorStep mysql_login_step(unsigned code) {
  if (code == CR_CONNECTION_ERROR || code == CR_CONN_HOST_ERROR) return ErrorStep::connect;
  return code == CR_SSL_CONNECTION_ERROR ? ErrorStep::tls : ErrorStep::login;
}

/// A server that is full, or has blocked our host, sends an error instead of its greeting. With TLS enabled,
/// the library turns that into a failure to connect, whose text ends with "cannot be verified: 1040 - Too
/// many...".
std::pair<unsigned, std::string> mysql_login_error(MYSQL* mysql) {
  constexpr std::string_view kUnverified = "cannot be verified: ";
  const std::string_view text = mysql_error(mysql);
  const auto begin = text.find(kUnverified);
  if (mysql_errno(mysql) != CR_CONNECTION_ERROR || begin == std::string_view::npos)
    return {mysql_errno(mysql), std::string(text)};
  const auto original = text.substr(begin + kUnverified.size());
  unsigned code = CR_UNKNOWN_ERROR;
  std::from_chars(original.data(), original.data() + original.size(), code);
  constexpr std::string_view kSeparator = " - ";
  const auto end = original.find(kSeparator);
  return {code,
          std::string(end == std::string_view::npos ? original : original.substr(end + kSeparator.size()))};
}

bool is_socket_connected(int socket) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  return ::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) == 0;
}

/// Returns the pending error of a socket, and clears it.
int take_socket_error(int socket) {
  int number = 0;
  socklen_t size = sizeof number;
  return ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &number, &size) == 0 ? number : 0;
}

/// The library has one code for every failure to connect, but only a refusal shows that a server has stopped.
/// `number` is 0 if connect() failed immediately. The library's text then ends with the errno in parentheses.
Error mysql_connect_failure(std::string_view text, int number, bool is_local) {
  if (const auto open = text.rfind('('); number == 0 && open != std::string_view::npos)
    std::from_chars(text.data() + open + 1, text.data() + text.size(), number);
  if (number == 0) return {ErrorKind::unreachable, "cannot connect to the server"};
  if (!is_local || (number != ENOENT && number != EACCES)) return net::system_error(number);
  return {number == ENOENT ? ErrorKind::refused : ErrorKind::rejected,
          "cannot connect to the socket: " + std::generic_category().message(number),
          net::errno_name(number)};
}

Error mysql_failure(unsigned code, std::string_view text, const Secret& password) {
  auto kind =
      is_of_the_client(code) && code != CR_SSL_CONNECTION_ERROR ? ErrorKind::protocol : ErrorKind::rejected;
  if (code == CR_SERVER_GONE_ERROR || code == CR_SERVER_LOST) kind = ErrorKind::refused;
  const bool expired = code == CR_SSL_CONNECTION_ERROR && text.contains("certificate has expired");
  return {kind, fmt::format("{} ({})", mask_secrets(text, confidential_part(password), 300), code),
          expired ? std::string(codes::kCertificateExpired) : std::to_string(code)};
}

/// After the login, the library reports a connection that was lost under TLS as a TLS error.
Error mysql_statement_failure(MYSQL* mysql, const Secret& password) {
  if (mysql_errno(mysql) == CR_SSL_CONNECTION_ERROR)
    return mysql_failure(CR_SERVER_LOST, "Lost connection to server during query", password);
  return mysql_failure(mysql_errno(mysql), mysql_error(mysql), password);
}

/// The library verifies after the handshake, and cannot verify a chain without the name. Version 3.4.10 does
/// so whenever it has a CA file, which it has already loaded at this point.
void skip_connector_verification(MYSQL* mysql) {
  const my_bool no = 0;
  mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &no);
  mysql_options(mysql, MYSQL_OPT_SSL_CA, nullptr);
  mysql_options(mysql, MYSQL_OPT_SSL_CAPATH, nullptr);
}

std::uint64_t bytes_waiting(int socket) {
  int count = 0;
  return ::ioctl(socket, FIONREAD, &count) == 0 ? static_cast<std::uint64_t>(count) : 0;
}

/// Makes the descriptor refer to an unconnected socket. Unlike shutdown(), this does not affect its
/// duplicates.
bool detach_socket(int socket) {
  const int unconnected = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (unconnected < 0) return false;
  const bool done = ::dup3(unconnected, socket, O_CLOEXEC) >= 0;
  ::close(unconnected);
  return done;
}

wire::SqlRow read_mysql_row(MYSQL_RES* result, MYSQL_ROW row) {
  const auto* const lengths = mysql_fetch_lengths(result);
  const auto* const columns = mysql_fetch_fields(result);
  wire::SqlRow out;
  for (std::size_t i = 0; i < std::min<std::size_t>(mysql_num_fields(result), kMaxMysqlColumns); ++i) {
    if (row[i] != nullptr)
      out.values[lower_case(std::string_view(columns[i].name).substr(0, 64))].assign(row[i], lengths[i]);
  }
  return out;
}

bool connector_uses_openssl() {
  const char* library = nullptr;
  mariadb_get_infov(nullptr, MARIADB_TLS_LIBRARY, &library);
  return library != nullptr && std::string_view(library).starts_with("OpenSSL");
}

/// This thread's login with TLS. The library's callbacks have no argument for user data.
struct MysqlHandshake {
  std::string name;  ///< expected in the certificate
  std::chrono::steady_clock::time_point deadline;
  int* stalled;  ///< receives a duplicate of the socket if the deadline passes
};
thread_local const MysqlHandshake* mysql_handshake = nullptr;

/// Returns a positive number if the socket is ready. Never waits outside a handshake.
int wait_in_handshake(my_socket socket, my_bool reads, int /*timeout*/) {
  if (mysql_handshake == nullptr || bytes_received(socket) > kMaxMysqlBytes) return 0;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(mysql_handshake->deadline -
                                                                 std::chrono::steady_clock::now());
  pollfd watched{socket, static_cast<short>(reads != 0 ? POLLIN : POLLOUT), 0};
  const int ready = left.count() > 0 ? ::poll(&watched, 1, static_cast<int>(left.count())) : 0;
  if (ready == 0 && *mysql_handshake->stalled < 0) *mysql_handshake->stalled = duplicate_socket(socket);
  return ready;
}

/// Called after each read and write. The library connects to an address and has no option for the expected
/// certificate name. It checks `host`, which it sets before it reads the greeting.
void prepare_handshake(int /*mode*/, MYSQL* mysql, const unsigned char* /*bytes*/, size_t /*size*/) {
  if (mysql_handshake == nullptr) return;
  // The library leaves the socket blocking, so OpenSSL could wait forever.
  ::fcntl(mysql_get_socket(mysql), F_SETFL, O_NONBLOCK);
  if (mysql->host == nullptr || mysql->host == mysql_handshake->name) return;
  // NOLINTNEXTLINE(*-no-malloc): the library calls free() on it
  std::free(std::exchange(mysql->host, ::strdup(mysql_handshake->name.c_str())));
}

}  // namespace

std::string_view mysql_statement_name(std::string_view statement) {
  return statement.substr(0, std::min(statement.find(" WHERE"), statement.find(" VALUES")));
}

/// The library runs each call on a separate stack, and uses these members until the call ends.
struct MysqlConnection::Handle {
  Handle() = default;
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;
  ~Handle() {
    if (stalled >= 0) ::close(stalled);
    if (mysql == nullptr) return;
    break_off();
    mysql_free_result(result);
    mysql_close(mysql);
    net::clear_tls_errors();
  }

  /// Once the socket is shut down, a pending call ends immediately and frees its resources.
  void break_off() {
    if (awaited == 0 && result == nullptr) return;
    // After a shutdown, ConnectionLimit could not see whether the server still holds a Unix socket.
    if (!is_local || !detach_socket(mysql_get_socket(mysql))) ::shutdown(mysql_get_socket(mysql), SHUT_RDWR);
    while (awaited != 0) awaited = go_on(MYSQL_WAIT_TIMEOUT);
  }

  void begin_login(std::uint16_t port) {
    go_on = [this, is_first = true](int ready) mutable {
      // The library would discard the result of connect(). A timeout makes it give up without that result.
      if (std::exchange(is_first, false) && ready == MYSQL_WAIT_WRITE)
        connect_error = take_socket_error(mysql_get_socket(mysql));
      return mysql_real_connect_cont(&connected, mysql, connect_error != 0 ? MYSQL_WAIT_TIMEOUT : ready);
    };
    awaited = mysql_real_connect_start(&connected, mysql, is_local ? "localhost" : text.c_str(),
                                       username.c_str(), &password.reveal().front(), nullptr, port,
                                       is_local ? text.c_str() : nullptr, 0);
  }

  /// Blocks, because the library's TLS handshake blocks even in its non-blocking calls.
  void log_in_with_tls(std::uint16_t port, const MysqlHandshake& handshake) {
    mysql_handshake = &handshake;
    begin_login(port);
    keep_receive_buffer_small(mysql_get_socket(mysql));
    while (awaited != 0) {
      const bool writes = (awaited & MYSQL_WAIT_WRITE) != 0;
      if (wait_in_handshake(mysql_get_socket(mysql), writes ? 0 : 1, 0) <= 0) break;
      awaited = go_on(writes ? MYSQL_WAIT_WRITE : MYSQL_WAIT_READ);
    }
    // Only in the TLS handshake does the library wait, and give up, by itself.
    stalled_in_tls = stalled >= 0 && awaited == 0;
    break_off();
    mysql_handshake = nullptr;
  }

  /// Whether the login has reached the TLS handshake. The library removes the flag if the server lacks it.
  bool has_begun_tls() const { return (mysql->client_flag & mysql->server_capabilities & CLIENT_SSL) != 0; }

  bool with_tls = false;  ///< if the server offers it
  net::LibraryTrust trust;
  std::optional<net::LibraryVerification> verification;
  MYSQL* mysql = mysql_init(nullptr);
  int awaited = 0;  ///< what the pending call waits for; 0: no call is pending
  std::function<int(int)> go_on;
  std::uint64_t received = 0;     ///< bytes, before the statement
  bool is_local = false;          ///< a Unix socket, whose bytes the kernel does not count
  std::uint64_t local_bytes = 0;  ///< a lower bound, since the statement was sent
  std::string text, username;
  Secret password;  ///< ends with a NUL
  MYSQL* connected = nullptr;
  int connect_error = 0;  ///< an errno
  int stalled = -1;       ///< see MysqlHandshake
  bool stalled_in_tls = false;
  int failed = 0;
  MYSQL_RES* result = nullptr;
  MYSQL_ROW row = nullptr;
};

struct MysqlConnection::Backoffs {
  Backoff handshakes{kMysqlHandshakeBackoff}, logins{Backoff::kLogin}, slow_logins{kSlowLoginBackoff};

  std::array<Backoff*, 3> all() { return {&handshakes, &logins, &slow_logins}; }
};

MysqlConnection::MysqlConnection(const ProbeContext& context, net::HostPort to, MysqlTls tls, Login login,
                                 std::shared_ptr<LoginTokens> tokens)
    : net_(context.net),
      clock_(context.clock),
      to_(std::move(to)),
      name_(mysql_member_name(to_)),
      tls_(is_unix_socket(to_) ? config::TlsOptions() : std::move(tls.required)),
      login_(std::move(login)),
      verifies_name_(tls.verifies_name),
      tls_preference_(tls.is_preferred && !is_unix_socket(to_)
                          ? std::make_shared<TlsPreference>(context.clock, name_, kMysqlHandshakeBackoff)
                          : nullptr),
      tokens_(std::move(tokens)),
      limit_(context.memory.keep<MysqlConnectionLimit>(name_, context.clock)),
      backoffs_(std::make_shared<Backoffs>()),
      write_backoffs_(std::make_shared<Backoffs>()) {}

MysqlConnection MysqlConnection::for_writes() const {
  auto other = *this;
  other.close();
  other.may_renew_ = true;
  other.backoffs_ = write_backoffs_;
  other.turns_ = std::make_shared<HandshakeTurns>();
  return other;
}

MysqlConnection MysqlConnection::for_logins() const {
  auto other = for_writes();
  other.backoffs_ = std::make_shared<Backoffs>();
  return other;
}

Task<Result<void>> MysqlConnection::check_login(std::shared_ptr<MysqlConnection> self, SteadyTime deadline) {
  const auto opened = co_await self->open("connection check", deadline);
  self->close();
  co_return opened;
}

Task<Result<void>> MysqlConnection::connect_for(std::string statement, SteadyTime deadline) {
  if (handle_ && clock_.steady() - opened_ < kMysqlKept)
    return limit_->admit(peer_, std::move(statement), deadline);
  close();
  return open(std::move(statement), deadline);
}

Task<Result<SqlAnswer>> MysqlConnection::query(std::string statement, SteadyTime deadline) {
  if (handle_ && (!may_renew_ || clock_.steady() - opened_ < kMysqlKept)) {
    const auto admitted = co_await limit_->admit(peer_, statement, deadline);
    if (!admitted) co_return std::unexpected(admitted.error());
    auto answer = co_await execute(statement, deadline);
    if (answer || answer.error().kind() == ErrorKind::timeout) co_return answer;
  }
  close();
  const auto opened = co_await open(statement, deadline);
  if (!opened) co_return std::unexpected(opened.error());
  co_return co_await execute(std::move(statement), deadline);
}

Task<Result<void>> MysqlConnection::open(std::string statement, SteadyTime deadline) {
  for (const auto* backoff : backoffs_->all()) {
    if (const auto due = backoff->check(clock_.steady()); !due) co_return due;
  }
  if (is_unix_socket(to_)) {
    const auto opened =
        co_await open_at(std::string(net::ConnectionLimit::kUnixSocket), std::move(statement), deadline);
    co_return opened;
  }

  if (tokens_) {
    auto token = co_await tokens_->get(to_, deadline);
    if (!token) co_return fail_at(ErrorStep::login, token.error());
    login_.password.value = std::move(*token);
  }

  const auto addresses = co_await net_.resolver().resolve(to_.host, deadline);
  if (!addresses) co_return std::unexpected(addresses.error());
  Result<void> opened =
      fail_at(ErrorStep::resolve, Error(ErrorKind::unreachable, "the host name has no address"));
  for (auto left = std::ssize(*addresses); const auto& address : *addresses) {
    const auto now = clock_.steady();
    opened = co_await open_at(address.to_string(), statement, now + (deadline - now) / left--);
    if (opened || opened.error().kind() == ErrorKind::rejected) break;
  }
  co_return opened;
}

void MysqlConnection::set_options(Handle& handle) const {
  const auto set = [&handle](mysql_option option, const void* value) {
    mysql_options(handle.mysql, option, value);
  };
  const auto set_file = [&set](mysql_option option, const config::Path& path) {
    if (!path.value.empty()) set(option, path.value.c_str());
  };
  // The default stack is too small for OpenSSL and for loading a plugin.
  const std::size_t stack = 256U << 10U;
  const unsigned no = 0;
  const my_bool yes = 1;
  set(MYSQL_OPT_NONBLOCK, &stack);
  set(MYSQL_OPT_MAX_ALLOWED_PACKET, &kMaxMysqlBytes);
  // By default, a server may request any local file, or the password in clear text.
  set(MYSQL_OPT_LOCAL_INFILE, &no);
  std::string plugins = "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519";
  // verify-ca is not enough: any server with a certificate from the same CA would receive the password.
  if (is_server_verified()) plugins += ",mysql_clear_password";
  set(MARIADB_OPT_RESTRICTED_AUTH, plugins.c_str());
  // This option also makes the library refuse a server that does not offer TLS. It stays on until
  // LibraryVerification has accepted the certificate.
  const my_bool verifies = tls_.enabled && !tls_.insecure_skip_verify ? 1 : 0;
  set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies);

  if (!handle.with_tls) return;
  [[maybe_unused]] static const int kRegistered = ma_pvio_register_callback(1, &prepare_handshake);
  mysql_optionsv(handle.mysql, MARIADB_OPT_IO_WAIT, &wait_in_handshake);
  set(MYSQL_OPT_SSL_ENFORCE, &yes);
  set_file(MYSQL_OPT_SSL_CERT, tls_.cert_file);
  set_file(MYSQL_OPT_SSL_KEY, tls_.key_file);
  const auto on_accepted = [mysql = handle.mysql] { skip_connector_verification(mysql); };
  if (verifies == 0) {
    if (!connector_uses_openssl()) return;
    // Without CAs of its own, the library parses the system's bundle at each login, which takes 70 ms.
    set(MYSQL_OPT_SSL_CAPATH, "/dev/null");
    handle.verification = net::LibraryVerification::disabled(on_accepted);
    return;
  }
  handle.verification.emplace(verifies_name_ ? server_name() : "", on_accepted);
  if (!connector_uses_openssl()) return set_file(MYSQL_OPT_SSL_CA, tls_.ca_file);
  handle.trust = net::LibraryTrust(tls_.ca_file.value);
  if (!handle.trust.file().empty()) set(MYSQL_OPT_SSL_CA, handle.trust.file().c_str());
}

Task<Result<void>> MysqlConnection::open_at(std::string address, std::string statement, SteadyTime deadline) {
  const TlsPreference::Attempt attempt = [&](bool with_tls) {
    return log_in(with_tls, address, statement, deadline);
  };
  if (tls_preference_) co_return co_await tls_preference_->connect(attempt);
  const auto outcome = co_await attempt(tls_.enabled);
  co_return outcome.result;
}

Task<TlsPreference::Outcome> MysqlConnection::log_in(bool with_tls, std::string address,
                                                     std::string statement, SteadyTime deadline) {
  const bool has_stalled = with_tls && limit_->is_hanging(kMysqlTlsRequest);
  const auto admitted =
      co_await limit_->admit(address, has_stalled ? std::string(kMysqlTlsRequest) : statement, deadline);
  if (!admitted) co_return TlsPreference::Outcome{admitted};
  auto handle = std::make_shared<Handle>();
  auto& h = *handle;
  if (h.mysql == nullptr)
    co_return TlsPreference::Outcome{fail(ErrorKind::internal, "not enough memory for a connection")};
  h.with_tls = with_tls;
  set_options(h);
  peer_ = std::move(address);
  h.is_local = is_unix_socket(to_);
  h.text = h.is_local ? to_.host : peer_;
  h.username = login_.username;
  h.password = Secret(std::string(login_.password.value.reveal()) + '\0');

  const auto done = co_await finish_login(handle, std::move(statement), deadline);
  if (!done) co_return TlsPreference::Outcome{done, h.stalled_in_tls};
  *lane_ = HandshakeTurns::Lane::healthy;
  if (h.connected == nullptr) co_return login_failed(h);

  for (auto* backoff : backoffs_->all()) backoff->succeeded();
  if (tls_.enabled && mysql_get_ssl_cipher(h.mysql) == nullptr) {
    const Error unsupported(ErrorKind::rejected, "the server does not support TLS");
    co_return TlsPreference::Outcome{
        fail_at(ErrorStep::tls, net::with_fix(unsupported, net::Mistake::tls_unwanted))};
  }
  if (!h.is_local) net::enable_keepalive(mysql_get_socket(h.mysql));
  greeting_ = sanitize(mysql_get_server_info(h.mysql));
  handle_ = std::move(handle);
  opened_ = clock_.steady();
  co_return TlsPreference::Outcome{};
}

/// Succeeds if the library has finished in time, whatever its result.
Task<Result<void>> MysqlConnection::finish_login(std::shared_ptr<Handle> handle, std::string statement,
                                                 SteadyTime deadline) {
  auto& h = *handle;
  Result<void> done;
  if (h.with_tls) {
    const MysqlHandshake handshake{
        server_name(), std::chrono::steady_clock::now() + (deadline - clock_.steady()), &h.stalled};
    const auto turn = [handle, handshake, port = to_.port] {
      const auto with_trust = [&] { handle->trust.run([&] { handle->log_in_with_tls(port, handshake); }); };
      handle->verification ? handle->verification->run(with_trust) : with_trust();
    };
    // The server counts a login that we abort, so none begins just before its deadline.
    done = co_await turns_->run(turn, *lane_, deadline - ((deadline - clock_.steady()) / 4));
    if (h.connected == nullptr && h.stalled >= 0) {
      const int socket = std::exchange(h.stalled, -1);
      co_return std::unexpected(h.stalled_in_tls
                                    ? login_timed_out(socket, std::string(kMysqlTlsRequest),
                                                      stalled_handshake(tls_preference_ != nullptr))
                                    : login_timed_out(socket, std::move(statement),
                                                      {ErrorKind::timeout, "timed out while connecting"}));
    }
  } else {
    h.begin_login(to_.port);
    done = co_await finish_call(h, deadline, "connecting");
    if (!done && done.error().kind() == ErrorKind::timeout)
      co_return std::unexpected(
          login_timed_out(duplicate_socket(mysql_get_socket(h.mysql)), std::move(statement), done.error()));
  }
  if (!done) co_return fail_at(ErrorStep::login, done.error());
  co_return done;
}

Error MysqlConnection::login_timed_out(int socket, std::string statement, const Error& cause) {
  *lane_ = HandshakeTurns::Lane::hanging;
  const bool greeted = bytes_received(socket) > 0;
  auto timeout = cause.at(greeted || is_socket_connected(socket) ? ErrorStep::login : ErrorStep::connect);
  // Without a greeting, the host is down or the server is frozen, which the connection limit covers.
  if (greeted) backoffs_->slow_logins.failed(timeout, clock_.steady());
  limit_->abandon(socket, std::move(statement), timeout);
  return timeout;
}

TlsPreference::Outcome MysqlConnection::login_failed(Handle& handle) {
  auto [code, text] = mysql_login_error(handle.mysql);
  if (handle.verification && !handle.verification->failure().empty()) {
    code = CR_SSL_CONNECTION_ERROR;
    text = "TLS/SSL error: " + handle.verification->failure();
  }
  if (mysql_login_step(code) == ErrorStep::connect)
    return {fail_at(ErrorStep::connect, mysql_connect_failure(text, handle.connect_error, handle.is_local))};
  auto error = mysql_failure(code, text, login_.password.value).at(mysql_login_step(code));
  const bool is_broken_off =
      code == CR_SSL_CONNECTION_ERROR || code == kBadHandshake || error.kind() == ErrorKind::refused;
  if (tls_preference_ && handle.has_begun_tls() && is_broken_off) return {std::unexpected(error), true};

  const bool is_tls_off = !tls_.enabled && !tls_preference_;
  if (code == kAccessDenied && !tokens_)
    error = with_login_fix(error, login_, tls_, handle.has_begun_tls(), is_tls_off);
  if (code == kInsecureTransport && is_tls_off) error = net::with_fix(error, net::Mistake::tls_missing);
  if (code == kUserLimitReached)
    error =
        error.reworded(error.message() + ": probe this target from fewer daemons, or raise the user's limit");
  error = net::with_fix(error, find_mistake(code, text, tls_));
  if (std::ranges::count(kMysqlLoginErrors, code) > 0) {
    backoffs_->logins.failed(error, clock_.steady());
    if (tokens_) tokens_->rejected();
  }
  if ((!is_of_the_client(code) && code != kBadHandshake) || error.kind() == ErrorKind::refused)
    return {std::unexpected(error),
            !handle.with_tls && (code == kAccessDenied || code == kInsecureTransport)};

  // The handshake was aborted, over a certificate or an authentication plugin that we do not allow.
  auto message = error.message();
  // The library's message names the wrong plugin.
  if (code == CR_PLUGIN_NOT_ALLOWED) {
    message = fmt::format("the server requests an authentication plugin that is not allowed ({}){}", code,
                          is_server_verified()
                              ? ""
                              : ": mysql_clear_password is allowed only with 'tls' and sslmode verify-full");
  }
  error = error.reworded(message +
                         "; retries slow down so that the server does not block this host (restart "
                         "quorumwatch to retry now)");
  backoffs_->handshakes.failed(error, clock_.steady());
  return {std::unexpected(error)};
}

Task<Result<void>> MysqlConnection::finish_statement(Handle& handle, SteadyTime deadline) {
  const auto done = co_await finish_call(handle, deadline, "reading the reply");
  if (done) co_return done;
  // The server's thread for a cancelled write keeps waiting too.
  const bool is_cancelled_write = done.error().kind() == ErrorKind::canceled && backoffs_ == write_backoffs_;
  if (!is_cancelled_write && done.error().kind() != ErrorKind::timeout) co_return done;

  *lane_ = HandshakeTurns::Lane::hanging;
  const auto timeout = net::deadline_error("reading the reply")
                           .within(mysql_statement_name(handle.text))
                           .at(ErrorStep::request);
  limit_->abandon(duplicate_socket(mysql_get_socket(handle.mysql)), handle.text, timeout);
  co_return std::unexpected(is_cancelled_write ? done.error() : timeout);
}

Task<Result<void>> MysqlConnection::finish_call(Handle& handle, SteadyTime deadline, std::string_view doing) {
  using Descriptor = asio::posix::stream_descriptor;
  while (true) {
    const int socket = mysql_get_socket(handle.mysql);
    if (bytes_received(socket) + handle.local_bytes > handle.received + kMaxMysqlBytes)
      co_return fail(ErrorKind::too_large, "the reply is larger than 1 MiB");
    if (handle.awaited == 0) co_return Result<void>();
    const bool writes = (handle.awaited & MYSQL_WAIT_WRITE) != 0;
    const auto ready = co_await wait_for_descriptor(
        net_, socket, writes ? Descriptor::wait_write : Descriptor::wait_read, deadline, doing);
    if (!ready) co_return std::unexpected(ready.error());
    if (writes) keep_receive_buffer_small(socket);
    if (handle.is_local) handle.local_bytes += bytes_waiting(socket);
    net::clear_tls_errors();
    handle.awaited = handle.go_on(writes ? MYSQL_WAIT_WRITE : MYSQL_WAIT_READ);
  }
}

/// The handle is put back only after a complete reply.
Task<Result<SqlAnswer>> MysqlConnection::execute(std::string statement, SteadyTime deadline) {
  auto handle = std::exchange(handle_, nullptr);
  auto& h = *handle;
  h.text = std::move(statement);
  h.received = bytes_received(mysql_get_socket(h.mysql));
  h.local_bytes = 0;
  h.go_on = [&h](int ready) { return mysql_real_query_cont(&h.failed, h.mysql, ready); };
  SqlAnswer answer;
  answer.begin(clock_);
  net::clear_tls_errors();
  h.awaited = mysql_real_query_start(&h.failed, h.mysql, h.text.data(), h.text.size());
  auto done = co_await finish_statement(h, deadline);
  if (!done) co_return std::unexpected(done.error());

  if (h.failed == 0) h.result = mysql_use_result(h.mysql);
  h.go_on = [&h](int ready) { return mysql_fetch_row_cont(&h.row, h.result, ready); };
  std::uint64_t kept = 0;
  while (h.result != nullptr) {
    if (answer.rows->size() > kMaxMysqlRows)
      co_return fail(ErrorKind::too_large, "the reply has more than 1,024 rows");
    net::clear_tls_errors();
    h.awaited = mysql_fetch_row_start(&h.row, h.result);
    done = co_await finish_statement(h, deadline);
    if (!done) co_return std::unexpected(done.error());
    if (h.row == nullptr) {
      mysql_free_result(std::exchange(h.result, nullptr));
    } else {
      answer.rows->push_back(read_mysql_row(h.result, h.row));
      for (const auto& [column, value] : answer.rows->back().values) kept += value.size();
      h.local_bytes = h.is_local ? std::max(h.local_bytes, kept) : 0;
    }
  }

  answer.end(clock_);
  if (is_of_the_client(mysql_errno(h.mysql)))
    co_return std::unexpected(mysql_statement_failure(h.mysql, login_.password.value));
  if (mysql_errno(h.mysql) != 0)
    answer.rows = std::unexpected(mysql_statement_failure(h.mysql, login_.password.value));
  handle_ = std::move(handle);
  co_return answer;
}

}  // namespace qw::probes
