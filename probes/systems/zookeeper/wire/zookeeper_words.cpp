#include "probes/systems/zookeeper/wire/zookeeper_words.hpp"

#include <algorithm>
#include <charconv>

#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

std::optional<ZookeeperMode> mode_of(std::string_view word) {
  if (word == "leader") return ZookeeperMode::leader;
  if (word == "follower") return ZookeeperMode::follower;
  if (word == "observer") return ZookeeperMode::observer;
  if (word == "standalone") return ZookeeperMode::standalone;
  return std::nullopt;
}

/// Parses "3", and "3.0" as the Prometheus metrics provider writes it.
std::optional<unsigned> count_of(std::string_view text) {
  unsigned out = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (error != std::errc() || (end != text.data() + text.size() && *end != '.')) return std::nullopt;
  return out;
}

}  // namespace

Result<ZookeeperState> parse_zookeeper_srvr(std::string_view text) {
  ZookeeperState out;
  if (text.contains("not in the whitelist"))
    return fail(ErrorKind::rejected, "the server does not allow 'srvr': add it to 4lw.commands.whitelist");
  if (text.contains("not currently serving requests")) return out;
  const bool read_only = text.contains("READ-ONLY mode");
  bool any_zxid = false, any_mode = false;
  for (const auto line : split(text, '\n')) {
    const auto colon = line.find(": ");
    if (colon == std::string_view::npos) continue;
    const auto name = line.substr(0, colon);
    const auto value = trim(line.substr(colon + 2));
    if (name.starts_with("ClickHouse Keeper")) out.keeper = true;
    if (name == "Received") out.received = parse_uint64(value);
    if (name == "Sent") out.sent = parse_uint64(value).value_or(0);
    if (name == "Outstanding") out.outstanding = parse_uint64(value).value_or(0);
    if (name == "Mode") {
      out.mode = mode_of(value);
      any_mode = out.mode.has_value();
    }
    if (name == "Zxid") {
      const auto zxid = value.starts_with("0x") ? parse_hex_uint64(value.substr(2)) : parse_uint64(value);
      any_zxid = zxid.has_value();
      out.zxid = zxid.value_or(0);
    }
  }
  if (read_only) return ZookeeperState();
  if (!any_mode || !any_zxid)
    return fail(ErrorKind::protocol,
                "unexpected reply to 'srvr': check that this is a ZooKeeper client port");
  return out;
}

ZookeeperFollowers parse_zookeeper_mntr(std::string_view text) {
  ZookeeperFollowers out;
  unsigned non_voting = 0;
  for (const auto line : split(text, '\n')) {
    const auto tab = line.find('\t');
    if (tab == std::string_view::npos) continue;
    const auto name = line.substr(0, tab);
    if (name == "zk_quorum_size") out.voters = count_of(trim(line.substr(tab + 1)));
    if (name == "zk_synced_followers") out.synced = count_of(trim(line.substr(tab + 1)));
    if (name == "zk_proposal_count") out.proposals = parse_uint64(trim(line.substr(tab + 1)));
    if (name == "zk_commit_count") out.commits = parse_uint64(trim(line.substr(tab + 1)));
    if (name == "zk_synced_non_voting_followers")
      non_voting = count_of(trim(line.substr(tab + 1))).value_or(0);
  }
  // A server that was removed with `reconfig` and still runs is counted among the synced followers.
  if (out.synced) *out.synced -= std::min(*out.synced, non_voting);
  return out;
}

ZookeeperTimes parse_zookeeper_conf(std::string_view text) {
  constexpr std::uint64_t kLongestMilliseconds = 3'600'000;
  std::uint64_t tick = 0, ticks = 0;
  for (const auto line : split(text, '\n')) {
    const auto value = count_of(trim(line.substr(line.find('=') + 1))).value_or(0);
    if (line.starts_with("tickTime=")) tick = value;
    if (line.starts_with("syncLimit=")) ticks = value;
  }
  if (tick * ticks == 0 || tick * ticks > kLongestMilliseconds) return {};
  // The leader pings its followers twice in each tick.
  return {.election_timeout = std::chrono::milliseconds(tick * ticks),
          .heartbeat_interval = Nanoseconds(std::chrono::milliseconds(tick)) / 2};
}

ZookeeperEnsemble parse_zookeeper_ensemble(std::string_view text) {
  constexpr std::size_t kMaxServers = 255;
  constexpr unsigned kMaxWeight = 1'000'000;
  ZookeeperEnsemble out;
  for (const auto line : split(text, '\n')) {
    const auto key = line.substr(0, line.find('='));
    const auto value = trim(line.substr(line.find('=') + 1));
    if (key == "serverId") out.own_id = parse_uint64(value);
    const auto id = parse_uint64(key.substr(key.find('.') + 1));
    if (!id) continue;
    if (key.starts_with("server.") && value.contains(":participant")) {
      // HOST:2888:3888, further addresses after "|", and then the role.
      const auto first = value.substr(0, std::min(value.find('|'), value.find(":participant")));
      out.servers[*id].address = sanitize(first.substr(0, first.rfind(':')));
    } else if (key.starts_with("weight.")) {
      out.servers[*id].weight = std::min(count_of(value).value_or(1), kMaxWeight);
    } else if (key.starts_with("group.")) {
      for (const auto server : split(value, ':')) out.servers[parse_uint64(server).value_or(0)].group = *id;
    }
    if (out.servers.size() > kMaxServers) return {};
  }
  return out;
}

}  // namespace qw::wire
