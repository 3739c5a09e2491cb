#include "probes/systems/redis/redis_answers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"

namespace qw::probes {

using wire::RedisRole;
using wire::RespValue;

namespace {

// Places in node_pipeline(). TIME stands before the long replies: where those take several packets, its own
// interval stays short. One pipeline for all costs the clock and the round trip 4 us (32 us instead of 28 us
// on loopback, 7.0.15), a second one a whole round trip more.
enum NodeReply : std::size_t { kPing, kTime, kRole, kInfoReplication, kInfoServer, kInfoPersistence };
// Places in sentinel_pipeline(). A Sentinel knows no TIME (checked with 7.0.15); its INFO has the clock.
enum SentinelReply : std::size_t { kSentinelPing, kMasters, kInfoSentinel, kSentinelServer, kCkQuorum };

std::string words_of(std::string_view command, const RespValue& reply) {
  return fmt::format("{}: {}", command, sanitize(reply.text));
}

RedisSaid unanswered(const std::string& member, RequestTimes asked, ErrorKind kind, std::string message) {
  return Unanswered{member, asked, Error(kind, std::move(message))};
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

RedisPipeline node_pipeline() {
  RedisPipeline pipeline;
  pipeline.add({"PING"});
  pipeline.add({"TIME"});
  pipeline.add({"ROLE"});
  pipeline.add({"INFO", "replication"});
  pipeline.add({"INFO", "server"});
  pipeline.add({"INFO", "persistence"});
  return pipeline;
}

namespace {

/// INFO in its three parts; an error says why there is none.
Result<wire::RedisInfo> info_in(const RedisExchange& exchange) {
  const RespValue& replication = exchange.value(kInfoReplication);
  if (replication.is(RespValue::Kind::error)) return fail(ErrorKind::rejected, words_of("INFO", replication));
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

RedisSaid read_node(const std::string& member, const RedisExchange& exchange) {
  const RequestTimes asked = exchange.asked(kInfoPersistence);
  // Some servers that speak the protocol lack ROLE, and some users may not ask for INFO: one of the two is
  // enough to know who leads.
  auto info = info_in(exchange);
  auto role = wire::read_redis_role(exchange.value(kRole));
  const bool refused = exchange.value(kInfoReplication).is(RespValue::Kind::error);
  // Mostly only ROLE tells it.
  const auto is_sentinel = [](const auto& told) { return told && told->role == RedisRole::sentinel; };
  if (is_sentinel(info) || is_sentinel(role))
    return unanswered(member, asked, ErrorKind::config, "this server is a Sentinel: move it to 'sentinels'");
  if (!info && !(refused && role)) return Unanswered{member, asked, info.error()};

  RedisNodeSaid said;
  said.member = member;
  said.pinged = exchange.asked(kPing);
  said.informed = asked;
  said.info_refused = refused;
  said.info = info ? std::move(*info) : std::move(*role);
  said.loading = said.info.loading || wire::error_code(exchange.value(kPing)) == "LOADING";
  said.tenure = said.info.replid;
  said.role = said.info.role;
  if (info && role && role->role != said.role) said.role.reset();
  const auto time = wire::read_redis_time(exchange.value(kTime));
  if (time) said.clock = clock_at("redis_time", exchange, kTime, *time);
  return said;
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

/// The master that is meant; nothing when the Sentinel does not know it.
Result<std::optional<wire::SentinelMaster>> master_in(const RespValue& reply, std::string_view wanted) {
  if (!wanted.empty()) {
    // "-ERR No such master with that name": it has answered, and does not know.
    if (reply.is(RespValue::Kind::error) && reply.text.contains("No such master")) return std::nullopt;
    if (reply.is(RespValue::Kind::error))
      return fail(ErrorKind::rejected, words_of("SENTINEL MASTER", reply));
    auto master = wire::read_sentinel_master(reply);
    if (!master) return std::unexpected(master.error());
    return std::move(*master);
  }
  if (reply.is(RespValue::Kind::error)) return fail(ErrorKind::rejected, words_of("SENTINEL MASTERS", reply));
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

RedisSaid read_sentinel(const std::string& member, std::string_view wanted, const RedisExchange& exchange) {
  const RequestTimes asked = exchange.asked(exchange.answers.size() - 1);
  auto master = master_in(exchange.value(kMasters), wanted);
  if (!master) return Unanswered{member, asked, master.error()};
  const RespValue& info = exchange.value(kInfoSentinel);
  if (info.is(RespValue::Kind::error))
    return unanswered(member, asked, ErrorKind::rejected, words_of("INFO", info));

  RedisSentinelSaid said;
  said.member = member;
  said.pinged = exchange.asked(kSentinelPing);
  said.informed = asked;
  said.master = std::move(*master);
  said.info = wire::read_sentinel_info(info.text);
  wire::RedisInfo server;
  wire::read_redis_info(exchange.value(kSentinelServer).text, server);
  said.run_id = server.run_id;
  said.uptime_seconds = server.uptime_seconds;
  said.clock = clock_in_info(exchange, kSentinelServer, server);
  if (!wanted.empty()) said.quorum = wire::read_sentinel_quorum(exchange.value(kCkQuorum));
  return said;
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
