#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "daemon/base/name_some.hpp"
#include "daemon/causes/diagnoses.hpp"

namespace qw::causes {
namespace {

/// A target with a long interval must not delay a cause with a reply from before the fault.
constexpr Nanoseconds kReplyIsRecent = std::chrono::seconds(8);
/// When a whole host fails or returns, its endpoints follow one by one within these times.
constexpr Nanoseconds kHostFails = std::chrono::seconds(12);
constexpr Nanoseconds kHostReturns = std::chrono::seconds(30);
/// Replicas notice a dead peer only after their own timeout, which is 60 s in PostgreSQL and Redis.
constexpr Nanoseconds kPeersNotice = std::chrono::seconds(90);

/// The distinct endpoints that are confirmed unreachable, longest first. Empty if the host shows any sign of
/// life.
Endpoints unreachable_endpoints(const Hosts& hosts, const Endpoints& endpoints) {
  Endpoints unreachable;
  for (const auto& one : endpoints) {
    if (hosts.confirms(one.member->unreachable)) unreachable.push_back(one);
  }
  if (unreachable.empty()) return {};
  std::ranges::sort(unreachable, {}, [](const Endpoint& one) {
    return std::pair(one.member->unreachable.since, std::string_view(one.member->name));
  });
  const auto since = unreachable.front().member->unreachable.since;
  for (const auto& [target, member] : endpoints) {
    const bool outdated = member->probed < since && hosts.now - member->probed > kReplyIsRecent;
    if (member->proves_host_alive() && !outdated) return {};
  }
  std::set<std::string_view> seen;
  std::erase_if(unreachable, [&seen](const Endpoint& one) { return !seen.insert(one.member->name).second; });
  return unreachable;
}

bool is_unreachable(const MemberState& member) {
  return static_cast<bool>(member.unreachable);
}

/// The daemon's own host proves nothing about its network, unless there is no third host.
std::string_view find_witness(const Hosts& hosts, const Endpoint& failing) {
  for (const auto& [name, endpoints] : hosts.by_name) {
    if (name == hosts.own && hosts.by_name.size() > 2) continue;
    if (std::ranges::any_of(endpoints, [&](const Endpoint& one) { return hosts.witnesses(one, failing); }))
      return name;
  }
  return {};
}

/// What the other cluster members report about an unreachable host. Each is empty or one observation.
struct PeerReports {
  std::string lost, connected;
};

void add_peer_reports(const Endpoint& unreachable, PeerReports& out) {
  const auto& gone = *unreachable.member;
  const auto cluster = describe(unreachable.target->id);
  if (gone.standing.link_up) {
    const bool up = *gone.standing.link_up;
    (up ? out.connected : out.lost) = fmt::format(
        "{}: the leader {} {}", cluster, up ? "still replicates to" : "has lost its link to", gone.name);
  }
  for (const auto& peer : unreachable.target->members) {
    if (peer.failure || peer.host == gone.host) continue;
    if (gone.led && peer.standing.leads) {
      out.lost = fmt::format("{}: {} has replaced {} as the leader", cluster, peer.name, gone.name);
    } else if (gone.led && peer.standing.link_up == false) {
      out.lost = fmt::format("{}: {} has lost its link to {}", cluster, peer.name, gone.name);
    } else if (peer.standing.follows == gone.name && peer.standing.hears_leader) {
      out.connected = fmt::format("{}: {} still hears from {}", cluster, peer.name, gone.name);
    }
  }
}

void describe_unreachable(const Hosts& hosts, const Endpoints& unreachable, Cause& cause) {
  PeerReports peers;
  std::vector<std::string_view> names;
  for (const auto& one : unreachable) {
    add_peer_reports(one, peers);
    names.push_back(one.member->name);
  }
  std::ranges::sort(names);
  cause.evidence.push_back(
      fmt::format("none of its {} endpoints responds: {}", names.size(), name_some(names)));
  if (!peers.lost.empty()) {
    cause.summary = fmt::format("Host {} is down or cut off.", cause.host);
    cause.evidence.push_back(std::move(peers.lost));
  } else if (!peers.connected.empty() &&
             hosts.now - unreachable.front().member->unreachable.since > kPeersNotice) {
    cause.summary =
        fmt::format("Host {} is unreachable from quorumwatch, but its peers still reach it.", cause.host);
    cause.evidence.push_back(std::move(peers.connected));
  } else {
    cause.summary = fmt::format("Host {} is unreachable.", cause.host);
  }
}

bool is_blamed_on_path(const Causes& found, const Endpoint& failing) {
  return failing.member->unreachable && std::ranges::any_of(found, [&](const Cause& cause) {
           const auto* affected = cause.kind == Kind::bad_path ? cause.find(failing.target->id) : nullptr;
           return affected != nullptr && std::ranges::binary_search(affected->members, failing.member->name);
         });
}

/// Whether one endpoint has failed for long enough while the other responded.
bool fails_alone(const Endpoint& failing, const Endpoint& responding) {
  const auto up_since = responding.member->up.since, down_since = failing.member->down.since;
  const auto overlap =
      std::min(responding.member->probed, failing.member->probed) - std::max(up_since, down_since);
  return overlap >= (up_since > down_since ? kHostReturns : kHostFails);
}

std::optional<Cause> unresponsive(const Hosts& hosts, const Endpoints& neighbours, const Endpoint& failing) {
  const auto& member = *failing.member;
  const bool known = hosts.found_before(Kind::process_unresponsive, member.host, member.name) != nullptr;
  const auto witness = std::ranges::find_if(neighbours, [&](const Endpoint& one) {
    return one.member->name != member.name && !one.target->forwarded && one.member->up &&
           (known || hosts.single_round || fails_alone(failing, one));
  });
  if (witness == neighbours.end()) return std::nullopt;
  return Cause{
      .kind = Kind::process_unresponsive,
      .host = member.host,
      .member = member.name,
      .since = member.down.began,
      .summary = fmt::format("The {} process at {} {}, but its host {} responds.", failing.target->id.system,
                             member.name, member.unreachable ? "hangs or is firewalled" : "is not running",
                             member.host),
      .evidence = {fmt::format("probes of {} fail: {}", member.name, name(*member.failure)),
                   fmt::format("{} on the same host responds", witness->member->name)},
      .affected = affected_on(neighbours,
                              [&](const MemberState& one) { return one.name == member.name && one.down; })};
}

/// Members on the isolated host are cut off too. A member without a quorum may report no role, so it is not
/// recognised as a replica.
void add_cut_off_neighbours(const Hosts& hosts, const TargetState& target, Affected& affected) {
  auto& dependents = affected.dependents;
  for (const auto& member : target.members) {
    const auto& standing = member.standing;
    if (hosts.own.empty() || member.host != hosts.own || member.failure) continue;
    if (!standing.replica && !standing.leads && !standing.problem.empty()) dependents.push_back(member.name);
  }
  std::ranges::sort(dependents);
}

}  // namespace

void find_isolated_monitor(const Hosts& hosts, Causes& out) {
  Cause cause{.kind = Kind::monitor_isolated, .host = std::string(hosts.own)};
  std::vector<std::string_view> unreachable_hosts;
  SteadyTime all_unreachable_since;
  for (const auto& [name, endpoints] : hosts.by_name) {
    if (name == hosts.own) continue;
    const auto unreachable = unreachable_endpoints(hosts, endpoints);
    if (!unreachable.empty()) {
      unreachable_hosts.push_back(name);
      cause.since = std::max(cause.since, unreachable.front().member->unreachable.began);
      all_unreachable_since = std::max(all_unreachable_since, unreachable.front().member->unreachable.since);
    } else if (std::ranges::any_of(endpoints, [&](const Endpoint& one) {
                 return one.member->proves_host_alive() && hosts.now - one.member->probed <= kReplyIsRecent;
               })) {
      return;
    }
  }
  if (unreachable_hosts.size() < 2) return;
  // With a long interval or timeout no reply is recent, but a reply from after the outage began still counts.
  for (const auto& [name, endpoints] : hosts.by_name) {
    if (name != hosts.own && std::ranges::any_of(endpoints, [&](const Endpoint& one) {
          return one.member->proves_host_alive() && one.member->probed >= all_unreachable_since;
        }))
      return;
  }
  const auto is_out_of_reach = [&](const MemberState& member) {
    return member.unreachable && (hosts.own.empty() || member.host != hosts.own);
  };
  for (const auto* target : hosts.targets) {
    auto affected = affected_in(*target, is_out_of_reach);
    if (affected.members.empty()) continue;
    add_cut_off_neighbours(hosts, *target, affected);
    affected.whole = std::ranges::all_of(target->members, [&](const MemberState& member) {
      return !member.failure || is_out_of_reach(member);
    });
    cause.affected.push_back(std::move(affected));
  }
  // The processes of a single cluster may all hang.
  if (cause.affected.size() < 2) return;
  cause.summary = fmt::format(
      "quorumwatch{} cannot reach any other host: either its own network is down, or all those hosts are.",
      hosts.own.empty() ? "" : " on " + cause.host);
  cause.evidence = {fmt::format("no endpoint responds on {}", name_some(unreachable_hosts))};
  out.push_back(std::move(cause));
}

void find_unreachable_hosts(const Hosts& hosts, Causes& out) {
  for (const auto& [name, endpoints] : hosts.by_name) {
    const auto unreachable = unreachable_endpoints(hosts, endpoints);
    if (unreachable.size() < 2 || name == hosts.own) continue;
    const auto witness = find_witness(hosts, unreachable[1]);
    if (witness.empty() && hosts.found_before(Kind::host_unreachable, name) == nullptr) continue;
    Cause cause{.kind = Kind::host_unreachable,
                .host = std::string(name),
                .since = unreachable[1].member->unreachable.began};
    describe_unreachable(hosts, unreachable, cause);
    if (!witness.empty()) cause.evidence.push_back(fmt::format("host {} responds", witness));
    cause.affected = affected_on(
        endpoints, [&](const MemberState& one) { return one.host == cause.host && is_unreachable(one); });
    // The endpoints of one target may be a single process that hangs, such as a Kafka broker and controller.
    if (cause.affected.size() < 2) continue;
    out.push_back(std::move(cause));
  }
}

void find_unresponsive_processes(const Hosts& hosts, Causes& out) {
  for (const auto& [name, endpoints] : hosts.by_name) {
    const auto blamed = [&host = name](const Cause& cause) {
      return cause.kind == Kind::host_unreachable && cause.host == host;
    };
    if (std::ranges::any_of(out, blamed)) continue;
    std::set<std::string_view> seen;
    for (const auto& one : endpoints) {
      if (!hosts.confirms(one.member->down) || one.target->forwarded || is_blamed_on_path(out, one)) continue;
      // A peer that echoes no packets is not a process.
      if (one.member->pinged || !seen.insert(one.member->name).second) continue;
      if (auto cause = unresponsive(hosts, endpoints, one)) out.push_back(std::move(*cause));
    }
  }
}

}  // namespace qw::causes
