#pragma once
#include <memory>
#include "daemon/core/net/connection_limit.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/connections/backoff.hpp"
#include "probes/common/connections/handshake_turns.hpp"
#include "probes/common/connections/sql_answer.hpp"
#include "probes/common/connections/tls_preference.hpp"
#include "probes/common/login/login_tokens.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// After max_connect_errors (100) aborted handshakes without a successful login in between, the server blocks
/// every client on our host until an administrator flushes its host cache. This allows 16 in the first day.
inline constexpr Backoff::Policy kMysqlHandshakeBackoff{1, std::chrono::seconds(5), std::chrono::hours(24)};

/// The start of a statement, for messages: "SHOW GLOBAL STATUS".
std::string_view mysql_statement_name(std::string_view statement);

/// How the connections to a target's servers are encrypted.
struct MysqlTls {
  config::TlsOptions required;  ///< the `tls` key
  bool verifies_name = true;
  bool is_preferred = false;  ///< there is no `tls` key: TLS is used if it works, and nothing is verified
};

/// One persistent connection to MySQL or MariaDB, and the only user of MariaDB Connector/C. It sets no
/// session variables, because a proxy may share the session with other clients.
class MysqlConnection {
 public:
  /// `to`: as from parse_mysql_member(). A Unix socket does not use `tls`. `tokens`, if set, replace the
  /// password before each login.
  MysqlConnection(const ProbeContext& context, net::HostPort to, MysqlTls tls, Login login,
                  std::shared_ptr<LoginTokens> tokens);

  /// A new connection for the write check, within the same connection limit.
  MysqlConnection for_writes() const;
  /// The same for check_login(), which is a ConnectionCheck::Attempt.
  MysqlConnection for_logins() const;
  static Task<Result<void>> check_login(std::shared_ptr<MysqlConnection> self, SteadyTime deadline);
  /// Whether query() may replace a connection because of its age.
  void allow_renewal(bool allowed) { may_renew_ = allowed; }

  const std::string& name() const { return name_; }
  /// Connects if necessary, also if the server has closed the connection. Column names are in lower case.
  /// Errors are those of the connection, and contain no secret. Their code is the MySQL error number.
  Task<Result<SqlAnswer>> query(std::string statement, SteadyTime deadline);
  /// Waits until the connection limit allows the statement, and connects if necessary.
  Task<Result<void>> connect_for(std::string statement, SteadyTime deadline);
  /// query() that never reconnects. Requires connect_for(), also after an error.
  Task<Result<SqlAnswer>> execute(std::string statement, SteadyTime deadline);
  /// Whether the server is still working on this statement after it timed out.
  bool is_hanging(std::string_view statement) { return limit_->is_hanging(statement); }
  /// The version that was announced at the login: a proxy announces one of its own.
  const std::string& greeting() const { return greeting_; }
  void close() { handle_.reset(); }

 private:
  struct Handle;
  struct Backoffs;
  Task<Result<void>> open(std::string statement, SteadyTime deadline);
  Task<Result<void>> open_at(std::string address, std::string statement, SteadyTime deadline);
  Task<TlsPreference::Outcome> log_in(bool with_tls, std::string address, std::string statement,
                                      SteadyTime deadline);
  Task<Result<void>> finish_login(std::shared_ptr<Handle> handle, std::string statement, SteadyTime deadline);
  Error login_timed_out(int socket, std::string statement, const Error& cause);
  TlsPreference::Outcome login_failed(Handle& handle);
  std::string server_name() const { return tls_.server_name.empty() ? to_.host : tls_.server_name; }
  Task<Result<void>> finish_statement(Handle& handle, SteadyTime deadline);
  Task<Result<void>> finish_call(Handle& handle, SteadyTime deadline, std::string_view doing);
  bool is_server_verified() const { return tls_.enabled && !tls_.insecure_skip_verify && verifies_name_; }
  void set_options(Handle& handle) const;

  net::Net& net_;
  const Clock& clock_;
  net::HostPort to_;
  std::string name_, greeting_, peer_;
  config::TlsOptions tls_;
  Login login_;
  bool verifies_name_;
  std::shared_ptr<TlsPreference> tls_preference_;  ///< null if the configuration decides
  std::shared_ptr<LoginTokens> tokens_;
  std::shared_ptr<net::ConnectionLimit> limit_;
  /// Write connections are replaced after each failure, so they share their pauses.
  std::shared_ptr<Backoffs> backoffs_, write_backoffs_;
  std::shared_ptr<Handle> handle_;
  /// Shared by all connections to the member.
  std::shared_ptr<HandshakeTurns::Lane> lane_ =
      std::make_shared<HandshakeTurns::Lane>(HandshakeTurns::Lane::healthy);
  SteadyTime opened_;
  bool may_renew_ = true;
  std::shared_ptr<HandshakeTurns> turns_ = std::make_shared<HandshakeTurns>();
};

}  // namespace qw::probes
