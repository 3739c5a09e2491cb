#include "probes/systems/cassandra/cassandra_connection.hpp"

#include "daemon/core/net/usual_mistakes.hpp"

namespace qw::probes {
namespace {

struct CqlReply {
  wire::cql::Opcode opcode;
  Result<wire::SqlRows> rows;
};

Task<Result<CqlReply>> exchange_frames(net::Stream& stream, Secret frame, const Secret& password,
                                       SteadyTime deadline) {
  const auto written = co_await stream.write(frame.reveal(), deadline);
  if (!written) co_return std::unexpected(written.error());
  const auto first = co_await net::read_exactly(stream, wire::cql::kHeadBytes, deadline);
  if (!first) co_return std::unexpected(first.error());
  const auto head = wire::cql::read_head(*first);
  if (!head) co_return std::unexpected(head.error());
  const auto body = co_await net::read_exactly(stream, head->bytes, deadline);
  if (!body) co_return std::unexpected(body.error());
  co_return CqlReply{head->opcode, wire::cql::read_body(*head, *body, password)};
}

/// How long a statement may remain outstanding before it is sent again.
constexpr Nanoseconds kBlockedStatementTimeout = std::chrono::minutes(5);

struct BackgroundStatement {
  CassandraConnection connection;
  Result<SqlAnswer> answer;
};

Task<void> run_statement(std::shared_ptr<BackgroundStatement> into, std::string statement,
                         SteadyTime deadline) {
  auto answer = co_await into->connection.query(std::move(statement), deadline);
  into->answer = std::move(answer);
}

}  // namespace

CassandraConnection::CassandraConnection(const ProbeContext& context, net::HostPort to,
                                         std::shared_ptr<net::TlsContext> tls, Login login)
    : executor_(context.net.executor()),
      clock_(context.clock),
      name_(to.print()),
      connector_(context.net, context.clock, std::move(to), std::move(tls)),
      login_(std::move(login)) {}

CassandraConnection CassandraConnection::sibling(std::string purpose) const {
  return {*this, connector_.sibling(std::move(purpose))};
}

Task<Result<std::unique_ptr<net::Stream>>> CassandraConnection::open(SteadyTime deadline) {
  const auto& password = login_.password.value;
  auto stream = co_await connector_.connect(deadline);
  if (!stream) co_return stream;
  auto reply = co_await exchange_frames(**stream, Secret(wire::cql::write_startup()), password, deadline);
  if (reply && reply->opcode == wire::cql::Opcode::authenticate) {
    if (login_.username.empty())
      co_return fail_at(ErrorStep::login, net::with_missing_login_fix(
                                              {ErrorKind::rejected, "the node requires authentication"}));
    reply = co_await exchange_frames(
        **stream, Secret(wire::cql::write_login(login_.username, password.reveal())), password, deadline);
  }
  if (!reply || !reply->rows) {
    auto error = (reply ? reply->rows.error() : reply.error()).at(ErrorStep::login);
    if (error.code() == wire::cql::kBadCredentials) error = net::with_wrong_login_fix(error);
    error.code() == wire::cql::kBadCredentials ? connector_.login_rejected(error) : connector_.failed(error);
    co_return std::unexpected(error);
  }
  connector_.succeeded();
  co_return stream;
}

Task<Result<void>> CassandraConnection::check_startup(std::shared_ptr<CassandraConnection> self,
                                                      SteadyTime deadline) {
  const auto stream = co_await self->connector_.connect(deadline);
  if (!stream) co_return std::unexpected(stream.error());
  const auto reply = co_await exchange_frames(**stream, Secret(wire::cql::write_startup()),
                                              self->login_.password.value, deadline);
  co_return reply ? Result<void>() : std::unexpected(reply.error());
}

/// The stream is put back only after a complete reply.
Task<Result<SqlAnswer>> CassandraConnection::query(std::string statement, SteadyTime deadline,
                                                   wire::cql::Consistency consistency) {
  Result<std::unique_ptr<net::Stream>> stream = std::exchange(stream_, nullptr);
  if (!*stream || !(*stream)->quiet()) stream = co_await open(deadline);
  if (!stream) co_return std::unexpected(stream.error());
  SqlAnswer answer;
  answer.begin(clock_);
  auto reply = co_await exchange_frames(**stream, Secret(wire::cql::write_query(statement, consistency)),
                                        login_.password.value, deadline);
  if (!reply) co_return std::unexpected(reply.error());
  answer.end(clock_);
  answer.rows = std::move(reply->rows);
  stream_ = std::move(*stream);
  co_return answer;
}

Task<Result<SqlAnswer>> CassandraConnection::query_without_overlap(std::string statement,
                                                                   SteadyTime deadline) {
  // A late result is discarded, because it describes an earlier round.
  if (!outstanding_ || outstanding_->has_ended()) {
    const auto background =
        std::make_shared<BackgroundStatement>(BackgroundStatement{{*this, connector_}, {}});
    background->connection.stream_ = std::move(stream_);
    outstanding_ = std::make_unique<BackgroundJob>(
        executor_, clock_, "Cassandra statement",
        run_statement(background, std::move(statement), deadline + kBlockedStatementTimeout));
    co_await outstanding_->wait(deadline);
    if (outstanding_->has_ended()) {
      stream_ = std::move(background->connection.stream_);
      co_return std::move(background->answer);
    }
  }
  co_return fail(ErrorKind::timeout, "the statement is still running");
}

}  // namespace qw::probes
