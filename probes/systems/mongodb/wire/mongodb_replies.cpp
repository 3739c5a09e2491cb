#include "probes/systems/mongodb/wire/mongodb_replies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <string_view>

#include "daemon/core/base/text.hpp"
#include "probes/systems/mongodb/wire/mongodb_message.hpp"

namespace qw::wire::mongodb {
namespace {

/// A host name with its port.
constexpr std::size_t kMaxHostBytes = 260;
constexpr std::size_t kMaxHorizons = 32;

std::string clean_name(std::string_view text) {
  return sanitize(text, kMaxHostBytes);
}

std::unexpected<Error> lacks_field(std::string_view field) {
  return fail(ErrorKind::protocol, fmt::format("the reply has no valid '{}'", field));
}

std::unexpected<Error> too_many_members() {
  return fail(ErrorKind::too_large,
              fmt::format("the reply lists more than {} members of a replica set", kMaxSetMembers));
}

/// Nothing if it is too long for Nanoseconds.
std::optional<Nanoseconds> duration_of(std::optional<std::uint64_t> count, Nanoseconds unit) {
  if (!count || *count > static_cast<std::uint64_t>(std::chrono::years(200) / unit)) return std::nullopt;
  return unit * static_cast<std::int64_t>(*count);
}

std::optional<OpTime> read_optime(const bson::Document& optime) {
  const auto timestamp = optime.timestamp("ts");
  if (!timestamp) return std::nullopt;
  return OpTime{*timestamp, optime.count("t")};
}

Acknowledgement read_acknowledgement(const bson::Document& concern) {
  return {std::min<std::uint64_t>(concern.count("w").value_or(0), kMaxSetMembers),
          clean_name(concern.text("w"))};
}

State state_of(std::optional<std::uint64_t> number) {
  return number && *number <= 10 && *number != 4 ? static_cast<State>(*number) : State::unknown;
}

Hello::Kind kind_of_server(const bson::Document& hello) {
  if (hello.text("msg") == "isdbgrid") return Hello::Kind::router;
  if (hello.flag("isreplicaset")) return Hello::Kind::unconfigured;
  return hello.text("setName").empty() ? Hello::Kind::standalone : Hello::Kind::member;
}

std::optional<WriteActivity> read_write_activity(const bson::Document& reply) {
  constexpr std::uint64_t kWriteBlockEnabled = 2;
  const auto metrics = reply.child("metrics");
  const auto queued = reply.child("globalLock").child("currentQueue").count("writers");
  const auto concerns = metrics.child("getLastError");
  const auto waits = concerns.child("wtime").count("num");
  if (!queued || !waits) return std::nullopt;

  WriteActivity out{
      .finished = reply.child("opLatencies").child("writes").count("ops").value_or(0),
      .transactions = reply.child("transactions").count("totalStarted").value_or(0),
      .replication_waits = *waits,
      .replication_timeouts = concerns.count("wtimeouts").value_or(0),
      .awaiting_replication = metrics.child("repl").child("waiters").count("replication").value_or(0),
      .queued = *queued,
      .is_blocked = reply.child("repl").count("userWriteBlockMode") == kWriteBlockEnabled};
  const auto commands = metrics.child("commands");
  for (const char* const name : {"insert", "update", "delete", "findAndModify", "bulkWrite"}) {
    out.started += commands.child(name).count("total").value_or(0);
    out.failed += commands.child(name).count("failed").value_or(0);
  }
  for (const char* const change : {"inserted", "updated", "deleted"})
    out.documents += metrics.child("document").count(change).value_or(0);
  return out;
}

}  // namespace

Result<Hello> read_hello(const bson::Document& reply) {
  if (!reply.count("maxWireVersion")) return lacks_field("maxWireVersion");
  Hello out{.kind = kind_of_server(reply), .process = reply.child("topologyVersion").object_id("processId")};
  if (const auto millis = reply.date("localTime"); millis >= 0) {
    const auto since_1970 = duration_of(static_cast<std::uint64_t>(*millis), std::chrono::milliseconds(1));
    if (since_1970) out.time = WallTime(*since_1970);
  }
  if (out.kind != Hello::Kind::member) return out;

  out.set = clean_name(reply.text("setName"));
  out.set_version = reply.count("setVersion");
  out.me = clean_name(reply.text("me"));
  out.primary = clean_name(reply.text("primary"));
  // 7fffffff, followed by the term.
  if (const auto id = reply.object_id("electionId"); id.starts_with("7fffffff"))
    out.elected_in = parse_hex_uint64(id.substr(8));
  for (const char* const key : {"hosts", "passives", "arbiters"}) {
    const auto hosts = reply.child(key).texts();
    if (out.listed.size() + hosts.size() > kMaxSetMembers) return too_many_members();
    for (const auto host : hosts) out.listed.push_back(clean_name(host));
  }
  std::ranges::sort(out.listed);
  out.passives = reply.child("passives").texts().size();
  out.writable = reply.flag("isWritablePrimary") || reply.flag("ismaster");
  out.secondary = reply.flag("secondary");
  out.arbiter = reply.flag("arbiterOnly");
  out.passive = reply.flag("passive") || reply.flag("hidden");
  const auto delay = reply.count("secondaryDelaySecs");
  out.delay = duration_of(delay ? delay : reply.count("slaveDelay"), std::chrono::seconds(1));
  const auto last_write = reply.child("lastWrite");
  out.applied = read_optime(last_write.child("opTime"));
  out.committed = read_optime(last_write.child("majorityOpTime"));
  return out;
}

Result<Status> read_status(const bson::Document& reply) {
  const auto state = reply.count("myState");
  if (!state) return lacks_field("myState");
  const auto optimes = reply.child("optimes");
  Status out{.state = state_of(state),
             .term = reply.count("term"),
             .applied = read_optime(optimes.child("appliedOpTime")),
             .committed = read_optime(optimes.child("lastCommittedOpTime")),
             .sync_source = clean_name(reply.text("syncSourceHost")),
             .too_stale = reply.flag("tooStale"),
             .failed_initial_syncs =
                 reply.child("initialSyncStatus").count("failedInitialSyncAttempts").value_or(0)};
  if (const auto election = reply.child("electionCandidateMetrics");
      election.count("electionTerm") == out.term)
    out.election_reason = clean_name(election.text("lastElectionReason"));
  const auto rows = reply.child("members").children();
  if (rows.size() > kMaxSetMembers) return too_many_members();
  for (const auto& row : rows) {
    const bool self = row.flag("self");
    out.rows.push_back({.name = clean_name(row.text("name")),
                        .healthy = self || row.number("health") > 0,
                        .state = state_of(row.count("state")),
                        .applied_term = row.child("optime").count("t"),
                        .applied = read_optime(row.child("optime")),
                        .ping = duration_of(row.count("pingMs"), std::chrono::milliseconds(1))});
    if (!self) continue;
    out.config_term = row.count("configTerm");
    out.uptime = duration_of(row.count("uptime"), std::chrono::seconds(1));
    out.maintenance = row.flag("maintenanceMode");
  }
  return out;
}

Result<Config> read_config(const bson::Document& reply) {
  const auto config = reply.child("config");
  const auto members = config.child("members").children();
  if (members.empty()) return lacks_field("config.members");
  if (members.size() > kMaxSetMembers) return too_many_members();
  const auto settings = config.child("settings");
  Config out{
      .id = settings.object_id("replicaSetId"),
      .version = config.count("version"),
      .term = config.count("term"),
      .election_timeout = duration_of(settings.count("electionTimeoutMillis"), std::chrono::milliseconds(1))};
  // The probe multiplies it. Some operators set weeks in order to prevent elections.
  if (out.election_timeout)
    out.election_timeout = std::min<Nanoseconds>(*out.election_timeout, std::chrono::minutes(5));
  out.default_w = read_acknowledgement(settings.child("getLastErrorDefaults"));
  out.is_config_server = config.flag("configsvr");
  for (const auto& member : members) {
    out.members.push_back(
        {.host = clean_name(member.text("host")),
         .votes = member.count("votes") != 0U,
         .arbiter = member.flag("arbiterOnly"),
         .electable = member.number("priority") > 0,
         .delayed = member.count("secondaryDelaySecs") > 0U || member.count("slaveDelay") > 0U});
    for (const auto name : member.child("horizons").texts() | std::views::take(kMaxHorizons))
      out.members.back().horizons.push_back(clean_name(name));
  }
  return out;
}

Result<Oplog> read_oplog(const bson::Document& reply) {
  Oplog out{.rollback_id = reply.child("repl").count("rbid")};
  out.activity = read_write_activity(reply);
  out.writes.is_shard = !reply.child("sharding").text("configsvrConnectionString").empty();
  if (const auto defaults = reply.child("defaultRWConcern"); !defaults.empty()) {
    const auto concern = defaults.child("defaultWriteConcern");
    out.writes.defaults_to_primary = concern.empty() || concern.count("w") == 1U;
  }
  out.writes.default_w = read_acknowledgement(reply.child("defaultRWConcern").child("defaultWriteConcern"));
  out.connections = reply.child("connections").count("current").value_or(0);
  if (const auto available = reply.child("connections").count("available"))
    out.max_connections = out.connections + *available;

  const auto oplog = reply.child("oplog");
  // Older versions report an optime instead of a timestamp.
  const auto seconds_at = [&oplog](const char* key) {
    return oplog.timestamp(key).value_or(oplog.child(key).timestamp("ts").value_or(0)) >> 32U;
  };
  const auto first = seconds_at("earliestOptime");
  const auto last = seconds_at("latestOptime");
  if (first > 0 && last >= first) out.window = duration_of(last - first, std::chrono::seconds(1));
  return out;
}

std::optional<WriteError> read_write_error(const bson::Document& reply) {
  auto failure = reply;
  if (reply.flag("ok")) {
    const auto writes = reply.child("writeErrors").children();
    failure = writes.empty() ? reply.child("writeConcernError") : writes.front();
    if (failure.empty()) return std::nullopt;
  }
  const auto code = failure.count("code").value_or(0);
  return WriteError{code, describe_error(failure)};
}

Result<ShardMap> read_shard_map(const bson::Document& reply) {
  const auto map = reply.child("map");
  if (map.empty()) return lacks_field("map");
  ShardMap out;
  // "SET/HOST,HOST". Older versions repeat each value under several keys.
  for (const auto value : map.texts()) {
    const auto slash = value.find('/');
    if (slash == std::string_view::npos || slash == 0) continue;
    const auto hosts = split(value.substr(slash + 1), ',');
    if (hosts.size() > kMaxSetMembers) return too_many_members();
    auto& known = out[clean_name(value.substr(0, slash))];
    if (hosts.size() <= known.size()) continue;
    known.clear();
    for (const auto host : hosts) known.push_back(clean_name(host));
  }
  return out;
}

}  // namespace qw::wire::mongodb
