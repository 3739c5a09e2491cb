#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/base/duration.hpp"
#include "daemon/causes/diagnoses.hpp"

namespace qw::causes {
namespace {

/// After a restart, members stand alone until they have rejoined their clusters.
constexpr Nanoseconds kRejoining = std::chrono::minutes(2);
/// From here on, probes and heartbeats time out. On a better path, a timeout has some other cause.
constexpr double kSevereLoss = 0.2;
constexpr double kSevereRttSeconds = 0.4;

bool is_rejoining(const Hosts& hosts, const TargetState& target) {
  return std::ranges::any_of(target.members, [&](const MemberState& member) {
    // When the daemon's own host rejoins, it is the other hosts that seem to return.
    const bool concerned = member.host == target.lone_host || target.lone_host == hosts.own;
    return concerned && (member.joining || (member.last_down && hosts.now - *member.last_down < kRejoining));
  });
}

/// A host that is healthy from here, which shows that the daemon's own link is not at fault.
std::string_view find_clean_path(const Hosts& hosts) {
  for (const auto& [name, endpoints] : hosts.by_name) {
    const auto measured = [](const Endpoint& one) { return one.member->path.measured; };
    const auto bad = [](const Endpoint& one) { return one.member->path.lossy || one.member->path.slow; };
    if (name != hosts.own && std::ranges::any_of(endpoints, measured) && std::ranges::none_of(endpoints, bad))
      return name;
  }
  return {};
}

/// A path between two members of a cluster disturbs both of them, and their elections.
void add_near_end(const TargetState& target, std::string_view own, Affected& affected) {
  affected.dependents.clear();
  if (own.empty()) return;
  for (const auto& member : target.members) {
    if (member.host == own && !member.failure && member.standing.clustered)
      affected.dependents.push_back(member.name);
  }
  affected.whole = !affected.dependents.empty();
}

Cause bad_path(const Hosts& hosts, const Endpoints& endpoints, const MemberState& peer,
               std::string_view clean) {
  const auto& path = peer.path;
  const std::string_view problem = !path.slow   ? "loses packets"
                                   : path.lossy ? "is slow and loses packets"
                                                : "is slow";
  Cause cause{.kind = Kind::bad_path, .host = peer.host, .since = peer.bad_path.began};
  cause.summary = fmt::format("The network path between {} and {} {}.",
                              hosts.own.empty() ? "quorumwatch" : hosts.own, peer.host, problem);
  if (path.lossy)
    cause.evidence.push_back(fmt::format("{:.0f}% of the packets are lost", path.loss_ratio * 100));
  if (path.slow) cause.evidence.push_back("the round-trip time is " + spoken_duration(path.rtt_seconds));
  cause.evidence.push_back(fmt::format("the path to {} is healthy", clean));
  const bool severe = path.loss_ratio >= kSevereLoss || path.rtt_seconds >= kSevereRttSeconds;
  const auto suffers = [&](const MemberState& one) {
    return one.host == peer.host && (!one.failure || (severe && one.unreachable));
  };
  for (const auto& [target, member] : endpoints) {
    if (!suffers(*member) || (!cause.affected.empty() && cause.affected.back().target == target->id))
      continue;
    add_near_end(*target, hosts.own, cause.affected.emplace_back(affected_in(*target, suffers)));
  }
  return cause;
}

}  // namespace

void find_partitioned_hosts(const Hosts& hosts, Causes& out) {
  std::map<std::string_view, std::vector<const TargetState*>> alone_in;
  for (const auto* target : hosts.targets) {
    if (!target->lone) continue;
    const bool known = hosts.found_before(Kind::host_partitioned, target->lone_host) != nullptr;
    if (known || (hosts.confirms(target->lone) && !is_rejoining(hosts, *target)))
      alone_in[target->lone_host].push_back(target);
  }
  for (const auto& [host, targets] : alone_in) {
    if (targets.size() < 2) continue;
    Cause cause{.kind = Kind::host_partitioned, .host = std::string(host), .since = WallTime::max()};
    cause.summary =
        fmt::format("Host {} is running, but is cut off from the other hosts of its clusters.", host);
    for (const auto* target : targets) {
      cause.since = std::min(cause.since, target->lone.began);
      cause.evidence.push_back(describe(target->id) + ": " + target->lone_evidence);
    }
    // The other clusters on the host are cut off too, although some take a minute to notice.
    cause.affected = affected_on(hosts.by_name.at(host), [&](const MemberState& one) {
      return one.host == cause.host && !one.failure && one.standing.clustered;
    });
    out.push_back(std::move(cause));
  }
}

void find_bad_paths(const Hosts& hosts, Causes& out) {
  const auto clean = find_clean_path(hosts);
  if (clean.empty()) return;
  for (const auto& [name, endpoints] : hosts.by_name) {
    const bool known = hosts.found_before(Kind::bad_path, name) != nullptr;
    const auto bad = std::ranges::find_if(endpoints, [&](const Endpoint& one) {
      return known ? static_cast<bool>(one.member->bad_path) : hosts.confirms(one.member->bad_path);
    });
    if (bad != endpoints.end() && name != hosts.own)
      out.push_back(bad_path(hosts, endpoints, *bad->member, clean));
  }
}

}  // namespace qw::causes
