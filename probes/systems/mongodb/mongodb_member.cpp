#include "probes/systems/mongodb/mongodb_member.hpp"

#include <fmt/format.h>

#include <chrono>
#include <utility>

namespace qw::probes {
namespace {

using wire::bson::Builder;
using wire::mongodb::Code;

constexpr Nanoseconds kOplogInterval = std::chrono::minutes(1);
constexpr Nanoseconds kWriteActivityInterval = std::chrono::seconds(15);
constexpr Nanoseconds kShardMapInterval = std::chrono::seconds(30);

/// ErrorKind::rejected stands for a missing privilege, and ErrorKind::config for a missing command.
Error error_of_command(const wire::mongodb::CommandError& error) {
  const auto kind = error.code == Code::unauthorized  ? ErrorKind::rejected
                    : error.code == Code::unsupported ? ErrorKind::config
                                                      : ErrorKind::refused;
  return {kind, error.message, error.name};
}

/// The whole of serverStatus is 150 KB. Versions that ignore `none` omit the large sections that are named.
Builder status_request(const MongoReport& report) {
  Builder out;
  for (const char* const key : {"serverStatus", "none", "connections"}) out.number(key, 1);
  for (const char* const key : {"repl", "oplog", "sharding", "defaultRWConcern"})
    out.number(key, report.is_member() ? 1 : 0);
  for (const char* const key : {"globalLock", "metrics", "opLatencies", "transactions"})
    out.number(key, report.is_router() ? 0 : 1);
  for (const char* const key : {"wiredTiger", "locks", "tcmalloc"}) out.number(key, 0);
  return out;
}

Nanoseconds status_interval(const MongoReport& report) {
  return report.is_standalone() || report.is_primary() ? kWriteActivityInterval : kOplogInterval;
}

void add_server_status(const wire::mongodb::Oplog& status, RequestTimes times, MongoReport& into) {
  into.connections = status.connections;
  into.max_connections = status.max_connections;
  into.activity = status.activity;
  into.rollback_id = status.rollback_id;
  into.activity_times = times;
}

}  // namespace

MongoMember::MongoMember(const ProbeContext& context, const net::HostPort& address,
                         std::shared_ptr<net::TlsContext> tls, MongoAccount account)
    : clock_(context.clock),
      name_(address.print()),
      account_(std::move(account)),
      connection_(context, address, std::move(tls)),
      rollbacks_(context.memory.keep<MongoRollbacks>(name_)) {}

template <class Parse>
auto MongoMember::parse(Command& command, const std::optional<MongoReply>& reply, Parse read) {
  std::optional<typename decltype(read(reply->document))::value_type> out;
  if (!reply) return out;
  if (auto parsed = read(reply->document)) {
    out = std::move(*parsed);
  } else {
    command.error = parsed.error();
  }
  return out;
}

Task<Result<MongoReport>> MongoMember::poll(SteadyTime deadline) {
  const auto reply = co_await connection_.hello(deadline);
  if (!reply) co_return std::unexpected(reply.error());
  auto hello = wire::mongodb::read_hello(reply->document);
  if (!hello) co_return std::unexpected(hello.error().within("hello"));
  MongoReport report{.member = name_,
                     .hello = std::move(*hello),
                     .hello_times = reply->times,
                     .wall_sent = reply->wall_sent,
                     .wall_received = reply->wall_received};
  // After a restart, the server may have other data and other users.
  if (std::exchange(process_, report.hello.process) != report.hello.process || !report.is_member()) {
    config_.reset();
    oplog_window_.reset();
    next_oplog_ = {};
  }
  if (report.is_router()) co_await poll_router(report, deadline);
  if ((report.is_router() && !shards_command_.error) || report.is_standalone())
    co_await poll_connections(report, deadline);
  // Arbiters store no users.
  if (report.is_member() && !report.hello.arbiter) co_await poll_set_member(report, deadline);
  co_return report;
}

Task<void> MongoMember::log_in(SteadyTime deadline) {
  if (account_.login.username.empty() || connection_.is_logged_in() || !logins_.check(clock_.steady()))
    co_return;
  const auto done = co_await connection_.log_in(account_, deadline);
  if (!done) {
    login_error_ = done.error().at(ErrorStep::login);
    const auto kind = done.error().kind();
    if (kind != ErrorKind::timeout && kind != ErrorKind::refused)
      logins_.failed(done.error(), clock_.steady());
    co_return;
  }
  logins_.succeeded();
  if (!std::exchange(login_error_, std::nullopt)) co_return;
  for (auto* const command : {&status_command_, &config_command_, &oplog_command_, &shards_command_})
    command->refusals.succeeded();
}

/// Also tried after a failed login, because a server without access control needs none.
Task<std::optional<MongoReply>> MongoMember::send(Command& command, Builder request, SteadyTime deadline) {
  if (!command.refusals.check(clock_.steady())) co_return std::nullopt;
  auto reply = co_await connection_.run(std::move(request), deadline);
  if (reply && !reply->error) {
    command.refusals.succeeded();
    command.error.reset();
    co_return std::move(*reply);
  }
  command.error = reply ? error_of_command(*reply->error) : reply.error();
  const auto kind = command.error->kind();
  if (kind != ErrorKind::timeout && kind != ErrorKind::refused)
    command.refusals.failed(*command.error, clock_.steady());
  // If the user was dropped and created again, only a new login restores its privileges.
  const bool is_first = &command == &status_command_ || &command == &shards_command_;
  if (is_first && kind == ErrorKind::rejected && connection_.is_logged_in()) connection_.close();
  co_return std::nullopt;
}

Task<void> MongoMember::poll_router(MongoReport& report, SteadyTime deadline) {
  if (clock_.steady() >= next_shards_) {
    co_await log_in(deadline);
    const auto reply = co_await send(shards_command_, Builder().number("getShardMap", 1), deadline);
    auto shards = parse(shards_command_, reply, wire::mongodb::read_shard_map);
    // Without its config servers, mongos blocks on the login. Each attempt would cost a connection.
    if (shards || clock_.steady() >= deadline) next_shards_ = clock_.steady() + kShardMapInterval;
    if (shards) shards_ = std::move(shards);
  }
  // Another router may have a newer map.
  if (!shards_command_.error) report.shards = shards_;
  explain(shards_command_, report);
}

/// Members of a replica set report their connections with the oplog.
Task<void> MongoMember::poll_connections(MongoReport& report, SteadyTime deadline) {
  if (clock_.steady() >= next_connections_) {
    next_connections_ = clock_.steady() + status_interval(report);
    co_await log_in(deadline);
    const auto reply = co_await send(oplog_command_, status_request(report), deadline);
    if (const auto status = parse(oplog_command_, reply, wire::mongodb::read_oplog))
      add_server_status(*status, reply->times, report);
  }
  const auto& error = oplog_command_.error;
  if (!error || login_error_ || error->kind() == ErrorKind::rejected || error->kind() == ErrorKind::config)
    co_return;
  report.warnings.push_back(gap(GapPart::alarms, gap_reason(*error),
                                "cannot read the number of connections: serverStatus: " + error->message(),
                                name_));
}

Task<void> MongoMember::poll_set_member(MongoReport& report, SteadyTime deadline) {
  co_await log_in(deadline);
  const auto reply = co_await send(status_command_, Builder().number("replSetGetStatus", 1), deadline);
  report.status = parse(status_command_, reply, wire::mongodb::read_status);
  explain(status_command_, report);
  if (report.status) {
    report.status_times = reply->times;
    co_await poll_config(report, deadline);
    explain(config_command_, report);
    co_await poll_oplog(report, deadline);
    explain(oplog_command_, report);
    report.oplog_window = oplog_window_;
    report.rollbacks = rollbacks_->count();
  }
  report.writes = write_settings_;
  if (config_ && config_->version >= report.hello.set_version) report.config = config_;
}

Task<void> MongoMember::poll_config(const MongoReport& report, SteadyTime deadline) {
  if (config_ && config_generation_ == connection_.generation() &&
      config_->version == report.hello.set_version && config_->term == report.status->config_term)
    co_return;
  const auto reply = co_await send(config_command_, Builder().number("replSetGetConfig", 1), deadline);
  if (auto config = parse(config_command_, reply, wire::mongodb::read_config)) {
    config_ = std::move(config);
    config_generation_ = connection_.generation();
  }
}

/// A rollback follows a change of term, so a new term and the end of a rollback are reasons to read early.
Task<void> MongoMember::poll_oplog(MongoReport& report, SteadyTime deadline) {
  const auto& status = *report.status;
  if (status.state != wire::mongodb::State::primary && status.state != wire::mongodb::State::secondary) {
    next_oplog_ = {};
    co_return;
  }
  const auto term = status.applied ? status.applied->term : std::nullopt;
  if (clock_.steady() < next_oplog_ && term == oplog_term_) co_return;
  const auto reply = co_await send(oplog_command_, status_request(report), deadline);
  const auto oplog = parse(oplog_command_, reply, wire::mongodb::read_oplog);
  oplog_window_ = oplog ? oplog->window : std::nullopt;
  if (!oplog) co_return;
  if (oplog->rollback_id) rollbacks_->observe(process_, *oplog->rollback_id);
  write_settings_ = oplog->writes;
  add_server_status(*oplog, reply->times, report);
  oplog_term_ = term;
  next_oplog_ = clock_.steady() + status_interval(report);
}

void MongoMember::explain(const Command& command, MongoReport& report) const {
  if (!command.error) return;
  const auto kind = command.error->kind();
  if (login_error_ && (kind == ErrorKind::rejected || kind == ErrorKind::refused)) {
    report.login_error = login_error_;
    return;
  }
  const auto text = fmt::format("cannot read {}: ", command.provides);
  if (kind == ErrorKind::config) {
    report.warnings.push_back(
        hint(fmt::format("{}the server does not support {}", text, command.name), name_));
    return;
  }
  const auto cause =
      kind != ErrorKind::rejected ? fmt::format("{}: {}", command.name, command.error->message())
      : account_.login.username.empty()
          ? std::string("the server requires authentication; set 'username' and 'password_file'")
          : fmt::format("grant the user the action {} on the cluster resource", command.name);
  report.warnings.push_back(kind == ErrorKind::rejected && command.is_privilege_optional
                                ? hint(text + cause, name_)
                                : gap(command.part, gap_reason(*command.error), text + cause, name_));
}

}  // namespace qw::probes
