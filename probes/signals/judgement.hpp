#pragma once
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "probes/signals/backends/backends.hpp"
#include "probes/signals/clock/clock.hpp"
#include "probes/signals/consumers/backlogs.hpp"
#include "probes/signals/consumers/consumer_lag.hpp"
#include "probes/signals/leadership/peer_contacts.hpp"
#include "probes/signals/locks/lock_claims.hpp"
#include "probes/signals/membership/cluster_views.hpp"
#include "probes/signals/names/names.hpp"
#include "probes/signals/round_trip/member_round_trips.hpp"
#include "probes/signals/round_trip/round_trip.hpp"
#include "probes/signals/round_trip/safety_margin.hpp"
#include "probes/signals/scopes.hpp"
#include "probes/signals/service/divergence.hpp"
#include "probes/signals/service/limits.hpp"
#include "probes/signals/service/resets.hpp"
#include "probes/signals/service/restarts.hpp"
#include "probes/signals/service/service.hpp"
#include "probes/signals/writers/writers.hpp"

namespace qw::signals {

/// All signals of one target. Pure: facts and times in, samples out.
class Judgement {
 public:
  /// A new round begins.
  void begin();
  /// Adds the claims and positions of members that do not know their own role, and the contacts of members
  /// that report their traffic. Before each observe().
  void derive(Facts& facts);
  /// One look; called once for the whole target and once for each second look of the round, in the order of
  /// asking.
  void observe(const Facts& facts);
  /// Members to ask again at once, one after the other and in this order, to tell an overlap from a
  /// hand-over. Empty when nothing more can be learnt.
  std::vector<std::string> ask_again() const;
  /// What to read of logs at once, all at the same time, and before the offsets. Empty when nothing more can
  /// be learnt.
  std::vector<ReadQuestion> ask_reads();
  /// Offsets to ask for at once, all at the same time. Empty when nothing more can be learnt.
  std::vector<OffsetQuestion> ask_offsets();
  /// Packets to send at once, to tell a loss from chance. Empty when nothing is suspicious.
  std::vector<TrainQuestion> ask_trains() const;
  /// Earlier signals knew no leader of the scope since then; any that these have seen overrules it. Before
  /// report().
  void resume_absence(std::string_view scope, SteadyTime since) { scopes_.resume_absence(scope, since); }
  /// Forgets all members but these: the others are no longer members. After the first look of a round.
  void keep_only(const MemberNames& members);
  /// What the round comes to. `now`: the end of the round.
  void report(SteadyTime now, Samples& out, ConsumerOverflow* overflow = nullptr);
  /// Appends the results that name nodes or reasons, which the caller exports. After report().
  void add_readings(std::vector<Reading>& into) const;
  /// Appends a warning for each size limit that kept facts from being judged or exported. After report().
  void add_gaps(std::vector<Warning>& into) const;
  /// Of the consumers that this round has listed, sorted by key. After report().
  std::vector<ConsumerActivity> consumers() const;
  const std::vector<RequestEvidence>& requests() const { return service_.evidence(); }
  /// For Round::partitions. Call it once after report().
  std::vector<ConsumerPartitions> take_partitions() { return consumer_lag_.take_partitions(); }

 private:
  ClusterViews views_;
  Writers writers_;
  PeerContacts contacts_;
  Scopes scopes_;
  LockClaims lock_claims_;
  ConsumerLag consumer_lag_;
  Backlogs backlogs_;
  RoundTrips round_trips_;
  MemberRoundTrips member_round_trips_;
  SafetyMargin safety_margin_;
  Clocks clocks_;
  Names names_;
  Backends backends_;
  Service service_;
  Restarts restarts_;
  Resets resets_;
  Divergence divergence_;
  Limits limits_;
  bool first_poll_ = true;
};

/// Every family that any signal can report, for the metric reference.
std::span<const MetricFamily* const> signal_families();

}  // namespace qw::signals
