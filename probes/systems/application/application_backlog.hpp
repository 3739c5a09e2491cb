#pragma once
#include <set>

#include "probes/common/listings/queue_memory.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/application/instance_state.hpp"

namespace qw::probes {

/// Converts what `backlog` selects into facts.
class ApplicationBacklog {
 public:
  /// `options` must outlive this object.
  ApplicationBacklog(const ProbeContext& context, const ApplicationOptions& options);

  /// Load it before add_backlogs(), and save it afterwards.
  QueueMemory& history() { return history_; }
  /// `into` must have the claims and the unreachable members. Does no I/O, so it can run on a worker.
  void add_backlogs(std::span<const Answer<InstanceState>* const> answers, WallTime now, Facts& into);

 private:
  /// The queues that a member last reported. They stay known while it cannot list them, so that their alerts
  /// do not resolve.
  struct KnownQueues {
    std::set<std::pair<std::string, std::string>> names;  ///< topic and group
  };

  /// `answer` is null if the member is unreachable.
  void add_member(const Answer<InstanceState>* answer, KnownQueues& known, Facts& into) const;

  const ApplicationOptions* options_;
  ProbeMemory::ByMember<KnownQueues> known_;  ///< shared queues are under ""
  QueueMemory history_;
};

}  // namespace qw::probes
