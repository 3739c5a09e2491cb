#include "probes/systems/mysql/mysql_connection.hpp"

#include <errmsg.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <mysql.h>
#include <poll.h>
#include <sys/socket.h>
#include <cstdlib>
#include <cstring>
#include "daemon/base/letters.hpp"
#include "daemon/base/text.hpp"
#include "daemon/net/socket_error.hpp"
#include "probes/common/descriptor_wait.hpp"
#include "probes/common/socket_bytes.hpp"

// The library exports it for plugins, and Debian installs no header that has it.
extern "C" int ma_pvio_register_callback(my_bool add,
                                         void (*after_io)(int, MYSQL*, const unsigned char*, size_t));

namespace qw::probes {
namespace {

/// A set of GTIDs with a thousand servers in it has 60 kB.
constexpr std::size_t kMostMysqlBytes = 1U << 20U;
constexpr std::size_t kMostMysqlRows = 1024, kMostMysqlColumns = 128;
/// A name may lead elsewhere by then; and a login clears the server's count of handshakes that were broken
/// off, as those for its certificate are.
constexpr Nanoseconds kMysqlKept = std::chrono::minutes(10);

bool is_of_the_client(unsigned code) {
  return (code >= CR_MIN_ERROR && code <= CR_MAX_ERROR) || (code >= CER_MIN_ERROR && code <= CER_MAX_ERROR);
}

Error mysql_failure(MYSQL* mysql) {
  const auto code = mysql_errno(mysql);
  if (code == CR_CONNECTION_ERROR || code == CR_CONN_HOST_ERROR)
    return {ErrorKind::refused, "connection refused"};
  auto kind =
      is_of_the_client(code) && code != CR_SSL_CONNECTION_ERROR ? ErrorKind::protocol : ErrorKind::rejected;
  if (code == CR_SERVER_GONE_ERROR || code == CR_SERVER_LOST) kind = ErrorKind::refused;
  return {kind, fmt::format("{} ({})", sanitize(mysql_error(mysql), 300), code)};
}

wire::SqlRow read_mysql_row(MYSQL_RES* result, MYSQL_ROW row) {
  const auto* const lengths = mysql_fetch_lengths(result);
  const auto* const columns = mysql_fetch_fields(result);
  wire::SqlRow out;
  for (std::size_t i = 0; i < std::min<std::size_t>(mysql_num_fields(result), kMostMysqlColumns); ++i) {
    if (row[i] != nullptr)
      out.values[lower_case(std::string_view(columns[i].name).substr(0, 64))].assign(row[i], lengths[i]);
  }
  return out;
}

/// Of the login with TLS that this thread makes: the library's callbacks carry nothing of ours.
struct MysqlHandshake {
  std::string name;  ///< which the certificate must bear
  std::chrono::steady_clock::time_point deadline;
};
thread_local const MysqlHandshake* mysql_handshake = nullptr;

/// Above 0: the socket is ready. Outside a handshake nothing may wait.
int wait_in_handshake(my_socket socket, my_bool reads, int /*timeout*/) {
  if (mysql_handshake == nullptr || bytes_received(socket) > kMostMysqlBytes) return 0;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(mysql_handshake->deadline -
                                                                 std::chrono::steady_clock::now());
  pollfd wanted{socket, static_cast<short>(reads != 0 ? POLLIN : POLLOUT), 0};
  return left.count() > 0 ? ::poll(&wanted, 1, static_cast<int>(left.count())) : 0;
}

/// After each read and write. The library is given an address, and has no option for the name that a
/// certificate must bear: it checks this field, which it fills before it reads the greeting.
void prepare_handshake(int /*mode*/, MYSQL* mysql, const unsigned char* /*bytes*/, size_t /*size*/) {
  if (mysql_handshake == nullptr) return;
  // It leaves the socket blocking, on which OpenSSL would wait for ever.
  ::fcntl(mysql_get_socket(mysql), F_SETFL, O_NONBLOCK);
  if (mysql->host == nullptr || mysql->host == mysql_handshake->name) return;
  // NOLINTNEXTLINE(*-no-malloc): the library frees it so
  std::free(std::exchange(mysql->host, ::strdup(mysql_handshake->name.c_str())));
}

}  // namespace

/// The library runs each call on a stack of its own, which looks at all that is here until the call ends.
struct MysqlConnection::Handle {
  Handle() = default;
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;
  ~Handle() {
    if (mysql == nullptr) return;
    break_off();
    mysql_free_result(result);
    mysql_close(mysql);
  }

  /// On a socket that is shut, whatever is under way ends at once and frees what it holds.
  void break_off() {
    if (awaited != 0 || result != nullptr) ::shutdown(mysql_get_socket(mysql), SHUT_RDWR);
    while (awaited != 0) awaited = go_on(MYSQL_WAIT_TIMEOUT);
  }

  void begin_login(std::uint16_t port) {
    go_on = [this](int ready) { return mysql_real_connect_cont(&connected, mysql, ready); };
    awaited = mysql_real_connect_start(&connected, mysql, text.c_str(), username.c_str(),
                                       &password.reveal().front(), nullptr, port, nullptr, 0);
  }

  /// It blocks, as the library's handshake of TLS does in its non-blocking calls too.
  void log_in_with_tls(std::uint16_t port, const MysqlHandshake& handshake) {
    mysql_handshake = &handshake;
    begin_login(port);
    keep_receive_buffer_small(mysql_get_socket(mysql));
    while (awaited != 0) {
      const bool writes = (awaited & MYSQL_WAIT_WRITE) != 0;
      if (wait_in_handshake(mysql_get_socket(mysql), writes ? 0 : 1, 0) <= 0) break;
      awaited = go_on(writes ? MYSQL_WAIT_WRITE : MYSQL_WAIT_READ);
    }
    break_off();
    mysql_handshake = nullptr;
  }

  MYSQL* mysql = mysql_init(nullptr);
  int awaited = 0;  ///< what the call under way waits for; 0: none is
  std::function<int(int)> go_on;
  std::uint64_t received = 0;  ///< bytes, before the statement
  std::string text, username;
  Secret password;  ///< with a 0 at its end
  MYSQL* connected = nullptr;
  int failed = 0;
  MYSQL_RES* result = nullptr;
  MYSQL_ROW row = nullptr;
};

MysqlConnection::MysqlConnection(const ProbeContext& context, net::HostPort to, config::TlsOptions tls,
                                 Login login)
    : net_(context.net),
      clock_(context.clock),
      to_(std::move(to)),
      name_(to_.print()),
      tls_(std::move(tls)),
      login_(std::move(login)) {}

Task<Result<SqlAnswer>> MysqlConnection::query(std::string statement, SteadyTime deadline) {
  if (handle_ && clock_.steady() - opened_ < kMysqlKept) {
    auto answer = co_await ask(statement, deadline);
    if (answer || answer.error().kind() == ErrorKind::timeout) co_return answer;
  }
  close();
  const auto opened = co_await open(deadline);
  if (!opened) co_return std::unexpected(opened.error());
  co_return co_await ask(std::move(statement), deadline);
}

Task<Result<void>> MysqlConnection::open(SteadyTime deadline) {
  const auto addresses = co_await net_.resolver().resolve(to_.host, deadline);
  if (!addresses) co_return std::unexpected(addresses.error());
  Result<void> opened = fail(ErrorKind::unreachable, "the name has no address");
  for (auto left = std::ssize(*addresses); const auto& address : *addresses) {
    const auto now = clock_.steady();
    opened = co_await open_at(address.to_string(), now + (deadline - now) / left--);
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
  // Its default is too small for OpenSSL and for loading a plugin.
  const std::size_t stack = 256U << 10U;
  const unsigned no = 0;
  const my_bool yes = 1;
  set(MYSQL_OPT_NONBLOCK, &stack);
  set(MYSQL_OPT_MAX_ALLOWED_PACKET, &kMostMysqlBytes);
  // A server may ask for any of our files, or for the password in the clear.
  set(MYSQL_OPT_LOCAL_INFILE, &no);
  set(MARIADB_OPT_RESTRICTED_AUTH,
      "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519");
  if (!tls_.enabled) return;
  [[maybe_unused]] static const int kRegistered = ma_pvio_register_callback(1, &prepare_handshake);
  mysql_optionsv(handle.mysql, MARIADB_OPT_IO_WAIT, &wait_in_handshake);
  set(MYSQL_OPT_SSL_ENFORCE, &yes);
  set_file(MYSQL_OPT_SSL_CERT, tls_.cert_file);
  set_file(MYSQL_OPT_SSL_KEY, tls_.key_file);
  if (tls_.insecure_skip_verify) return;
  set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &yes);
  set_file(MYSQL_OPT_SSL_CA, tls_.ca_file);
}

Task<Result<void>> MysqlConnection::open_at(std::string address, SteadyTime deadline) {
  auto handle = std::make_shared<Handle>();
  auto& h = *handle;
  if (h.mysql == nullptr) co_return fail(ErrorKind::internal, "no memory for a connection");
  set_options(h);
  h.text = std::move(address);
  h.username = login_.username;
  h.password = Secret(std::string(login_.password.value.reveal()) + '\0');
  Result<void> done;
  if (tls_.enabled) {
    const MysqlHandshake handshake{tls_.server_name.empty() ? to_.host : tls_.server_name,
                                   std::chrono::steady_clock::now() + (deadline - clock_.steady())};
    done = co_await turns_->run(
        [handle, handshake, port = to_.port] { handle->log_in_with_tls(port, handshake); });
    if (h.connected == nullptr && clock_.steady() >= deadline)
      done = fail(ErrorKind::timeout, "timed out while connecting");
  } else {
    h.begin_login(to_.port);
    done = co_await finish_call(h, deadline, "connecting");
  }
  if (!done) co_return done;
  if (h.connected == nullptr) co_return std::unexpected(mysql_failure(h.mysql));
  if (tls_.enabled && mysql_get_ssl_cipher(h.mysql) == nullptr)
    co_return fail(ErrorKind::rejected, "the server has no TLS: give it a certificate, or take 'tls' out");
  greeting_ = sanitize(mysql_get_server_info(h.mysql));
  handle_ = std::move(handle);
  opened_ = clock_.steady();
  co_return done;
}

Task<Result<void>> MysqlConnection::finish_call(Handle& handle, SteadyTime deadline, std::string_view doing) {
  using Descriptor = asio::posix::stream_descriptor;
  while (true) {
    const int socket = mysql_get_socket(handle.mysql);
    if (bytes_received(socket) > handle.received + kMostMysqlBytes)
      co_return fail(ErrorKind::too_large, "the answer has more than 1 MiB");
    if (handle.awaited == 0) co_return Result<void>();
    const bool writes = (handle.awaited & MYSQL_WAIT_WRITE) != 0;
    const auto ready = co_await wait_for_descriptor(
        net_, clock_, socket, writes ? Descriptor::wait_write : Descriptor::wait_read, deadline, doing);
    if (!ready) co_return std::unexpected(ready.error());
    if (writes) keep_receive_buffer_small(socket);
    handle.awaited = handle.go_on(writes ? MYSQL_WAIT_WRITE : MYSQL_WAIT_READ);
  }
}

/// The handle is put back only after a whole answer.
Task<Result<SqlAnswer>> MysqlConnection::ask(std::string statement, SteadyTime deadline) {
  auto handle = std::exchange(handle_, nullptr);
  auto& h = *handle;
  h.text = std::move(statement);
  h.received = bytes_received(mysql_get_socket(h.mysql));
  h.go_on = [&h](int ready) { return mysql_real_query_cont(&h.failed, h.mysql, ready); };
  SqlAnswer answer;
  answer.begin(clock_);
  h.awaited = mysql_real_query_start(&h.failed, h.mysql, h.text.data(), h.text.size());
  auto done = co_await finish_call(h, deadline, "reading the answer");
  if (!done) co_return std::unexpected(done.error());
  if (h.failed == 0) h.result = mysql_use_result(h.mysql);
  h.go_on = [&h](int ready) { return mysql_fetch_row_cont(&h.row, h.result, ready); };
  while (h.result != nullptr) {
    if (answer.rows->size() > kMostMysqlRows)
      co_return fail(ErrorKind::too_large, "the answer has more than 1,024 rows");
    h.awaited = mysql_fetch_row_start(&h.row, h.result);
    done = co_await finish_call(h, deadline, "reading the answer");
    if (!done) co_return std::unexpected(done.error());
    if (h.row == nullptr) {
      mysql_free_result(std::exchange(h.result, nullptr));
    } else {
      answer.rows->push_back(read_mysql_row(h.result, h.row));
    }
  }
  answer.end(clock_);
  if (is_of_the_client(mysql_errno(h.mysql))) co_return std::unexpected(mysql_failure(h.mysql));
  if (mysql_errno(h.mysql) != 0) answer.rows = std::unexpected(mysql_failure(h.mysql));
  handle_ = std::move(handle);
  co_return answer;
}

}  // namespace qw::probes
