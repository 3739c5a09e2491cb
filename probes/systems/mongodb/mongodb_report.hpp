#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/mongodb/wire/mongodb_replies.hpp"

namespace qw::probes {

/// What one server replied to one probe.
struct MongoReport {
  std::string member;
  std::string scope = {};  ///< its replica set, if the target is a sharded cluster
  wire::mongodb::Hello hello = {};
  RequestTimes hello_times = {};
  WallTime wall_sent = {}, wall_received = {};  ///< of `hello`

  /// Everything below needs a login if the server has access control.
  std::optional<wire::mongodb::Status> status = std::nullopt;
  RequestTimes status_times = {};
  std::optional<wire::mongodb::Config> config = std::nullopt;
  std::optional<Nanoseconds> oplog_window = std::nullopt;
  std::optional<std::uint64_t> rollbacks = std::nullopt;  ///< since the probe started
  std::optional<wire::mongodb::ShardMap> shards = std::nullopt;
  wire::mongodb::WriteSettings writes = {};
  std::uint64_t connections = 0, max_connections = 0;  ///< 0 unless serverStatus was just read
  std::optional<wire::mongodb::WriteActivity> activity = std::nullopt;  ///< likewise
  std::optional<std::uint64_t> rollback_id = std::nullopt;              ///< likewise
  RequestTimes activity_times = {};

  std::optional<Error> login_error = std::nullopt;  ///< only if it hides something
  std::vector<Warning> warnings = {};

  bool is_member() const { return hello.kind == wire::mongodb::Hello::Kind::member; }
  bool is_router() const { return hello.kind == wire::mongodb::Hello::Kind::router; }
  bool is_standalone() const { return hello.kind == wire::mongodb::Hello::Kind::standalone; }
  /// Whether clients write to this server.
  bool takes_writes() const { return is_standalone() || (is_primary() && hello.writable); }
  bool is_primary() const {
    return status ? status->state == wire::mongodb::State::primary : hello.is_primary();
  }
};

}  // namespace qw::probes
