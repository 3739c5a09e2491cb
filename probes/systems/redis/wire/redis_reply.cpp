#include "probes/systems/redis/wire/redis_reply.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "daemon/core/base/text.hpp"
#include "probes/wire/known_phrases.hpp"

namespace qw::wire {
namespace {

using Kind = RespValue::Kind;

constexpr std::uint64_t kMostSeconds =
    9'000'000'000;  // what nanoseconds since the epoch hold, roughly the year 2255

// What Sentinels say of their number is believed up to here.
constexpr std::uint64_t kMostSentinels = 10'000;

std::unexpected<Error> malformed(std::string_view command, std::string_view what) {
  return fail(ErrorKind::protocol, fmt::format("{}: {}", command, what));
}

std::optional<RedisRole> role_named(std::string_view word) {
  if (word == "master") return RedisRole::master;
  if (word == "slave" || word == "replica") return RedisRole::replica;
  if (word == "active-replica") return RedisRole::active_replica;
  if (word == "sentinel") return RedisRole::sentinel;
  return std::nullopt;
}

/// 0 where it is none.
std::uint16_t as_port(std::uint64_t number) {
  return number <= std::numeric_limits<std::uint16_t>::max() ? static_cast<std::uint16_t>(number)
                                                             : std::uint16_t{0};
}

std::uint16_t port_in(std::string_view text) {
  return as_port(parse_uint64(text).value_or(0));
}

std::optional<WallTime> wall_time(std::uint64_t seconds, std::uint64_t microseconds) {
  if (seconds > kMostSeconds || microseconds >= 1'000'000) return std::nullopt;
  return WallTime(std::chrono::seconds(seconds) + std::chrono::microseconds(microseconds));
}

struct Line {
  std::string_view key;
  std::string_view value;
};

/// "key:value"; nothing for blank lines and "# Section".
std::optional<Line> split_line(std::string_view line) {
  line = trim(line);
  const std::size_t colon = line.find(':');
  if (line.starts_with('#') || colon == std::string_view::npos) return std::nullopt;
  return Line{line.substr(0, colon), line.substr(colon + 1)};
}

/// Calls `take` with every line of an INFO text.
template <class Take>
void each_line(std::string_view text, Take take) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    if (const auto line = split_line(text.substr(0, end))) take(*line);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

/// Ids are random; one of zeros alone stands for none.
std::string_view id_in(std::string_view text) {
  return text.find_first_not_of('0') == std::string_view::npos ? std::string_view() : text;
}

/// "slave0" to "slave99999", and nothing like "slave_priority".
bool names_replica(std::string_view key) {
  if (key.starts_with("slave")) return parse_uint64(key.substr(5)).has_value();
  return key.starts_with("replica") && parse_uint64(key.substr(7)).has_value();
}

/// Calls `take` with each key and text of "ip=10.0.0.2,port=6379,state=online".
template <class Take>
void each_part(std::string_view value, Take take) {
  for (const std::string_view part : split(value, ',')) {
    const std::size_t equals = part.find('=');
    if (equals != std::string_view::npos) take(part.substr(0, equals), part.substr(equals + 1));
  }
}

RedisReplica read_replica(std::string_view value) {
  RedisReplica replica;
  each_part(value, [&replica](std::string_view key, std::string_view text) {
    if (key == "ip")
      replica.ip = text;
    else if (key == "port")
      replica.port = port_in(text);
    else if (key == "state")
      replica.state = text;
    else if (key == "offset")
      replica.offset = parse_uint64(text);
  });
  return replica;
}

/// "name=mymaster,status=ok,address=10.0.0.1:6379,slaves=2,sentinels=3"; an IPv6 address has no brackets.
SentinelInfo::Watched read_watched(std::string_view value) {
  SentinelInfo::Watched master;
  each_part(value, [&master](std::string_view key, std::string_view text) {
    if (key == "name") master.name = text;
    const std::size_t colon = text.rfind(':');
    if (key != "address" || colon == std::string_view::npos) return;
    master.host = text.substr(0, colon);
    master.port = port_in(text.substr(colon + 1));
  });
  return master;
}

void take_line(const Line& line, RedisInfo& info) {
  const auto& [key, value] = line;
  if (key == "role") {
    info.role = role_named(value);
    if (!info.role) info.unknown_role = value;
  } else if (key == "run_id")
    info.run_id = id_in(value);
  else if (key == "redis_mode" || key == "server_mode")  // Valkey's word
    info.clustered |= value == "cluster";
  else if (key == "cluster_enabled")
    info.clustered |= value == "1";
  else if (key == "loading")
    info.loading = value == "1";
  else if (key == "master_replid")
    info.replid = value;
  else if (key == "master_replid2")
    info.replid2 = id_in(value);
  else if (key == "master_repl_offset")
    info.repl_offset = parse_uint64(value);
  else if (key == "second_repl_offset")
    info.second_offset = parse_uint64(value);
  else if (key == "slave_repl_offset")
    info.replica_offset = parse_uint64(value);
  else if (key == "slave_read_repl_offset")
    info.read_offset = parse_uint64(value);
  else if (key == "master_host")
    info.master_host = value;
  else if (key == "master_port")
    info.master_port = port_in(value);
  else if (key == "master_link_status")
    info.link_up = info.link_up.value_or(true) && value == "up";
  else if (key == "master_last_io_seconds_ago")
    info.link_silent_seconds = parse_uint64(value);
  else if (key == "master_link_down_since_seconds")
    info.link_down_seconds = parse_uint64(value);
  else if (key == "min_slaves_good_slaves")
    info.good_replicas = parse_uint64(value);
  else if (key == "slave_priority")
    info.priority = parse_uint64(value);
  else if (key == "master_failover_state")
    info.failing_over = value != "no-failover";
  else if (key == "rdb_changes_since_last_save")
    info.changes = parse_uint64(value);
  else if (key == "os")
    info.managed = value.starts_with("Amazon ElastiCache") || value.starts_with("Amazon MemoryDB");
  else if (key == "aof_enabled")
    info.has_aof = value == "1";
  else if (key == "rdb_last_save_time")
    info.last_save = parse_uint64(value);
  else if (key == "uptime_in_seconds")
    info.uptime_seconds = parse_uint64(value);
  else if (key == "server_time_usec") {
    const auto time = parse_uint64(value);
    if (time) info.server_time = wall_time(*time / 1'000'000, *time % 1'000'000);
  } else if (names_replica(key))
    info.replicas.push_back(read_replica(value));
}

void take_flags(std::string_view flags, SentinelMaster& master) {
  for (const std::string_view flag : split(flags, ',')) {
    if (flag == "s_down")
      master.subjectively_down = true;
    else if (flag == "o_down")
      master.objectively_down = true;
    else if (flag == "disconnected")
      master.disconnected = true;
    else if (flag == "failover_in_progress")
      master.failing_over = true;
    else if (flag == "force_failover" || flag == "coordinated_failover")
      master.forced = true;
  }
}

std::optional<Nanoseconds> milliseconds_in(std::string_view text) {
  const auto number = parse_uint64(text);
  if (!number || *number > kMostSeconds * 1000) return std::nullopt;
  return std::chrono::milliseconds(*number);
}

void take_field(std::string_view key, std::string_view value, SentinelMaster& master) {
  if (key == "name")
    master.name = value;
  else if (key == "ip")
    master.ip = value;
  else if (key == "port")
    master.port = port_in(value);
  else if (key == "runid")
    master.run_id = value;
  else if (key == "flags")
    take_flags(value, master);
  else if (key == "failover-timeout")
    master.failover_timeout = milliseconds_in(value);
  else if (key == "config-epoch")
    master.config_epoch = parse_uint64(value);
  else if (key == "quorum")
    master.quorum = parse_uint64(value);
  else if (key == "num-other-sentinels")
    master.other_sentinels = parse_uint64(value);
  else if (key == "down-after-milliseconds")
    master.down_after = milliseconds_in(value);
  else if (key == "last-ok-ping-reply")
    master.silent = milliseconds_in(value);
}

}  // namespace

std::string_view error_code(const RespValue& reply) {
  if (!reply.is(Kind::error)) return {};
  return std::string_view(reply.text).substr(0, reply.text.find(' '));
}

Result<RedisInfo> read_redis_role(const RespValue& reply) {
  if (!reply.is(Kind::array) || reply.items.empty() || !reply.items[0].is_text()) {
    return malformed("ROLE", "expected an array that starts with a word");
  }
  RedisInfo said;
  said.role = role_named(reply.items[0].text);
  if (!said.role)
    return malformed("ROLE", fmt::format("unknown role '{}'", sanitize(reply.items[0].text, 40)));
  if (said.role == RedisRole::replica && reply.items.size() >= 4) {
    said.master_host = reply.items[1].text;
    said.master_port = as_port(static_cast<std::uint64_t>(reply.items[2].integer));
    said.link_up = reply.items[3].text == "connected";
  }
  return said;
}

Result<WallTime> read_redis_time(const RespValue& reply) {
  if (!reply.is(Kind::array) || reply.items.size() != 2) return malformed("TIME", "expected two numbers");
  const auto seconds = parse_uint64(reply.items[0].text);
  const auto microseconds = parse_uint64(reply.items[1].text);
  if (!seconds || !microseconds) return malformed("TIME", "expected two numbers");
  const auto time = wall_time(*seconds, *microseconds);
  if (!time) return malformed("TIME", "out of range");
  return *time;
}

void read_redis_info(std::string_view text, RedisInfo& into) {
  each_line(text, [&into](const Line& line) { take_line(line, into); });
  // A replica that has no master's state (never linked, or in a full resynchronization) writes 1, which is no
  // position.
  if (into.replica_offset && *into.replica_offset <= 1) into.replica_offset.reset();
}

bool is_unknown_command(const RespValue& reply) {
  return reply.is(Kind::error) && reply.text.starts_with("ERR unknown command");
}

std::string describe_redis_error(const RespValue& reply) {
  // These errors describe the server or the account, in a fixed text.
  constexpr std::string_view kAboutServer[] = {"ASK",     "BUSY",     "CLUSTERDOWN", "LOADING",  "MASTERDOWN",
                                               "MISCONF", "MOVED",    "NOAUTH",      "NOPERM",   "NOREPLICAS",
                                               "OOM",     "READONLY", "TRYAGAIN",    "UNBLOCKED"};
  constexpr std::string_view kPhrases[] = {"unknown command",
                                           "unknown subcommand",
                                           "no such key",
                                           "No such key",
                                           "Operation against a key holding the wrong kind of value",
                                           "max number of clients reached",
                                           "max requests limit exceeded",
                                           "syntax error",
                                           "wrong number of arguments"};
  const auto code = error_code(reply);
  if (std::ranges::count(kAboutServer, code) > 0) return sanitize(reply.text, 300);
  const bool is_code = std::ranges::all_of(code, [](char letter) { return letter >= 'A' && letter <= 'Z'; });
  return with_known_phrase(is_code ? sanitize(code, 24) : "error", reply.text, kPhrases);
}

Result<SentinelMaster> read_sentinel_master(const RespValue& reply) {
  if (!reply.is(Kind::array) || reply.items.size() % 2 != 0)
    return malformed("SENTINEL", "expected name-value pairs");
  SentinelMaster master;
  for (std::size_t i = 0; i < reply.items.size(); i += 2)
    take_field(reply.items[i].text, reply.items[i + 1].text, master);
  if (master.name.empty() || master.ip.empty() || master.port == 0) {
    return malformed("SENTINEL", "a master without name, ip or port");
  }
  return master;
}

Result<std::vector<SentinelMaster>> read_sentinel_masters(const RespValue& reply) {
  if (!reply.is(Kind::array)) return malformed("SENTINEL MASTERS", "expected an array");
  std::vector<SentinelMaster> masters;
  for (const RespValue& item : reply.items) {
    auto master = read_sentinel_master(item);
    if (!master) return std::unexpected(master.error());
    masters.push_back(std::move(*master));
  }
  return masters;
}

SentinelInfo read_sentinel_info(std::string_view text) {
  SentinelInfo info;
  each_line(text, [&info](const Line& line) {
    if (line.key == "sentinel_tilt") {
      if (line.value == "0") info.tilt = false;
      if (line.value == "1") info.tilt = true;
    } else if (line.key.starts_with("master") && parse_uint64(line.key.substr(6))) {
      info.masters.push_back(read_watched(line.value));
    }
  });
  return info;
}

std::optional<SentinelQuorum> read_sentinel_quorum(const RespValue& reply) {
  SentinelQuorum quorum;
  quorum.reachable = reply.is(Kind::simple) && reply.text.starts_with("OK ");
  if (!quorum.reachable && error_code(reply) != "NOQUORUM") return std::nullopt;
  // "OK 3 usable Sentinels. ..." and "NOQUORUM 1 usable Sentinels. ..."
  const auto words = split(reply.text, ' ');
  const auto heard = words.size() > 1 ? parse_uint64(words[1]) : std::nullopt;
  if (heard && *heard <= kMostSentinels) quorum.heard = static_cast<unsigned>(*heard);
  return quorum;
}

}  // namespace qw::wire
