#pragma once
#include <map>

#include "probes/common/listings/queue_memory.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/application/position_difference.hpp"
#include "probes/systems/application/selected_values.hpp"

namespace qw::probes {

/// Converts what `backlog` selects into facts.
class ApplicationBacklog {
 public:
  /// `options` must outlive this object.
  ApplicationBacklog(const ProbeContext& context, const ApplicationOptions& options);

  /// Load it before add_backlogs(), and save it afterwards.
  QueueMemory& history() { return history_; }
  /// `into` must have the claims and the unreachable members. Does no I/O, so it can run on a worker.
  void add_backlogs(std::span<const Answer<InstanceState>* const> answers, const ProvenSelectors& proven,
                    WallTime now, Facts& into);

 private:
  struct KnownQueue {
    std::string queue;   ///< without "@MEMBER"
    std::string member;  ///< the last one that listed it
    PositionDifference difference = {};
    /// It had a backlog, and vanished when the service seemed to restart.
    bool awaits_counters = false;
  };
  /// The queues that were last reported. They stay known while they cannot be listed, so that their alerts do
  /// not resolve.
  struct KnownQueues {
    std::map<std::pair<std::string, std::string>, KnownQueue> by_name;  ///< by topic and group
  };
  /// Reads one set of queues in one round: those of a member, or the shared ones.
  class Reader;

  const ApplicationOptions* options_;
  ProbeMemory::ByMember<KnownQueues> known_;  ///< shared queues are under ""
  QueueMemory history_;
};

}  // namespace qw::probes
