#include "daemon/alerting/causes/diagnose.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/causes/evidence.hpp"
#include "daemon/alerting/causes/locate.hpp"
#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/alerting/causes/wording.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::causes {
namespace {

/// Beyond this, symptoms alert by themselves.
constexpr std::size_t kMaxCauses = 100;
constexpr std::size_t kLongestSummary = 400;

/// Returns false if the next observations may still decide between the suspects.
bool settle_doubts(Diagnosis& diagnosis, const Causes& before) {
  if (std::ranges::all_of(diagnosis.suspects,
                          [](const Suspect& suspect) { return suspect.doubt == Doubt::none; }))
    return true;
  std::erase_if(diagnosis.suspects, [&before](const Suspect& suspect) {
    const auto text = describe(suspect.resource);
    return suspect.doubt == Doubt::recovering || std::ranges::none_of(before, [&text](const Cause& cause) {
             return std::ranges::count(cause.suspects, text) > 0;
           });
  });
  return !diagnosis.suspects.empty();
}

/// A bad link also delays the observations of peers. Their absence does not narrow the fault to one path.
void keep_known_link(Diagnosis& diagnosis, const Causes& before) {
  if (diagnosis.find(Resource::Type::path) == nullptr) return;
  const auto known = std::ranges::find_if(diagnosis.suspects, [&before](const Suspect& suspect) {
    if (suspect.resource.type != Resource::Type::link || suspect.resource.mode != Resource::Mode::some)
      return false;
    return std::ranges::any_of(before, [only = std::vector{describe(suspect.resource)}](const Cause& cause) {
      return cause.kind == Kind::bad_path && cause.suspects == only;
    });
  });
  if (known != diagnosis.suspects.end()) diagnosis.suspects = {*known};
}

/// A hung disk stops only the servers that write to it. If no process of the host responds, and none has
/// reported its disk, nothing points to the disk.
bool is_hung_host(const Finding& finding, std::span<const Observation* const> observations,
                  const Site& site) {
  const auto& host = finding.cause.host;
  const Resource reported_disk{.type = Resource::Type::disk, .first = host};
  if (finding.cause.kind != Kind::disk_fault || host == site.own ||
      std::ranges::count(finding.suspects, reported_disk) > 0)
    return false;
  const auto since = std::ranges::max(finding.failures, {}, &Observation::since)->since;
  return std::ranges::none_of(observations, [&](const Observation* seen) {
    // The kernel replies to the mesh's pings.
    const bool responds =
        seen->host == host && seen->step == Step::request && !seen->failed() && seen->system != kMeshSystem;
    const bool reports = seen->origin == host || (seen->observer == host && seen->failed());
    return (responds || reports) && (site.single_round || seen->at >= since);
  });
}

void blame_hung_host(Finding& finding) {
  auto& cause = finding.cause;
  cause.kind = Kind::host_unreachable;
  cause.summary =
      fmt::format("Host {} seems to hang: its servers accept connections, but none responds.", cause.host);
  const auto disk = std::ranges::find(finding.suspects, Resource::Type::disk, &Resource::type);
  finding.suspects.push_back({.type = Resource::Type::host, .first = disk->first});
}

bool is_path_fault(const Finding& finding) {
  return finding.cause.kind == Kind::link_fault && !finding.cause.peer.empty() &&
         std::ranges::count(finding.suspects, Resource::Type::disk, &Resource::type) == 0;
}

/// Names all paths of a finding that has absorbed others.
void name_paths(Finding& finding) {
  std::set<std::pair<std::string_view, std::string_view>> paths;
  for (const auto* failure : finding.failures)
    paths.insert(std::minmax<std::string_view>({failure->observer, failure->host}));
  if (paths.size() == 1) return;
  std::vector<std::string> names;
  names.reserve(paths.size());
  for (const auto& [first, second] : paths) names.push_back(fmt::format("between {} and {}", first, second));
  finding.cause.summary = fmt::format("Connections fail on several network paths: {}.", name_some(names, 6));
  std::tie(finding.cause.host, finding.cause.peer) = *paths.begin();
}

/// A partition into two groups cuts many paths, and a firewall may block many ports of one path.
void join_paths(std::vector<Finding>& findings) {
  for (auto current = findings.begin(); current != findings.end(); ++current) {
    if (!is_path_fault(*current)) continue;
    std::set<std::string> hosts{current->cause.host, current->cause.peer};
    const auto touches = [&hosts](const Finding& other) {
      return is_path_fault(other) && (hosts.contains(other.cause.host) || hosts.contains(other.cause.peer));
    };
    for (auto other = std::find_if(std::next(current), findings.end(), touches); other != findings.end();
         other = std::find_if(std::next(current), findings.end(), touches)) {
      hosts.insert({other->cause.host, other->cause.peer});
      absorb(*current, *other);
      findings.erase(other);
    }
    name_paths(*current);
  }
}

auto identity_of(const Finding& finding) {
  return std::tie(finding.cause.kind, finding.cause.host, finding.cause.peer, finding.cause.member);
}

void join_equal(std::vector<Finding>& findings) {
  std::ranges::sort(findings, {},
                    [](const Finding& finding) { return std::pair(identity_of(finding), finding.suspects); });
  std::vector<Finding> joined;
  for (auto& finding : findings) {
    if (!joined.empty() && identity_of(joined.back()) == identity_of(finding)) {
      absorb(joined.back(), finding);
    } else if (joined.size() < kMaxCauses) {
      joined.push_back(std::move(finding));
    }
  }
  findings = std::move(joined);
}

/// The host whose failures began last.
std::string_view last_lost_host(std::span<const Observation* const> failures) {
  std::map<std::string_view, SteadyTime> lost_at;
  for (const auto* failure : failures) {
    auto& first = lost_at.try_emplace(failure->host, failure->since).first->second;
    first = std::min(first, failure->since);
  }
  const auto last = std::ranges::max_element(lost_at, {}, [](const auto& entry) { return entry.second; });
  return last == lost_at.end() ? std::string_view() : last->first;
}

/// A host that was found unreachable while others still responded stays so when the daemon loses them too.
void keep_unreachable_hosts(std::vector<Finding>& findings, const Causes& before) {
  const auto isolated = std::ranges::find(findings, Kind::monitor_isolated,
                                          [](const auto& finding) { return finding.cause.kind; });
  if (isolated == findings.end()) return;
  const auto failures = isolated->failures;
  // The last host to be lost is blamed until its shared observations expire, although no other responded.
  const bool was_isolated = std::ranges::count(before, Kind::monitor_isolated, &Cause::kind) > 0;
  const auto unproven = was_isolated ? std::string_view() : last_lost_host(failures);
  for (const auto& cause : before) {
    if (cause.kind != Kind::host_unreachable || cause.host.empty() || cause.host == unproven) continue;
    Finding kept{.cause = {.kind = cause.kind, .host = cause.host, .summary = cause.summary},
                 .failures = {},
                 .suspects = {}};
    std::ranges::copy_if(failures, std::back_inserter(kept.failures),
                         [&cause](const Observation* failure) { return failure->host == cause.host; });
    if (kept.failures.empty()) continue;
    kept.suspects = {{.type = Resource::Type::host, .first = kept.failures.front()->host}};
    findings.push_back(std::move(kept));
  }
}

}  // namespace

void absorb(Finding& into, const Finding& other) {
  into.failures.insert(into.failures.end(), other.failures.begin(), other.failures.end());
  into.suspects.insert(into.suspects.end(), other.suspects.begin(), other.suspects.end());
}

std::vector<Finding> diagnose(std::span<const Observation* const> observations, const Site& site,
                              const Causes& before) {
  std::vector<Finding> findings;
  std::set<const Observation*> undecided;
  for (auto& diagnosis : locate(observations, site)) {
    if (!settle_doubts(diagnosis, before)) {
      undecided.insert(diagnosis.failures.begin(), diagnosis.failures.end());
      continue;
    }
    keep_known_link(diagnosis, before);
    auto cause = name_cause(diagnosis, site);
    if (!cause) continue;
    auto& finding = findings.emplace_back(std::move(*cause), std::move(diagnosis.failures));
    for (const auto& suspect : diagnosis.suspects) finding.suspects.push_back(suspect.resource);
    if (is_hung_host(finding, observations, site)) blame_hung_host(finding);
    // With too few hosts to show that the daemon is isolated, only its failed lookups are certain.
    if (finding.cause.kind == Kind::resolver_failing)
      finding.suspects.push_back({.type = Resource::Type::resolver});
  }

  keep_unreachable_hosts(findings, before);
  join_lost_hosts(findings, observations, site, before);
  merge_degraded_paths(findings, observations, undecided, site, before);
  join_equal(findings);
  join_paths(findings);
  for (auto& finding : findings) add_measurements(finding, before);

  for (auto& [cause, failures, suspects] : findings) {
    Diagnosis joined{.suspects = {}, .failures = failures};
    std::set<std::string> names;
    for (const auto& suspect : suspects) {
      joined.suspects.push_back({.resource = suspect});
      names.insert(describe(suspect));
    }
    cause.suspects.assign(names.begin(), names.end());
    cause.summary = shorten(cause.summary, kLongestSummary);
    cause.evidence = list_evidence(joined, observations);
  }
  return findings;
}

}  // namespace qw::causes
