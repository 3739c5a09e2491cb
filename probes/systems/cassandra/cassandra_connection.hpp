#pragma once
#include "probes/common/background_job.hpp"
#include "probes/common/connections/access.hpp"
#include "probes/common/connections/connector.hpp"
#include "probes/common/connections/sql_answer.hpp"
#include "probes/probe.hpp"
#include "probes/systems/cassandra/wire/cql.hpp"

namespace qw::probes {

/// One persistent connection to one node. A driver would spread statements over all nodes (truth rule 2).
class CassandraConnection {
 public:
  CassandraConnection(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls,
                      Login login);

  const std::string& name() const { return name_; }
  /// Errors are those of the connection and of the login.
  Task<Result<SqlAnswer>> query(std::string statement, SteadyTime deadline,
                                wire::cql::Consistency consistency = wire::cql::Consistency::one);
  /// For a statement that can block its server thread, which closing the connection does not release. After
  /// `deadline`, the statement keeps its connection, and further calls time out at once until it has ended.
  Task<Result<SqlAnswer>> query_without_overlap(std::string statement, SteadyTime deadline);
  /// Another connection to the same node, within the same connection limit.
  CassandraConnection sibling(std::string purpose) const;
  /// A ConnectionCheck::Attempt. It does not log in, which would cost the node a bcrypt comparison.
  static Task<Result<void>> check_startup(std::shared_ptr<CassandraConnection> self, SteadyTime deadline);
  void close() { stream_.reset(); }

 private:
  CassandraConnection(const CassandraConnection& other, Connector connector)
      : executor_(other.executor_),
        clock_(other.clock_),
        name_(other.name_),
        connector_(std::move(connector)),
        login_(other.login_) {}
  Task<Result<std::unique_ptr<net::Stream>>> open(SteadyTime deadline);

  asio::any_io_executor executor_;
  const Clock& clock_;
  std::string name_;
  Connector connector_;
  Login login_;
  std::unique_ptr<net::Stream> stream_;
  std::unique_ptr<BackgroundJob> outstanding_;  ///< of query_without_overlap()
};

}  // namespace qw::probes
