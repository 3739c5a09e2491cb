#pragma once
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/simulator/model/receiver.hpp"
#include "tests/simulator/model/truth.hpp"
#include "tests/simulator/scenario.hpp"

namespace qw::sim {

/// The model's knowledge of one second.
struct Moment {
  struct Daemon {
    bool is_running = false, can_deliver = false;
    bool has_changed = false;        ///< it has just started, or reloaded its configuration
    bool loses_requests = false;     ///< to Alertmanager, at least some
    bool is_isolated = false;        ///< from all other hosts
    std::vector<Sight> sights = {};  ///< by cluster
  };
  std::vector<Harms> harms;  ///< by cluster
  std::vector<Daemon> daemons;
};

/// How one daemon presents one target. Levels are 0 for healthy, 1 for a warning and 2 for critical.
struct Shown {
  int at = 0;
  Index daemon = 0;
  std::string target;
  bool responds = false;
  bool has_problem = false;  ///< reported or not, also that of a cause; or the target has a pending alert
  std::string summary = {};  ///< of the status
  int firing = 0;            ///< the worst alert
  int status = 0;            ///< of /api/v1/health, on which `status` and the pages are based
  std::map<std::string, double> health = {};  ///< quorumwatch_health by impact
};

struct Run {
  Scenario scenario;
  std::vector<Moment> moments = {};
  std::vector<std::vector<std::vector<Activity>>> activities = {};  ///< by cluster, consumer and second
  std::vector<Notice> notices = {};
  std::vector<Shown> views = {};
  std::set<std::string> reached = {};  ///< of all_states() and critical_alerts()
  std::string broken_invariant = {};   ///< the first that a daemon has reported about its own state

  int length() const { return static_cast<int>(moments.size()); }
  const Moment& at(int second) const { return moments.at(static_cast<Index>(second)); }
};

Run simulate(Scenario scenario);
/// The problem codes, and the reasons for hiding a problem.
std::set<std::string> all_states();
/// The names of the shipped alerts that can page, without the prefix.
std::set<std::string> critical_alerts();
/// The changes of the truth, and the notifications.
std::string print_timeline(const Run& run);
std::string_view name_of(Harm harm);

}  // namespace qw::sim
