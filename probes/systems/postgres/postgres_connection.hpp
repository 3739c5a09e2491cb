#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/secret.hpp"
#include "daemon/core/net/connection_limit.hpp"
#include "probes/common/connections/backoff.hpp"
#include "probes/common/connections/descriptor_wait.hpp"
#include "probes/common/connections/handshake_turns.hpp"
#include "probes/common/connections/tls_preference.hpp"
#include "probes/common/login/login_tokens.hpp"

namespace qw::probes {

/// The code for SQLSTATE 53300 if the limit is that of the role or the database, not that of the server.
inline constexpr std::string_view kPostgresOwnLimit = "53300-own";

/// How to log in, and what to ask of TLS; words and files as libpq has them.
struct PostgresLogin {
  std::string username;
  Secret password;
  std::string database;
  std::string sslmode;
  std::string ca_file, cert_file, key_file;
  std::string server_name;   ///< expected in the certificate; empty: the member's host
  bool replication = false;  ///< a connection for replication commands (TIMELINE_HISTORY)
  std::shared_ptr<LoginTokens> tokens = nullptr;  ///< if set, replaces `password` before each login
};

/// The rows of one statement, as text; nothing stands for null.
using PostgresRow = std::vector<std::optional<std::string>>;
using PostgresTable = std::vector<PostgresRow>;

/// What one statement of an exchange came to, and when it was here.
struct PostgresAnswer {
  Result<PostgresTable> table;
  SteadyTime received;
  WallTime received_wall;
};

/// Statements that went out together, and their answers in the same order. One that is refused spoils no
/// other.
struct PostgresExchange {
  SteadyTime sent;
  WallTime sent_wall;
  SteadyTime pinged;                ///< when the server had answered before it did any work
  int greeted_by = 0;               ///< the process that let us in, as it said; 0: it did not say
  std::string other_database = {};  ///< taken for want of the login's; mostly empty
  std::vector<PostgresAnswer> answers;
};

/// The statements for a server of this version (150004), which is known only once it is connected.
using PostgresStatements = std::function<std::vector<std::string>(int server_version)>;

/// One kept connection to a PostgreSQL server, by libpq, which never waits: an address goes in, the loop
/// watches its socket, and shaking hands (a few milliseconds of hashing) is done by a thread. No variable of
/// the environment and no file but those of the login has any say.
/// Nothing is set that outlives a statement: behind a pooler the session is somebody else's next.
class PostgresConnection {
 public:
  PostgresConnection(net::Net& net, const Clock& clock, HandshakeTurns& turns, net::HostPort to,
                     PostgresLogin login);
  ~PostgresConnection();
  PostgresConnection(PostgresConnection&&) noexcept;

  /// A replication connection to the same server, within the same connection limit.
  PostgresConnection for_replication() const;
  /// Another connection to the same server, within the same connection limit.
  PostgresConnection sibling(HandshakeTurns& turns, const char* purpose) const;

  /// Asks all of it in one go. A kept connection that the server has closed meanwhile is replaced once.
  /// Where the login's database is not there, one that every server has is taken. Errors name no secret.
  Task<Result<PostgresExchange>> exchange(PostgresStatements statements, SteadyTime deadline);
  /// exchange() for one statement.
  Task<Result<PostgresTable>> query(std::string statement, SteadyTime deadline);
  /// One command, by the simple protocol, as replication connections want it. To be
  /// closed afterwards.
  Task<Result<PostgresTable>> command(std::string text, SteadyTime deadline);
  void close();
  /// Opens a new session.
  Task<Result<void>> open(SteadyTime deadline);
  /// The session no longer ends after a minute, because the caller replaces it with take_session().
  void keep_session() { keeps_session_ = true; }
  /// Ends this connection's session, and continues with that of `other` if it has one.
  void take_session(PostgresConnection& other);

  /// The address of the last connection, without the port; empty before the first.
  const std::string& peer() const { return peer_; }
  /// After an exchange that failed: the server said that it was told to end (a shutdown, no crash).
  bool ended_in_order() const { return ended_in_order_; }

 private:
  struct Handle;
  Task<Result<void>> open_any_database(SteadyTime deadline);
  Task<Result<void>> open_database(std::string database, SteadyTime deadline);
  Task<Result<void>> open_at(std::string address, std::string database, SteadyTime deadline);
  Task<TlsPreference::Outcome> log_in(std::string sslmode, std::string address, std::string database,
                                      SteadyTime deadline);
  Result<void> check_previous_login() const;
  Error naming_stall(const Error& error) const;
  bool depends_on_tls(const Handle& handle, const Error& error) const;
  Task<Result<void>> shake_hands(std::shared_ptr<Handle> handle, SteadyTime deadline);
  Task<Result<PostgresExchange>> exchange_once(PostgresStatements statements, SteadyTime deadline);
  Task<Result<PostgresExchange>> talk(std::vector<std::string> statements, SteadyTime deadline);
  Task<Result<void>> read_answers(std::size_t wanted, PostgresExchange& into, SteadyTime deadline);
  Task<Result<void>> flush(SteadyTime deadline);
  Task<Result<void>> wait_for(int socket, asio::posix::stream_descriptor::wait_type what, SteadyTime deadline,
                              std::string_view activity);
  std::string request_name() const { return login_.replication ? "replication" : purpose_; }
  Result<void> consume();
  bool is_usable();
  Error failure(std::string_view said, std::string_view otherwise);

  net::Net& net_;
  const Clock& clock_;
  HandshakeTurns& turns_;
  net::HostPort to_;
  PostgresLogin login_;
  /// statement_timeout does not end a backend that waits for a disk, or for a lock during startup.
  std::shared_ptr<net::ConnectionLimit> limit_;
  Backoff logins_;
  std::shared_ptr<TlsPreference> tls_preference_;  ///< only with sslmode prefer
  std::shared_ptr<Handle> handle_;
  std::weak_ptr<Handle> abandoned_;  ///< in a handshake that a thread has not done with
  SteadyTime opened_;
  std::string peer_;
  bool ended_in_tls_ = false;            ///< the last login failed during the TLS handshake
  ErrorStep step_ = ErrorStep::unknown;  ///< that the newest connection has reached
  bool ended_in_order_ = false;
  bool keeps_session_ = false;
  const char* purpose_ = "statements";
};

/// What libpq says when it could not connect, in our words: kind by SQLSTATE or by the system's error, one
/// line, and no part of it is `secret`.
Error postgres_error(std::string_view said, const Secret& secret);

/// Takes from the environment what libpq would read there and what no parameter overrides (PGSERVICE and the
/// like). Only while nothing else runs.
void forget_postgres_environment();

}  // namespace qw::probes
