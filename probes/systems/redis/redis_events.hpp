#pragma once
#include "probes/common/events/event_check.hpp"
#include "probes/systems/redis/redis_entries.hpp"

namespace qw::probes {

/// Reads one stream of `events` by XRANGE, which changes nothing for its groups.
class RedisEvents {
 public:
  RedisEvents(const ProbeContext& context, const EventOptions& options);

  const RedisKey& key() const { return key_; }
  /// `master` is null unless the key has exactly one reachable master.
  Task<void> read(RedisConnection* master, Facts& into, SteadyTime deadline);

 private:
  Task<Result<bool>> read_on(RedisDatabase master, SteadyTime deadline);
  Task<Result<wire::StreamInfo>> query_info(RedisDatabase master, SteadyTime deadline);
  Task<Result<bool>> read_entries(RedisEntries entries, SteadyTime deadline);

  const Clock& clock_;
  RedisKey key_;
  EventCheck check_;
  /// The last entry in the ledger; used only within EventCheck::enter(). The job of an abandoned round still
  /// counts its entries, and the next round reads them again.
  std::shared_ptr<wire::EntryId> entered_ = std::make_shared<wire::EntryId>();
};

}  // namespace qw::probes
