#include "daemon/alerting/causes/incidents.hpp"

#include <fmt/format.h>

#include <algorithm>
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
    ++incident.episodes;
    incident.since = cause.since;
  }
  incident.is_present = true;
  incident.last_seen = now;
  const bool is_same_kind = std::exchange(incident.kind, cause.kind) == cause.kind;
  const bool has_paged =
      incident.critical_since && now - *incident.critical_since >= kStaysCritical && is_same_kind;
  if (cause.critical && (!incident.critical_since || !is_same_kind)) incident.critical_since = now;
  if (!cause.critical && (!has_paged || !continues)) incident.critical_since.reset();
  cause.critical = incident.critical_since.has_value();
  cause.incident = incident.id;
  cause.episodes = incident.episodes;
  cause.since = incident.since;
}

void Incidents::update(Causes& causes, SteadyTime now, WallTime wall) {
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
  for (auto& [subject, incident] : incidents_) incident.is_present = present.contains(subject);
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
  if (!incident.is_present) incident.last_seen = now - ago;
}

}  // namespace qw::causes
