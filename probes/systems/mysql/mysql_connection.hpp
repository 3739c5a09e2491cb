#pragma once
#include <memory>
#include "probes/common/access.hpp"
#include "probes/common/handshake_turns.hpp"
#include "probes/common/sql_answer.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// One kept connection to MySQL or MariaDB: the one place that knows MariaDB Connector/C. It sets nothing on
/// its session, which a proxy may share with others.
class MysqlConnection {
 public:
  MysqlConnection(const ProbeContext& context, net::HostPort to, config::TlsOptions tls, Login login);

  const std::string& name() const { return name_; }
  /// Connects where it must; a kept connection that the server has closed is replaced. Names of columns are
  /// in lower case. Errors are those of the connection, and name no secret.
  Task<Result<SqlAnswer>> query(std::string statement, SteadyTime deadline);
  /// The version that was announced at the login: a proxy announces one of its own.
  const std::string& greeting() const { return greeting_; }
  void close() { handle_.reset(); }

 private:
  struct Handle;
  Task<Result<void>> open(SteadyTime deadline);
  Task<Result<void>> open_at(std::string address, SteadyTime deadline);
  Task<Result<SqlAnswer>> ask(std::string statement, SteadyTime deadline);
  Task<Result<void>> finish_call(Handle& handle, SteadyTime deadline, std::string_view doing);
  void set_options(Handle& handle) const;

  net::Net& net_;
  const Clock& clock_;
  net::HostPort to_;
  std::string name_, greeting_;
  config::TlsOptions tls_;
  Login login_;
  std::shared_ptr<Handle> handle_;
  SteadyTime opened_;
  std::unique_ptr<HandshakeTurns> turns_ = std::make_unique<HandshakeTurns>();
};

}  // namespace qw::probes
