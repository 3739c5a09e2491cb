#pragma once
#include "probes/signals/consumers/consumer_progress.hpp"
#include "probes/signals/consumers/lag_seconds.hpp"

namespace qw::signals {

/// Chooses the partitions that have series of their own: the worst few of those that are truly behind, and
/// those whose trouble is not that of the whole group. One that was chosen stays for a window after it last
/// deserved it, so that series do not come and go.
void choose_partitions(const Group& group, Consumer& consumer, const ConsumerDetail& detail);

/// Whether a round is to carry all lagging partitions of this consumer. One that is up to date always has
/// some backlog, and listing it would only cost memory.
bool may_need_explanation(const Consumer& consumer, const LagSummary& sum, const ConsumerDetail& detail);

}  // namespace qw::signals
