#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/model/round.hpp"

namespace qw::causes {

/// The consecutive probe rounds, up to the latest, in which something was observed.
struct Streak {
  unsigned rounds = 0;
  SteadyTime since;  ///< the end of the first one
  WallTime began;    ///< its start, for people

  void note(bool observed, const Round& round);
  explicit operator bool() const { return rounds > 0; }
};

/// What a member reported about its cluster in the latest round.
struct Standing {
  bool clustered = false;  ///< it reported a role or a view of its peers
  bool leads = false;
  bool replica = false;
  std::string follows;
  bool hears_leader = false;
  std::optional<bool> link_up;
  std::string_view problem;  ///< how it shows that it has lost its peers; empty if it does not
};

struct MemberClock {
  bool skewed = false;   ///< from the daemon's clock
  bool outlier = false;  ///< from the majority of the members
  bool rejects_certificate = false;
  std::optional<double> offset_seconds;
};

/// Measured only by targets that send packet trains.
struct Path {
  bool measured = false;  ///< the peer replied in the latest round
  bool lossy = false, slow = false, starved = false;
  double loss_ratio = 0, rtt_seconds = 0;
};

struct MemberState {
  std::string name;
  std::string host;  ///< empty if its address does not identify a machine
  bool may_lead = false;
  bool pinged = false;   ///< it is a peer of packet trains rather than a server
  bool joining = false;  ///< it was added to a running target and has not been healthy yet
  bool led = false;      ///< when it last responded

  SteadyTime probed;  ///< before the round if that repeats an earlier reading, as for NTP servers
  std::optional<ErrorKind> failure;
  Streak up;
  Streak down;         ///< unreachable, or its port is closed
  Streak unreachable;  ///< timeout or no route
  std::optional<SteadyTime> last_down;

  Standing standing;
  MemberClock clock;
  Streak wrong_clock;
  Path path;
  std::optional<SteadyTime> last_loss;
  Streak bad_path;

  /// Whether its machine is known to be running: even a refusal or a garbled reply proves that.
  bool proves_host_alive() const;
  bool has_problem() const { return failure || !standing.problem.empty(); }
};

/// What the recent rounds of one target contribute to finding causes.
struct TargetState {
  TargetId id;
  TuningPtr tuning;
  std::vector<MemberState> members;  ///< in order of name
  SteadyTime started, previous_started;
  std::string own_host;
  /// The whole cluster has one address, so that is a proxy or a set of forwarded ports.
  bool forwarded = false;
  Streak own_clock_wrong;
  /// The host whose members disagree with all the others, which agree with each other.
  std::string lone_host;
  std::string lone_evidence;
  Streak lone;

  /// Returns whether a streak ended, began or was confirmed by this round.
  bool update(const Round& round);
  bool has_problem() const;
  MemberState* find(std::string_view member);
  const MemberState* find(std::string_view member) const;
};

}  // namespace qw::causes
