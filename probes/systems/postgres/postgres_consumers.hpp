#pragma once
#include <map>
#include <string>

#include "probes/signals/common/rhythm.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"
#include "probes/systems/postgres/postgres_subscriptions.hpp"

namespace qw::probes {

/// Tracks the replication slots and subscriptions of one server from poll to poll.
class PostgresConsumers {
 public:
  /// `member_is_missing`: a member is unreachable or disconnected, so an unused physical slot may be its own.
  void add_readings(const PostgresSaid& server, bool member_is_missing, Facts& into);
  /// Of the subscriptions. Unknown until one of them has stopped.
  Link link() const { return subscriptions_.link(); }

 private:
  struct Slot {
    std::uint64_t confirmed = 0, backlog = 0;
    SteadyTime waiting_since{};
    signals::Rhythm rhythm{};
    bool waits_for_standby = false;  ///< its sender was seen waiting since `confirmed` last advanced
  };
  using Slots = std::map<std::string, Slot>;

  /// Why a slot in synchronized_standby_slots holds back the failover slot. Empty if none does.
  static std::string find_awaited_standby(const PostgresSlot& slot, const PostgresSaid& server,
                                          const Slots& before);

  Slots slots_;
  PostgresSubscriptions subscriptions_;
};

extern const MetricFamily kPostgresSlotStalled;

}  // namespace qw::probes
