#include "probes/systems/redis/redis_answers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/usual_mistakes.hpp"

namespace qw::probes {

using wire::RedisRole;
using wire::RespValue;

namespace {

// Indexes into node_pipeline(). TIME precedes the long replies, so that its interval stays short if they take
// several packets. A single pipeline adds 4 us to the round trip (loopback, Redis 7.0.15); a second one would
// add a whole round trip.
enum NodeReply : std::size_t { kPing, kTime, kRole, kInfoReplication, kInfoServer, kInfoPersistence };
// Indexes into sentinel_pipeline(). A Sentinel lacks TIME (as of 7.0.15), so its clock comes from INFO.
enum SentinelReply : std::size_t { kSentinelPing, kMasters, kInfoSentinel, kSentinelServer, kCkQuorum };

Error rejection_of(std::string_view command, const RespValue& reply) {
  const auto code = wire::error_code(reply);
  const Error error(ErrorKind::rejected, fmt::format("{}: {}", command, sanitize(reply.text)), code);
  if (code != "NOAUTH") return error.at(ErrorStep::request);
  return net::with_missing_login_fix(error.at(ErrorStep::login),
                                     "'password_file', or 'sentinel_password_file' for a Sentinel");
}

RedisClock clock_at(std::string source, const RedisExchange& exchange, std::size_t reply, WallTime remote) {
  return {std::move(source), exchange.asked(reply), exchange.sent_wall, exchange.answers[reply].received_wall,
          remote};
}

/// INFO's server_time_usec is there since 6.2.
std::optional<RedisClock> clock_in_info(const RedisExchange& exchange, std::size_t reply,
                                        const wire::RedisInfo& info) {
  if (!info.server_time) return std::nullopt;
  return clock_at("redis_info", exchange, reply, *info.server_time);
}

}  // namespace

const RedisPipeline& node_pipeline() {
  static const auto kPipeline = [] {
    RedisPipeline pipeline;
    pipeline.add({"PING"});
    pipeline.add({"TIME"});
    pipeline.add({"ROLE"});
    pipeline.add({"INFO", "replication"});
    pipeline.add({"INFO", "server"});
    pipeline.add({"INFO", "persistence"});
    return pipeline;
  }();
  return kPipeline;
}

namespace {

/// Combines the three INFO sections.
Result<wire::RedisInfo> info_in(const RedisExchange& exchange) {
  const RespValue& replication = exchange.value(kInfoReplication);
  if (replication.is(RespValue::Kind::error)) return std::unexpected(rejection_of("INFO", replication));
  if (!replication.is_text()) return fail(ErrorKind::protocol, "INFO: expected a string");
  wire::RedisInfo info;
  for (const NodeReply part : {kInfoReplication, kInfoServer, kInfoPersistence}) {
    if (exchange.value(part).is_text()) wire::read_redis_info(exchange.value(part).text, info);
  }
  if (info.role) return info;
  return fail(ErrorKind::protocol, info.unknown_role.empty() ? "INFO: no role"
                                                             : fmt::format("INFO: unknown role '{}'",
                                                                           sanitize(info.unknown_role, 40)));
}

}  // namespace

RedisResponse read_node(const std::string& member, const RedisExchange& exchange) {
  const RequestTimes times = exchange.asked(kInfoPersistence);
  // Some compatible servers lack ROLE, and some users may not run INFO. Either is enough to identify the
  // leader.
  auto info = info_in(exchange);
  auto role = wire::read_redis_role(exchange.value(kRole));
  const bool refused = exchange.value(kInfoReplication).is(RespValue::Kind::error);
  // Usually only ROLE reveals a Sentinel.
  const auto is_sentinel = [](const auto& parsed) { return parsed && parsed->role == RedisRole::sentinel; };
  if (is_sentinel(info) || is_sentinel(role))
    return Unanswered{
        member, times,
        Error(ErrorKind::config, "this server is a Sentinel: move it to 'sentinels'").at(ErrorStep::request)};
  if (!info && !(refused && role)) return Unanswered{member, times, info.error().at(ErrorStep::request)};

  RedisNodeState state;
  state.member = member;
  state.pinged = exchange.asked(kPing);
  state.informed = times;
  state.info_refused = refused;
  state.info = info ? std::move(*info) : std::move(*role);
  state.loading = state.info.loading || wire::error_code(exchange.value(kPing)) == "LOADING";
  if (wire::error_code(exchange.value(kPing)) == "MISCONF")
    state.disk_error = sanitize(exchange.value(kPing).text, 300);
  state.tenure = state.info.replid;
  state.role = state.info.role;
  if (info && role && role->role != state.role) state.role.reset();
  const auto time = wire::read_redis_time(exchange.value(kTime));
  if (time) state.clock = clock_at("redis_time", exchange, kTime, *time);
  return state;
}

RedisPipeline sentinel_pipeline(std::string_view master) {
  RedisPipeline pipeline;
  pipeline.add({"PING"});
  if (master.empty())
    pipeline.add({"SENTINEL", "MASTERS"});
  else
    pipeline.add({"SENTINEL", "MASTER", master});
  pipeline.add({"INFO", "sentinel"});
  pipeline.add({"INFO", "server"});
  if (!master.empty()) pipeline.add({"SENTINEL", "CKQUORUM", master});
  return pipeline;
}

namespace {

/// The requested master, or nullopt if the Sentinel does not monitor it.
Result<std::optional<wire::SentinelMaster>> master_in(const RespValue& reply, std::string_view requested) {
  if (!requested.empty()) {
    // "-ERR No such master with that name" is a valid response.
    if (reply.is(RespValue::Kind::error) && reply.text.contains("No such master")) return std::nullopt;
    if (reply.is(RespValue::Kind::error)) return std::unexpected(rejection_of("SENTINEL MASTER", reply));
    auto master = wire::read_sentinel_master(reply);
    if (!master) return std::unexpected(master.error());
    return std::move(*master);
  }
  if (reply.is(RespValue::Kind::error)) return std::unexpected(rejection_of("SENTINEL MASTERS", reply));
  auto masters = wire::read_sentinel_masters(reply);
  if (!masters) return std::unexpected(masters.error());
  if (masters->empty()) return std::nullopt;
  if (masters->size() == 1) return std::move(masters->front());
  std::string names;
  for (const auto& master : *masters) names += (names.empty() ? "" : ", ") + master.name;
  return fail(ErrorKind::config,
              fmt::format("this Sentinel monitors {} masters ({}): set 'sentinel_master' to one of them",
                          masters->size(), sanitize(names)));
}

}  // namespace

RedisResponse read_sentinel(const std::string& member, std::string_view requested,
                            const RedisExchange& exchange) {
  const RequestTimes times = exchange.asked(exchange.answers.size() - 1);
  auto master = master_in(exchange.value(kMasters), requested);
  if (!master) return Unanswered{member, times, master.error().at(ErrorStep::request)};
  const RespValue& info = exchange.value(kInfoSentinel);
  if (info.is(RespValue::Kind::error)) return Unanswered{member, times, rejection_of("INFO", info)};

  RedisSentinelState state;
  state.member = member;
  state.pinged = exchange.asked(kSentinelPing);
  state.informed = times;
  state.master = std::move(*master);
  state.info = wire::read_sentinel_info(info.text);
  wire::RedisInfo server;
  wire::read_redis_info(exchange.value(kSentinelServer).text, server);
  state.run_id = server.run_id;
  state.uptime_seconds = server.uptime_seconds;
  state.clock = clock_in_info(exchange, kSentinelServer, server);
  if (!requested.empty()) state.quorum = wire::read_sentinel_quorum(exchange.value(kCkQuorum));
  return state;
}

RedisPipeline quorum_pipeline(std::string_view master) {
  RedisPipeline pipeline;
  pipeline.add({"SENTINEL", "CKQUORUM", master});
  return pipeline;
}

std::optional<Warning> find_missing_rights(const std::string& member, std::string_view user,
                                           const RedisPipeline& pipeline, const RedisExchange& exchange) {
  std::vector<std::string> missing;
  for (std::size_t i = 0; i < pipeline.size() && i < exchange.answers.size(); ++i) {
    const std::string& right = pipeline.rights()[i];
    const bool known = std::ranges::find(missing, right) != missing.end();
    if (!known && wire::error_code(exchange.value(i)) == "NOPERM") missing.push_back(right);
  }
  if (missing.empty()) return std::nullopt;
  return gap(GapPart::leadership, GapReason::permission,
             fmt::format("the user lacks permissions that every probe needs: run ACL SETUSER {} {}",
                         user.empty() ? "default" : user, fmt::join(missing, " ")),
             member);
}

}  // namespace qw::probes
