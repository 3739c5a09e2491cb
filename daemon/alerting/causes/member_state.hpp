#pragma once
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/core/model/observation.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::causes {

/// The consecutive probe rounds, up to the latest, in which something was observed.
struct Streak {
  unsigned rounds = 0;
  SteadyTime since;  ///< the end of the first one

  void note(bool observed, const Round& round) {
    if (observed && rounds == 0) since = round.finished;
    rounds = observed ? rounds + 1 : 0;
  }
  explicit operator bool() const { return rounds > 0; }
};

/// What a member, or its leader, reported about its place in the cluster in the latest round.
struct Standing {
  bool clustered = false;  ///< it reported a role or a view of its peers
  bool leads = false;
  bool replica = false;
  std::string follows;
  std::string source;  ///< the server that it replicates from directly
  bool hears_leader = false;
  bool only_receives = false;  ///< its receiver is connected, but its applier is stopped
  bool lacks_leader = false;   ///< it is campaigning, or is not serving clients
  std::optional<bool> link_up;
  std::optional<std::uint64_t> position;   ///< only if it is comparable with the leader's
  std::optional<std::uint64_t> announced;  ///< the furthest position that its source has reported to it
  std::optional<bool> has_peers;           ///< whether it is in contact with any other voter or node
  std::vector<std::string> dead_peers;     ///< the members that it considers dead
};

/// The connection of a member to its leader, over time.
struct Upstream {
  std::string leader;  ///< the last one that it followed
  std::string relay;   ///< the replica that it last replicated from; empty if that was the leader
  /// It has changed its leader and has not been connected yet, as during a resynchronisation.
  std::optional<SteadyTime> attaching_since;
  bool was_in_contact = false;  ///< so the system reports that, and its absence means something
  std::optional<std::uint64_t> position, announced;
  SteadyTime read_at;                      ///< of `position`
  std::optional<SteadyTime> advanced;      ///< data has arrived after this time
  std::optional<SteadyTime> behind_since;  ///< the leader has been ahead while `position` stood still
  Streak connected;
  Streak broken;  ///< lost or stalled
  bool is_stalled = false;
};

struct MemberClock {
  bool skewed = false;   ///< from the daemon's clock
  bool outlier = false;  ///< from the majority of the members
  bool pages = false;    ///< it is skewed beyond the paging threshold of the target's clock profile
  bool rejects_certificate = false;
  std::optional<double> offset_seconds;
};

/// Measured only by targets that send packet trains.
struct Path {
  std::uint64_t sent = 0, received = 0;  ///< in the latest round
  bool lossy = false, slow = false, starved = false, one_way = false;
  bool has_single_echoes = false;
  double loss_ratio = 0, rtt_seconds = 0;
};

/// An outcome that a probe or a signal reports directly.
struct Reported {
  Outcome outcome = Outcome::succeeded;
  Streak streak;
  SteadyTime at;
  double value = 0;
  std::string detail;

  void note(Outcome now, const Round& round) {
    if (now != outcome) streak = {};
    outcome = now;
    streak.note(true, round);
    at = round.started;
  }
};

struct MemberState {
  std::string name;
  std::string host;  ///< empty if its address does not identify a machine
  std::string node;  ///< the name that its peers use for it
  bool may_lead = false, votes = false;
  bool was_clustered = false;
  bool pinged = false;                 ///< it is a peer of packet trains rather than a server
  bool joining = false;                ///< it was added to a running target and has not been healthy yet
  bool led = false;                    ///< when it last responded
  std::optional<SteadyTime> last_led;  ///< of any scope

  SteadyTime probed;  ///< before the round if that repeats an earlier reading, as for NTP servers
  std::optional<Error> failure;
  Streak up;
  Streak replies;      ///< its host does, if only with a refusal
  Streak down;         ///< unreachable, or its port is closed
  Streak unreachable;  ///< timeout or no route
  Streak accepted;     ///< the timeout came after the connection was accepted
  /// It accepted connections earlier in this outage. A hung server stops that when its backlog is full.
  bool has_accepted = false;
  Streak rejecting;
  Streak unresolved;
  std::optional<SteadyTime> last_down;

  Standing standing;
  Upstream upstream;
  Streak with_peers, without_peers, sees_dead;
  Streak deposed;  ///< it leads, but the other hosts follow another leader

  MemberClock clock;
  Streak wrong_clock;
  Path path;
  std::optional<SteadyTime> last_loss;
  double usual_rtt_seconds = 0;  ///< 0 if unknown
  Streak bad_path, clean_path;
  Reported large_packets, disk;
  Streak failing_writes;
  /// Of a load balancer: the hosts of its servers that are down.
  std::set<std::string> down_hosts;

  bool has_problem() const { return failure || upstream.broken || without_peers || standing.lacks_leader; }
};

}  // namespace qw::causes
