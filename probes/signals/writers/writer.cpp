#include "probes/signals/writers/writer.hpp"

#include <algorithm>
#include <utility>

namespace qw::signals {
namespace {

/// Then every transaction that the server logs is its own.
bool applies_nothing(const Writer& writer) {
  const auto is_idle = [](const ReplicationChannel& channel) {
    return !channel.applies || (!channel.receives && channel.behind <= Nanoseconds{});
  };
  return writer.state.channels_known && std::ranges::all_of(writer.state.channels, is_idle) &&
         std::ranges::all_of(writer.foreign_channels, is_idle);
}

}  // namespace

bool Writer::is_following() const {
  if (!state.channels_known) return state.replicating;
  return has_source() && std::ranges::all_of(state.channels, &ReplicationChannel::runs);
}

void Writer::update(WriterState next, std::vector<ReplicationChannel> foreign) {
  const bool applied_nothing = applies_nothing(*this);
  const auto before = std::exchange(state, std::move(next));
  foreign_channels = std::move(foreign);
  transactions = Transactions(state.transactions);
  state.transactions = {};
  const bool first = before.member.empty();
  const bool unbound = state.writable && !is_following();
  // A restart resets read_only to its configured value, which is no promotion.
  const bool restarted = state.uptime < before.uptime;
  const bool was_closed = !first && !before.writable && !restarted;
  promoted = unbound && (promoted || was_closed);

  const auto arrived = has_source() ? transactions.progress_of(state.channels.front().origin) : 0;
  const bool fed = std::exchange(received, arrived) < arrived;
  if (fed) starved_since.reset();
  opened = state.writable && (was_closed || (opened && !fed));

  const auto own_before = own;
  if (state.transactions_known) {
    own = transactions.progress_of(state.origin);
  } else if (before.logged && state.logged > before.logged && !restarted && applied_nothing &&
             applies_nothing(*this)) {
    own += *state.logged - *before.logged;
  }
  const bool comparable = !first && before.transactions_known == state.transactions_known;
  const bool follows = !unbound && !opened;
  just_wrote = comparable && own > own_before;
  writes_as_replica = state.writable && !leads && (writes_as_replica || (follows && just_wrote));
  // `own` falls at RESET MASTER.
  if (follows || !comparable || own < baseline) baseline = own;
  was_replica = !leads && (was_replica || has_source());
}

}  // namespace qw::signals
