#include "daemon/alerting/causes/lost_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::causes {
namespace {

/// Two hosts may fail together by chance.
constexpr std::size_t kSmallestGroup = 3;
/// The mesh reports a peer from DNS 40 s later than a cluster's probe does.
constexpr Nanoseconds kLostTogether = std::chrono::seconds(60);
constexpr Nanoseconds kShowsLifeFor = std::chrono::seconds(15);
constexpr std::size_t kHostsInSummary = 5;
/// On the larger side of a partition, the average daemon has lost fewer than half of its ten peers.
constexpr std::size_t kLostPerResponding = 5;

using HostViews = std::set<std::string_view>;

HostViews responding_hosts(std::span<const Observation* const> observations, const Site& site) {
  HostViews hosts{site.own};
  for (const auto* seen : observations) {
    if (site.now - seen->at > kShowsLifeFor) continue;
    if (!seen->origin.empty()) hosts.insert(seen->origin);
    if (!seen->failed() && seen->reporter.empty()) hosts.insert(seen->host);
  }
  return hosts;
}

/// A daemon's few peers may be on either side by chance, so a count of the whole mesh overrules them.
bool is_on_smaller_side(std::span<const Observation* const> failures,
                        std::span<const Observation* const> observations, const Site& site) {
  HostViews lost, recently_lost;
  bool has_lost_peer = false;
  for (const auto* failure : failures) {
    if (failure->step != Step::echo) continue;
    lost.insert(failure->host);
    if (site.now - failure->at <= kShowsLifeFor) recently_lost.insert(failure->host);
    has_lost_peer = has_lost_peer || failure->origin.empty();
  }
  std::vector<const Observation*> of_mesh;
  std::ranges::copy_if(observations, std::back_inserter(of_mesh),
                       [](const Observation* seen) { return seen->system == kMeshSystem; });
  const auto responding = responding_hosts(of_mesh, site).size();

  const bool is_large = site.mesh_size > kSmallMesh;
  // A daemon may list only a part of a large mesh, and then learns of more hosts than it lists.
  if (is_large && lost.size() + responding <= site.mesh_size) {
    if (2 * responding > site.mesh_size) return false;
    if (2 * lost.size() > site.mesh_size && has_lost_peer) return true;
  }
  // One rack of a large mesh probes too few hosts to count a majority.
  const bool is_outnumbered = is_large && recently_lost.size() > kLostPerResponding * responding;
  return site.has_lost_most_peers && (site.has_lost_target || is_outnumbered);
}

void blame_own_side(std::vector<Finding>& findings, std::span<const Observation* const> observations,
                    const Site& site) {
  const auto responding = responding_hosts(observations, site);
  const auto is_beyond = [&responding](const Observation* seen) {
    const bool has_no_reply = seen->outcome == Outcome::timed_out || seen->outcome == Outcome::no_route ||
                              (!seen->reporter.empty() && seen->failed());
    return has_no_reply && (seen->step == Step::resolve || !responding.contains(seen->host));
  };
  Finding isolated{.cause = {.kind = Kind::monitor_isolated,
                             .host = {},
                             .summary = "quorumwatch cannot reach most of its peers: either its part of the "
                                        "network is cut off, or those hosts are down.",
                             .critical = true},
                   .failures = {},
                   .suspects = {{.type = Resource::Type::monitor}}};
  std::ranges::copy_if(observations, std::back_inserter(isolated.failures), is_beyond);

  // Failed lookups alone are a fault of the resolver.
  const bool only_lookups_fail = std::ranges::count(isolated.failures, Step::resolve, &Observation::step) ==
                                 std::ssize(isolated.failures);
  if (only_lookups_fail || !is_on_smaller_side(isolated.failures, observations, site)) return;

  std::erase_if(findings,
                [&](const Finding& finding) { return std::ranges::all_of(finding.failures, is_beyond); });
  findings.push_back(std::move(isolated));
}

/// The hosts of the group, and when each was lost.
std::map<std::string, SteadyTime> find_lost_group(const std::vector<Finding>& findings,
                                                  const Causes& before) {
  std::map<std::string, SteadyTime> lost;
  for (const auto& [cause, failures, suspects] : findings) {
    if (cause.kind == Kind::host_unreachable)
      lost.emplace(cause.host, std::ranges::min(failures, {}, &Observation::since)->since);
  }
  const auto known = std::ranges::find_if(before, [](const Cause& cause) {
    return cause.kind == Kind::host_unreachable && !cause.hosts.empty();
  });

  std::map<std::string, SteadyTime> group;
  for (const auto& [host, since] : lost) {
    const auto together = std::ranges::count_if(lost, [&since](const auto& other) {
      return std::chrono::abs(other.second - since) <= kLostTogether;
    });
    const bool was_in_group = known != before.end() && std::ranges::binary_search(known->hosts, host);
    if (was_in_group || static_cast<std::size_t>(together) >= kSmallestGroup) group.emplace(host, since);
  }
  return group;
}

/// One witness is too few to name a host by itself, but enough to add it to a group.
void add_unnamed_hosts(std::map<std::string, SteadyTime>& group, std::vector<Finding>& findings,
                       std::span<const Observation* const> observations, const Site& site) {
  const auto responding = responding_hosts(observations, site);
  for (const auto* seen : observations) {
    const bool is_lost = seen->outcome == Outcome::timed_out || seen->outcome == Outcome::no_route;
    if (!is_lost || seen->step != Step::echo || !seen->origin.empty() || responding.contains(seen->host))
      continue;
    const auto names_it = [seen](const Finding& finding) { return finding.cause.host == seen->host; };
    const auto coincides = [seen](const auto& lost) {
      return std::chrono::abs(lost.second - seen->since) <= kLostTogether;
    };
    if (std::ranges::any_of(findings, names_it) || std::ranges::none_of(group, coincides)) continue;
    group.emplace(seen->host, seen->since);
    findings.push_back({.cause = {.kind = Kind::host_unreachable, .host = seen->host},
                        .failures = {seen},
                        .suspects = {{.type = Resource::Type::host, .first = seen->host}}});
  }
}

}  // namespace

std::size_t probed_mesh_size(const Round& round) {
  for (const auto& reading : round.facts->readings) {
    if (reading.family->name == metric::kMeshProbedPeers) return static_cast<std::size_t>(reading.value) + 1;
  }
  // A failed round has no readings.
  return round.facts->unanswered.size() + 1;
}

bool has_lost_most_peers(const Round& round) {
  const auto& facts = *round.facts;
  if (round.target.system != kMeshSystem || facts.traits.own_host.empty()) return false;
  HostViews responding;
  for (const auto& peer : facts.responded) responding.insert(peer.member);
  responding.erase("");

  const auto probed = probed_mesh_size(round) - 1;
  return probed >= responding.size() + kSmallestGroup && probed > (2 * responding.size()) + 1;
}

void join_lost_hosts(std::vector<Finding>& findings, std::span<const Observation* const> observations,
                     const Site& site, const Causes& before) {
  const auto is_isolation = [](const Finding& finding) {
    return finding.cause.kind == Kind::monitor_isolated;
  };
  if (site.mesh_size > 0 && std::ranges::none_of(findings, is_isolation))
    blame_own_side(findings, observations, site);

  auto group = find_lost_group(findings, before);
  if (group.size() < 2) return;
  add_unnamed_hosts(group, findings, observations, site);
  Finding joined{.cause = {.kind = Kind::host_unreachable, .host = {}}, .failures = {}, .suspects = {}};
  for (const auto& [host, since] : group) joined.cause.hosts.push_back(host);
  auto names = joined.cause.hosts;
  std::ranges::sort(names, {}, [](std::string_view host) { return std::pair(host.size(), host); });
  joined.cause.summary = fmt::format("{} hosts became unreachable together: {}.", group.size(),
                                     name_some(names, kHostsInSummary));

  const auto is_part = [&group](const Finding& finding) {
    return finding.cause.kind == Kind::host_unreachable && group.contains(finding.cause.host);
  };
  for (const auto& finding : findings) {
    if (is_part(finding)) absorb(joined, finding);
  }
  std::erase_if(findings, is_part);
  findings.push_back(std::move(joined));
}

Causes split_by_host(const Cause& cause, const std::function<const Tuning*(const TargetId&)>& tuning_of) {
  if (cause.kind != Kind::host_unreachable || cause.hosts.empty()) return {cause};
  std::map<std::string, std::vector<Affected>> by_host;
  for (const auto& all : cause.affected) {
    const auto* const tuning = tuning_of(all.target);
    const auto part_on = [&](std::string_view host) -> Affected& {
      auto& parts = by_host[std::string(host)];
      if (parts.empty() || parts.back().target != all.target)
        parts.push_back({.target = all.target,
                         .members = {},
                         .whole = all.whole,
                         .can_damage = all.can_damage,
                         .follows_split = all.follows_split});
      return parts.back();
    };
    for (const auto& member : all.members) part_on(machine_of(tuning, member)).members.push_back(member);
    for (const auto& member : all.obstructed)
      part_on(machine_of(tuning, member)).obstructed.push_back(member);
    // The alert of any one host folds the symptoms of the dependents.
    part_on(all.members.empty() ? cause.hosts.front() : machine_of(tuning, all.members.front())).dependents =
        all.dependents;
  }

  Causes out;
  for (auto& [host, affected] : by_host)
    out.push_back({.kind = cause.kind,
                   .host = host,
                   .summary = cause.summary,
                   .affected = std::move(affected),
                   .hosts = {host}});
  return out;
}

}  // namespace qw::causes
