#pragma once
#include <string>
#include <vector>

#include "daemon/alerting/causes/diagnose.hpp"
#include "daemon/alerting/causes/observe.hpp"
#include "daemon/alerting/causes/sharing.hpp"
#include "tests/unit/alerting/causes/installation_model.hpp"

namespace qw::installation {

inline constexpr SteadyTime kSimulatedStart{std::chrono::hours(24)};

/// Gives the model's results to daemon/alerting/causes, with the steps of Finder but without its history.
class SimulatedDaemon {
 public:
  /// The start of each failure varies by 10 s, and the time of each target's last round by 5 s. The results
  /// of `missing_percent` of the targets are missing.
  SimulatedDaemon(const Installation& site, const Daemon& daemon, const Physics& physics, Dice& dice,
                  Index missing_percent);

  /// Repeats the last round of every target, `later` after it.
  void advance(Nanoseconds later);
  /// Ends a round of the mesh, in which these observations were fetched.
  void receive(Observations fetched);
  /// The response of /api/v1/observations.
  std::string serve();
  /// Valid until the next call of a function that is not const.
  std::vector<const Observation*> observations();

  SteadyTime now() const { return site_.now; }
  const causes::Site& site() const { return site_; }
  causes::Viewpoint viewpoint() const { return {.own = site_.own, .now = site_.now}; }
  std::vector<const causes::TargetState*> targets() const;
  /// The probes whose results are not missing.
  const std::vector<Question>& questions() const { return questions_; }

 private:
  causes::Site site_;
  std::vector<causes::TargetState> targets_;
  std::vector<Question> questions_;
  causes::PeerObservations peers_;
  Observations own_, shared_;
};

/// Parses a response as the daemon that fetched it at `time` does.
Observations parse_served(const std::string& text, const std::string& peer, SteadyTime time);

/// The installation, the faults and the daemons of one seed, after the daemons have exchanged observations.
struct SimulatedCase {
  SimulatedCase(Layout layout, Index least_hosts, Index most_hosts, std::uint64_t seed);

  /// Whether the observations of daemon `from` reach daemon `to`, directly or through others.
  bool reaches(Index from, Index to) const;
  /// The results that the daemon has, or that a daemon which reaches it could share.
  std::vector<Question> questions_of(Index daemon) const;

  Dice dice;
  Installation site;
  std::vector<Fault> possible;
  Faults faults;
  std::vector<SimulatedDaemon> daemons;
  std::vector<Index> running;  ///< daemons, in random order

 private:
  void exchange();
  std::vector<bool> sources_of(Index daemon) const;

  std::vector<std::vector<Index>> fetches_from_;
};

/// Whether QW_DEEP=1 asks for the long version of a simulation.
bool is_deep_run();

}  // namespace qw::installation
