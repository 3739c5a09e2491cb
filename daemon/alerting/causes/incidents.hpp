#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/target_state.hpp"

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
  /// Adds the incident to each cause, and adds the causes of faults that come and go.
  void update(Causes& causes, const TargetStates& targets, SteadyTime now, WallTime wall);
  /// Continues an incident if its cause is found again.
  void restore(const PastEpisode& past, SteadyTime now, WallTime wall);
  /// The counterpart of restore(). Null if there is no incident.
  PastEpisodesPtr save(SteadyTime now, WallTime wall) const;
  /// Whether the result of update() can change with time alone.
  bool has_intermittent() const { return has_intermittent_; }

 private:
  struct Incident {
    std::string id;
    unsigned episodes = 0;
    WallTime since;  ///< of the latest episode
    SteadyTime episode_began, last_seen;
    bool is_present = false;
    Nanoseconds longest_gap{}, second_gap{};  ///< the two longest between its episodes
    std::optional<SteadyTime> critical_since;
    std::optional<Cause> last;
  };
  static void add_episode(Incident& incident, Cause& cause, SteadyTime now);
  static bool is_intermittent(const Incident& incident, SteadyTime now);

  std::map<std::string, Incident, std::less<>> incidents_;  ///< by subject_of_incident()
  bool has_intermittent_ = false;
};

}  // namespace qw::causes
