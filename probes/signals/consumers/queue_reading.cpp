#include "probes/signals/consumers/queue_reading.hpp"

#include "daemon/core/base/text.hpp"

namespace qw::signals {

QueueReading::QueueReading(const Backlog& backlog)
    : asked(backlog.asked),
      waiting(backlog.waiting),
      lineage(stable_hash(backlog.lineage)),
      unacknowledged(backlog.unacknowledged),
      consumers(backlog.consumers),
      added(backlog.added),
      done(backlog.done),
      redelivered(backlog.redelivered),
      lost(backlog.lost),
      undeliverable(backlog.undeliverable),
      floor(backlog.floor),
      dropped(backlog.dropped),
      failed(backlog.failed),
      oldest(backlog.oldest),
      state(backlog.state),
      use(backlog.use),
      basis(backlog.basis),
      counted(backlog.counted),
      oldest_exact(backlog.oldest_exact) {}

}  // namespace qw::signals
