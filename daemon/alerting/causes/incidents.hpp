#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/alerting/causes/cause.hpp"

namespace qw::causes {

/// The last episode of an incident, as it is saved for the next run.
struct PastEpisode {
  std::string incident;
  unsigned episodes = 1;
  WallTime since;
  std::optional<WallTime> ended;
};
using PastEpisodesPtr = std::shared_ptr<const std::vector<PastEpisode>>;

/// The part of an ID that identifies the subject, and is the same on every daemon.
std::string_view subject_of_incident(std::string_view id);
/// "SECONDS-SUBJECT": the start in Unix time, and a hash of `subject`.
std::string make_incident_id(WallTime began, std::string_view subject);

/// Follows causes over time. Causes with the same subject and gaps of less than 15 minutes are the episodes
/// of one fault, and share an ID. journal::IncidentIndex decides which incident they belong to.
class Incidents {
 public:
  /// Adds the incident to each cause.
  void update(Causes& causes, SteadyTime now, WallTime wall);
  /// Continues an incident if its cause is found again.
  void restore(const PastEpisode& past, SteadyTime now, WallTime wall);
  /// The counterpart of restore(). Null if there is no incident.
  PastEpisodesPtr save(SteadyTime now, WallTime wall) const;

 private:
  struct Incident {
    std::string id;
    unsigned episodes = 0;
    WallTime since;  ///< of the latest episode
    SteadyTime last_seen;
    bool is_present = false;
    std::optional<SteadyTime> critical_since;
    Kind kind = Kind::host_unreachable;  ///< of the latest diagnosis
  };
  static void add_episode(Incident& incident, Cause& cause, SteadyTime now);

  std::map<std::string, Incident, std::less<>> incidents_;  ///< by subject_of_incident()
};

}  // namespace qw::causes
