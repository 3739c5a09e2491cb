#include "probes/systems/consul/wire/consul_reply.hpp"

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

// Consul's upper limits for a session's TTL and lock delay.
constexpr Nanoseconds kLongestSession = std::chrono::hours(24);
constexpr std::uint64_t kLongestDelayNanoseconds = 60'000'000'000;

std::optional<ConsulState> state_of(std::string_view word) {
  if (word == "Follower") return ConsulState::follower;
  if (word == "Candidate") return ConsulState::candidate;
  if (word == "Leader") return ConsulState::leader;
  return std::nullopt;
}

}  // namespace

Result<ConsulSelf> parse_consul_self(std::string_view body) {
  auto root = JsonReader::of(body);
  auto config = root.inner("Config");
  auto stats = root.inner("Stats");
  auto member = root.inner("Member");
  if (root.good() && !stats.has("raft"))
    return fail(ErrorKind::rejected, "this is a client agent, not a server: list only servers in 'members'");
  auto raft = stats.inner("raft");
  ConsulSelf out;
  out.id = config.name("NodeID");
  out.datacenter = config.name("Datacenter");
  const auto host = member.name("Addr");
  out.address = (host.contains(':') ? "[" + host + "]" : host) + ":" + member.inner("Tags").name("port");
  const auto state = state_of(raft.text("state"));
  if (!state) raft.complain("state", "a Raft state");
  out.state = state.value_or(ConsulState::follower);
  out.term = raft.decimal("term");
  out.commit = raft.decimal("commit_index");
  out.last_log = raft.decimal("last_log_index");
  out.leader = stats.inner("consul").name("leader_addr");
  out.bootstrap_expect = parse_uint64(member.inner("Tags").text("expect")).value_or(0);
  out.name_hash = stable_hash(member.text("Name"));
  if (stats.inner("consul").decimal("known_datacenters") > 1) {
    auto wan = stats.if_inner("serf_wan");
    out.wan_state = wan.name("members") + "/" + wan.name("failed") + "/" + wan.name("left");
  }
  const auto configuration = raft.text("latest_configuration");
  const auto status = member.if_count("Status");
  out.joined = configuration != "[]";
  // A leader removes itself from Raft several seconds before its gossip state changes.
  out.leaving = (configuration.contains("ID:") && !configuration.contains(out.id) &&
                 !configuration.contains(out.address)) ||
                status == std::to_underlying(GossipState::leaving) ||
                status == std::to_underlying(GossipState::left);
  if (!root.good()) return root.error();
  // DebugConfig may change with any version, so a problem in it is not an error.
  const auto timeout = parse_duration(root.inner("DebugConfig").text("ConsulRaftHeartbeatTimeout"));
  if (timeout && *timeout < std::chrono::hours(1)) out.heartbeat_timeout = *timeout;
  out.coordinate = read_consul_coordinate(root);
  return out;
}

Result<std::vector<ConsulServer>> parse_consul_servers(std::string_view body) {
  auto root = JsonReader::of(body);
  std::vector<ConsulServer> out;
  for (auto& server : root.list("Servers"))
    out.push_back({.id = server.name("ID"),
                   .votes = server.flag("Voter"),
                   .address = server.name("Address"),
                   .name_hash = stable_hash(server.text("Node"))});
  return root.finish(std::move(out));
}

std::unique_ptr<JsonStream<std::vector<GossipNode>>> stream_consul_gossip(bool with_all_names) {
  return std::make_unique<JsonListStream<std::vector<GossipNode>>>(
      [with_all_names](std::string_view item, std::vector<GossipNode>& into) -> Result<void> {
        constexpr std::size_t kMaxGossipNodes = 100'000, kNamedNodes = 1000;
        if (into.size() == kMaxGossipNodes) return fail(ErrorKind::too_large, "more than 100,000 nodes");
        auto node = JsonReader::of(item);
        const auto status = node.plain("Status");
        const bool known = status <= std::to_underlying(GossipState::failed);
        into.push_back({stable_hash(node.text("Name")),
                        known ? static_cast<GossipState>(status) : GossipState::unknown});
        if (with_all_names || into.size() <= kNamedNodes || into.back().state != GossipState::alive)
          into.back().name = node.name("Name");
        if (!node.good()) return node.error();
        return {};
      });
}

Result<ConsulKey> parse_consul_key(std::string_view body) {
  auto root = JsonReader::of(body);
  auto keys = root.list("");
  if (keys.size() != 1) return root.good() ? malformed("expected one key") : root.error();
  auto& key = keys.front();
  constexpr std::uint64_t kSemaphoreFlags = 0xe0f69a2baa414de0;  // SemaphoreFlagValue in Consul's Go client
  ConsulKey out{key.name("Session"), key.plain("LockIndex"), key.plain("CreateIndex")};
  out.value = key.text("Value");
  out.semaphore = out.session.empty() && key.maybe_plain("Flags") == kSemaphoreFlags;
  return root.finish(std::move(out));
}

Result<std::vector<std::string>> parse_consul_semaphore(std::string_view value) {
  auto root = JsonReader::of(value);
  root.plain("Limit");
  auto holders = root.if_inner("Holders").keys();
  std::ranges::sort(holders);
  return root.finish(std::move(holders));
}

Result<std::optional<ConsulSession>> parse_consul_session(std::string_view body) {
  auto root = JsonReader::of(body);
  std::optional<ConsulSession> out;
  for (auto& session : root.list("")) {
    out = {.name = session.name("Name"),
           .node = session.name("Node"),
           .ttl = {},
           .lock_delay = Nanoseconds(std::min(session.plain("LockDelay"), kLongestDelayNanoseconds))};
    const auto ttl = parse_duration(session.text("TTL"));
    if (ttl && *ttl > Nanoseconds{}) out->ttl = std::min(*ttl, kLongestSession);
  }
  return root.finish(std::move(out));
}

Result<std::string> parse_consul_new_session(std::string_view body) {
  auto root = JsonReader::of(body);
  if (!root.has("ID")) root.complain("ID", "a session");
  return root.finish(root.name("ID"));
}

}  // namespace qw::wire
