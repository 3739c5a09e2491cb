#pragma once
#include <map>
#include <string>

#include "probes/signals/common/rhythm.hpp"
#include "probes/systems/postgres/postgres_facts.hpp"

namespace qw::probes {

/// Tracks the replication slots and subscriptions of one server from poll to poll.
class PostgresConsumers {
 public:
  /// `member_is_missing`: a member is unreachable or disconnected, so an unused physical slot may be its own.
  void add_readings(const PostgresSaid& server, bool member_is_missing, Facts& into);
  /// Of the subscriptions. Unknown until one of them has stopped.
  Link link() const { return link_; }

 private:
  struct Slot {
    std::uint64_t confirmed = 0, backlog = 0;
    SteadyTime waiting_since{};
    signals::Rhythm rhythm{};
  };
  void add_subscriptions(const PostgresSaid& server, Facts& into);

  std::map<std::string, Slot> slots_;
  std::string stopped_before_;
  Link link_ = Link::unknown;
};

extern const MetricFamily kPostgresSlotStalled, kPostgresSubscriptionStopped;

}  // namespace qw::probes
