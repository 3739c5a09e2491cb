#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "tests/simulator/checker.hpp"
#include "tests/simulator/checks/expectations.hpp"

namespace qw::sim {

/// A promise about one concern, with the alerts of a run that bear on it.
struct Duty {
  Concern concern;
  Promise promise;
  std::vector<const Notice*> stating = {};
  std::vector<const Notice*> covering = {};  ///< those, and the alerts that may replace them
};

/// The questions that the checks ask about a run, and the violations that they have found.
class Audit {
 public:
  Audit(const Run& run, Exceptions allowed);

  bool allows(Exception exception) const { return allowed_.has(exception); }
  const Run& run() const { return *run_; }
  const Scenario& scenario() const { return run_->scenario; }
  const std::vector<Duty>& duties() const { return duties_; }
  /// The duties whose harm the alert names.
  std::vector<const Duty*> duties_of(const Notice& notice) const;
  const Moment::Daemon& daemon(Index number, int at) const { return run_->at(at).daemons[number]; }
  const Sight& sight(Index number, Index cluster, int at) const { return daemon(number, at).sights[cluster]; }
  int interval(Index cluster) const { return scenario().clusters[cluster].interval; }
  int longest_interval() const;
  /// From a change in a cluster until the daemon's alerts can reflect it: two probes and their evaluation.
  int probe_delay() const { return (2 * longest_interval()) + kProcessing; }
  /// Whether the alert is a page, or would be one if the scenario had not lowered it.
  bool is_page_by_default(const Notice& notice) const;
  /// Whether several daemons take turns in probing the cluster.
  bool is_shared(Index cluster) const {
    return scenario().clusters[cluster].one_node && scenario().daemons.size() > 1;
  }

  bool is_harmed(Concern concern, int at) const {
    return run_->at(at).harms[concern.cluster].has(concern.harm, concern.part);
  }
  bool observes(Concern concern, Index number, int at) const;
  bool delivers(Index number, int at) const {
    return daemon(number, at).is_running && daemon(number, at).can_deliver;
  }
  /// Whether the alert is firing in Alertmanager and reports the duty's harm at this time.
  bool is_covered_by(const Duty& duty, const Notice& notice, int at) const;
  bool is_covered(const Duty& duty, int at) const;
  /// Whether the target of the alert is in the configuration under that name.
  bool is_configured(const Notice& notice, int at) const;
  /// Whether the world gives the daemon a reason for this page, which has these duties, at this time.
  bool has_reason(const Notice& notice, const std::vector<const Duty*>& duties, Index number, int at) const;
  /// Whether this second may add to the lag of a replica that has missed no write.
  bool may_count_as_lag(Index cluster, int at) const;

  /// The seconds of [from, to), within the run, that pass the test.
  int count(int from, int to, const auto& test) const {
    int sum = 0;
    for (int at = std::max(from, 0); at < std::min(to, run_->length()); ++at) sum += test(at) ? 1 : 0;
    return sum;
  }
  bool always(int from, int to, const auto& test) const { return count(from, to, test) == to - from; }
  bool ever(int from, int to, const auto& test) const { return count(from, to, test) > 0; }

  /// Keeps the first violation of each kind.
  void add(int property, std::string what, std::string where, int at);
  void add(int property, std::string_view what, const Notice& notice, int at);
  void add(int property, std::string what, Concern concern, int at);
  const std::vector<Violation>& violations() const { return found_; }

 private:
  const Run* run_;
  Exceptions allowed_;
  std::vector<Duty> duties_;
  std::vector<Violation> found_;
};

/// Properties 1 and 2: each harm reaches a person in time.
void check_missing_alerts(Audit& audit);
/// Property 4: what one daemon reports about the first cluster alone, the whole installation reports too.
/// Simulates that daemon if `alone` is needed and empty.
void check_less_monitoring(Audit& audit, std::optional<Run>& alone);
/// Properties 3 and 5: a page needs a reason and its wait, and one fault does not page again and again.
void check_needless_pages(Audit& audit);
/// Property 5: a warning needs a reason and its wait.
void check_needless_warnings(Audit& audit);
/// Properties 3 and 5: an alert lasts as long as its harm, and no longer.
void check_ends(Audit& audit);
/// Property 6.
void check_views(Audit& audit);
/// Property 7.
void check_texts(Audit& audit);

}  // namespace qw::sim
