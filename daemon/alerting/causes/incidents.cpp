#include "daemon/alerting/causes/incidents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::causes {
namespace {

constexpr Nanoseconds kIncidentEnds = std::chrono::minutes(15);
/// A shorter gap is a change of the diagnosis rather than a repair.
constexpr Nanoseconds kShortestGap = std::chrono::seconds(10);
/// After a restart, the evidence of a lasting fault takes this long to return.
constexpr Nanoseconds kEvidenceReturns = std::chrono::seconds(90);
/// Two reboots are an upgrade and its rollback.
constexpr unsigned kEpisodesOfFlapping = 3;
/// Bridges a missed episode of a fault that returns every 40 s.
constexpr Nanoseconds kLeastCalm = std::chrono::seconds(80);
/// By then the alert of the cause itself has fired.
constexpr Nanoseconds kLastingEpisode = std::chrono::minutes(6);
/// A page does not turn back into a warning once it has fired.
constexpr Nanoseconds kStaysCritical = std::chrono::seconds(30);
constexpr std::size_t kMaxIncidents = 1000;

bool is_about_host_network(const Cause& cause) {
  return cause.kind == Kind::monitor_isolated || cause.kind == Kind::host_unreachable ||
         cause.kind == Kind::host_partitioned;
}

/// Daemons on different sides of a network fault describe it differently, but name the same hosts.
std::string subject_of(const Cause& cause) {
  if (has_several_paths(cause)) return "several paths";
  const bool is_network =
      is_about_host_network(cause) || cause.kind == Kind::link_fault || cause.kind == Kind::bad_path;
  const auto [first, second] = cause.ends();
  return fmt::format("{} {} {} {}", is_network ? "network" : name(cause.kind), first, second, cause.member);
}

/// What the members on one host show about a repair of its disk, its clock and its paths.
struct HostEvidence {
  bool is_own = false;
  bool responds = false;
  bool has_right_clock = false;
  bool responds_over_network = false;
};
using EvidenceByHost = std::map<std::string_view, HostEvidence>;

EvidenceByHost evidence_by_host(const TargetStates& targets) {
  EvidenceByHost out;
  for (const auto& [id, target] : targets) {
    for (const auto& member : target.members) {
      if (member.host.empty()) continue;
      auto& host = out[member.host];
      host.is_own |= member.host == target.own_host;
      if (!member.up) continue;
      host.responds = true;
      host.has_right_clock |= member.clock.offset_seconds && !member.clock.pages;
      host.responds_over_network |= member.host != target.own_host;
    }
  }
  return out;
}

/// Whether the hosts of the cause have members, but none of them shows a repair.
bool lacks_proof_of_repair(const Cause& lost, const EvidenceByHost& evidence, bool HostEvidence::* proof) {
  std::vector<std::string_view> hosts{lost.host, lost.peer};
  hosts.insert(hosts.end(), lost.hosts.begin(), lost.hosts.end());
  std::erase_if(hosts, [&evidence](std::string_view host) { return !evidence.contains(host); });
  return !hosts.empty() &&
         std::ranges::none_of(hosts, [&](std::string_view host) { return evidence.at(host).*proof; });
}

/// Whether another fault keeps the daemon from naming this one.
bool is_obscured(const Cause& lost, const Causes& causes, const EvidenceByHost& evidence) {
  if (lost.kind == Kind::clock_skewed)
    return lacks_proof_of_repair(lost, evidence, &HostEvidence::has_right_clock);
  if (lost.kind == Kind::disk_fault) return lacks_proof_of_repair(lost, evidence, &HostEvidence::responds);
  if (lost.kind == Kind::bad_path) {
    // Requests to the daemon's own host do not cross its link, but those to any other host do.
    const auto found = evidence.find(lost.host);
    if (lost.peer.empty() && found != evidence.end() && found->second.is_own)
      return std::ranges::none_of(evidence | std::views::values, &HostEvidence::responds_over_network);
    return lacks_proof_of_repair(lost, evidence, &HostEvidence::responds_over_network);
  }
  return lost.kind == Kind::host_unreachable && std::ranges::any_of(causes, [&lost](const Cause& cause) {
           return (cause.kind == Kind::monitor_isolated && cause.host.empty()) ||
                  (cause.kind == lost.kind && std::ranges::binary_search(cause.hosts, lost.host));
         });
}

/// The cause that stands for all episodes.
Cause as_intermittent(Cause cause) {
  cause.intermittent = true;
  for (auto& affected : cause.affected) affected.blind = affected.blind && !is_about_host_network(cause);
  if (!is_about_host_network(cause)) {
    cause.summary += " The fault comes and goes.";
    return cause;
  }
  cause.summary = cause.host.empty()
                      ? "The network connection of quorumwatch comes and goes."
                      : fmt::format(
                            "Host {} is reachable only intermittently: its network link flaps, or "
                            "the host keeps restarting.",
                            cause.host);
  cause.kind = Kind::link_fault;
  cause.critical = false;
  return cause;
}

}  // namespace

std::string_view subject_of_incident(std::string_view id) {
  return id.substr(id.rfind('-') + 1);
}

std::string make_incident_id(WallTime began, std::string_view subject) {
  return fmt::format("{}-{:012x}", std::chrono::floor<std::chrono::seconds>(began).time_since_epoch().count(),
                     stable_hash(subject) & 0xffff'ffff'ffffU);
}

void Incidents::add_episode(Incident& incident, Cause& cause, SteadyTime now) {
  const auto gap = now - incident.last_seen;
  const bool continues = incident.is_present || (incident.episodes > 0 && gap < kShortestGap);
  if (!continues) {
    if (incident.episodes > 0) {
      incident.second_gap = std::clamp(gap, incident.second_gap, incident.longest_gap);
      incident.longest_gap = std::max(incident.longest_gap, gap);
    }
    ++incident.episodes;
    incident.since = cause.since;
    incident.episode_began = now;
  }
  incident.is_present = true;
  incident.last_seen = now;
  const bool has_paged = incident.critical_since && now - *incident.critical_since >= kStaysCritical &&
                         incident.last && incident.last->kind == cause.kind;
  if (cause.critical && (!incident.critical_since || (incident.last && incident.last->kind != cause.kind)))
    incident.critical_since = now;
  if (!cause.critical && (!has_paged || !continues)) incident.critical_since.reset();
  cause.critical = incident.critical_since.has_value();
  cause.incident = incident.id;
  cause.episodes = incident.episodes;
  cause.since = incident.since;
  incident.last = cause;
}

bool Incidents::is_intermittent(const Incident& incident, SteadyTime now) {
  // A process has QuorumwatchMemberRestarting and QuorumwatchMemberUnanswered for that.
  if (incident.episodes < kEpisodesOfFlapping || !incident.last || alert_of(incident.last->kind).empty())
    return false;
  // Each episode of a group may have other hosts.
  if (incident.last->kind == Kind::host_unreachable && !incident.last->hosts.empty()) return false;
  if (incident.is_present) return now - incident.episode_began < kLastingEpisode;
  // The longest gap may be two gaps around an episode that was too short to diagnose.
  return now - incident.last_seen <
         std::max({kLeastCalm, 2 * incident.second_gap, incident.longest_gap * 5 / 4});
}

void Incidents::update(Causes& causes, const TargetStates& targets, SteadyTime now, WallTime wall) {
  std::set<std::string> present;
  for (auto& cause : causes) {
    const auto id = make_incident_id(std::min(cause.since, wall), subject_of(cause));
    const auto& subject = *present.emplace(subject_of_incident(id)).first;
    if (incidents_.size() >= kMaxIncidents && !incidents_.contains(subject)) continue;
    auto& incident = incidents_[subject];
    if (incident.id.empty() || (!incident.is_present && now - incident.last_seen > kIncidentEnds)) {
      incident = {};
      incident.id = id;
    }
    add_episode(incident, cause, now);
  }

  std::erase_if(incidents_, [&](const auto& entry) {
    return !present.contains(entry.first) && now - entry.second.last_seen > kIncidentEnds;
  });

  has_intermittent_ = false;
  std::optional<EvidenceByHost> evidence;
  for (auto& [subject, incident] : incidents_) {
    incident.is_present = present.contains(subject);
    // A daemon loses its witnesses up to a minute before it finds that it is cut off.
    const bool may_continue = !incident.is_present && incident.episodes < kEpisodesOfFlapping &&
                              now - incident.last_seen < kEvidenceReturns;
    if (may_continue && incident.last) {
      if (!evidence) evidence = evidence_by_host(targets);
      if (is_obscured(*incident.last, causes, *evidence)) incident.last_seen = now + kEvidenceReturns;
    }
    if (!incident.last || !is_intermittent(incident, now)) continue;
    has_intermittent_ = true;
    auto standing = as_intermittent(*incident.last);
    std::erase_if(causes, [&standing](const Cause& cause) {
      return cause.incident == standing.incident && alert_of(cause.kind) == alert_of(standing.kind);
    });
    causes.push_back(std::move(standing));
  }
}

PastEpisodesPtr Incidents::save(SteadyTime now, WallTime wall) const {
  if (incidents_.empty()) return nullptr;
  auto out = std::make_shared<std::vector<PastEpisode>>();
  out->reserve(incidents_.size());
  for (const auto& [subject, incident] : incidents_) {
    out->push_back(
        {.incident = incident.id, .episodes = incident.episodes, .since = incident.since, .ended = {}});
    // A restored incident is last seen in the future while its evidence may still return.
    if (!incident.is_present && incident.last_seen <= now)
      out->back().ended = wall - (now - incident.last_seen);
  }
  return out;
}

void Incidents::restore(const PastEpisode& past, SteadyTime now, WallTime wall) {
  const auto ago = past.ended ? wall - *past.ended : -kEvidenceReturns;
  if (ago > kIncidentEnds || incidents_.size() >= kMaxIncidents) return;
  auto& incident = incidents_[std::string(subject_of_incident(past.incident))];
  incident.id = past.incident;
  incident.episodes = std::max(incident.episodes, past.episodes);
  incident.since = past.since;
  incident.episode_began = now - (wall - past.since);
  if (!incident.is_present) incident.last_seen = now - ago;
}

}  // namespace qw::causes
