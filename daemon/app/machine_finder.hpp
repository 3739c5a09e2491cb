#pragma once
#include <span>
#include <vector>

#include "config/config.hpp"
#include "daemon/app/host_lookups.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/model/machines.hpp"
#include "daemon/core/series/store.hpp"

namespace qw {

/// Groups the values of the `host` label by machine, with the same aliases as `ok-to-stop`.
Machines group_by_machine(const HostEvidence& evidence, HostSet labels);

/// Finds the machines of the members that were probed.
class MachineFinder {
 public:
  /// `pool` may be null.
  MachineFinder(const Clock& clock, net::Resolver& resolver, async::WorkerPool* pool)
      : clock_(&clock), resolver_(&resolver), pool_(pool) {}

  /// Looks up the names, and replaces machines().
  Task<void> update(std::vector<RoundPtr> rounds, std::shared_ptr<const HostNames> hosts, PodLists pods);
  /// Calls update() when the targets or their members change, and at times for changes in DNS. Runs until it
  /// is cancelled.
  Task<void> run(const store::Store* store, const config::Config* config);

  const MachinesPtr& machines() const { return machines_; }

 private:
  const Clock* clock_;
  net::Resolver* resolver_;
  async::WorkerPool* pool_;
  MachinesPtr machines_ = std::make_shared<const Machines>();
};

PodLists pods_of(std::span<const config::TargetConfig> targets);

}  // namespace qw
