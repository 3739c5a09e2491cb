#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/connections/backoff.hpp"
#include "probes/systems/mongodb/mongodb_connection.hpp"
#include "probes/systems/mongodb/mongodb_report.hpp"
#include "probes/systems/mongodb/mongodb_rollbacks.hpp"

namespace qw::probes {

/// Decides which commands to send to one server, and keeps the replies that rarely change.
class MongoMember {
 public:
  MongoMember(const ProbeContext& context, const net::HostPort& address, std::shared_ptr<net::TlsContext> tls,
              MongoAccount account);

  const std::string& name() const { return name_; }
  /// Fails only if `hello` does. Any later failure becomes a warning in the report.
  Task<Result<MongoReport>> poll(SteadyTime deadline);
  /// Makes the next poll read the shards and the default write concern again.
  void refresh() { next_oplog_ = next_shards_ = {}; }
  /// Makes the next poll read serverStatus.
  void expire_status() { next_oplog_ = next_connections_ = {}; }
  const MongoConnection& connection() const { return connection_; }
  void close() { connection_.close(); }

 private:
  /// A command that the server may refuse. It logs each refusal, so the command then backs off.
  struct Command {
    const char* name;
    GapPart part;
    const char* provides;  ///< for the warning
    bool is_privilege_optional = false;
    Backoff refusals = Backoff();
    std::optional<Error> error = std::nullopt;  ///< of the last attempt
  };

  Task<void> log_in(SteadyTime deadline);
  Task<std::optional<MongoReply>> send(Command& command, wire::bson::Builder request, SteadyTime deadline);
  template <class Parse>
  auto parse(Command& command, const std::optional<MongoReply>& reply, Parse read);
  Task<void> poll_connections(MongoReport& report, SteadyTime deadline);
  Task<void> poll_router(MongoReport& report, SteadyTime deadline);
  Task<void> poll_set_member(MongoReport& report, SteadyTime deadline);
  Task<void> poll_config(const MongoReport& report, SteadyTime deadline);
  Task<void> poll_oplog(MongoReport& report, SteadyTime deadline);
  void explain(const Command& command, MongoReport& report) const;

  const Clock& clock_;
  std::string name_;
  MongoAccount account_;
  MongoConnection connection_;
  Backoff logins_;
  std::optional<Error> login_error_;

  Command status_command_{"replSetGetStatus", GapPart::leadership, "election reasons and heartbeats"};
  SteadyTime next_connections_;
  Command config_command_{"replSetGetConfig", GapPart::membership, "the voters and the replica set's ID"};
  Command oplog_command_{"serverStatus", GapPart::replication,
                         "blocked writes, rollbacks and the oplog window", true};
  Command shards_command_{"getShardMap", GapPart::scopes, "the shards"};

  std::string process_;
  std::optional<wire::mongodb::Config> config_;
  std::uint64_t config_generation_ = 0;  ///< of the connection on which it was read
  std::optional<Nanoseconds> oplog_window_;
  wire::mongodb::WriteSettings write_settings_;
  std::optional<std::uint64_t> oplog_term_;  ///< in which it was read
  std::shared_ptr<MongoRollbacks> rollbacks_;
  std::optional<wire::mongodb::ShardMap> shards_;
  SteadyTime next_oplog_, next_shards_;
};

}  // namespace qw::probes
