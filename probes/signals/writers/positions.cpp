#include "probes/signals/writers/positions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "probes/signals/leadership/side_metrics.hpp"
#include "probes/signals/writers/writer_metrics.hpp"

namespace qw::signals {
namespace {

/// Reports that are further apart than this are not from the same poll.
constexpr Nanoseconds kSamePoll = std::chrono::milliseconds(500);

Link link_of(const Topology& topology, const Writer& writer) {
  if (topology.needs_its_channels(writer)) return writer.is_following() ? Link::up : Link::down;
  return topology.is_detached(writer) ? Link::down : Link::unknown;
}

/// The server must have a source.
const ReplicationChannel& slowest_channel(const Writer& writer) {
  return *std::ranges::max_element(writer.state.channels, {}, &ReplicationChannel::behind);
}

/// The replicas through which the server receives its transactions. A ring has no such order.
std::vector<const Writer*> relays_of(const Topology& topology, const Writer& writer) {
  auto chain = topology.chain_of(writer);
  if (writer.leads || std::ranges::count(chain, topology.source_of(*chain.back())) > 0) return {};
  std::erase_if(chain,
                [&](const Writer* hop) { return hop == &writer || !topology.needs_its_channels(*hop); });
  return chain;
}

/// How far the server has applied the binary log of its only source.
std::optional<std::uint64_t> applied_position(const Writer& writer) {
  return writer.state.channels.size() == 1 ? writer.state.channels.front().log_position : std::nullopt;
}

/// Two sources that write in one MariaDB domain overwrite each other's position on the replica.
bool mixes_sources(const Writer& writer, const Writer& leader) {
  return std::ranges::any_of(writer.foreign_channels, [&](const ReplicationChannel& channel) {
    return writer.transactions.shares_stream(channel.origin, leader.transactions);
  });
}

/// Positions count in one server's log, so only the direct replicas of the leader can be compared with it.
void set_log_position(const Topology& topology, const Writer& writer, const Writer& leader,
                      ReplicaPosition& position) {
  const auto direct = topology.source_of(writer) == &leader ? applied_position(writer) : std::nullopt;
  const auto reached = writer.leads ? writer.state.log_position : direct;
  if (!reached || !leader.state.log_position) return;
  position.lineage = "binlog " + leader.state.identity;
  position.position = *reached;
  if (!writer.leads) position.received = writer.state.channels.front().received_position;
  position.unit = PositionUnit::bytes;
  position.file_span = kLogFileSpan;
}

/// A server that has lost transactions of its own was reset or restored, and uses their GTIDs again.
bool reuses_gtids(const Writer& writer, const Writer& other) {
  const auto& origin = writer.state.origin;
  return origin == other.state.origin ||
         other.transactions.progress_of(origin) > writer.transactions.progress_of(origin);
}

void add_unshared_transactions(const Writer& writer, const Writer& leader, Facts& into) {
  // Without a binary log, the writes of a server get no GTIDs.
  if (!writer.state.logged || reuses_gtids(writer, leader) || reuses_gtids(leader, writer)) return;
  if (const auto count = writer.transactions.count_unshared(leader.transactions)) {
    add_reading(kUnsharedTransactions, writer.state, *count, "", into);
    into.readings.back().labels.emplace_back("peer", leader.state.member);
  }
}

}  // namespace

void Positions::begin_round(const Facts& facts) {
  const auto members = members_in(facts);
  std::erase_if(replicas_, [&members](const auto& entry) { return !members.contains(entry.first); });
  answered_.clear();
  for (const auto& state : facts.writers) answered_.insert(state.member);
}

bool Positions::has_answered(const Writer* writer) const {
  return writer != nullptr && answered_.contains(writer->state.member);
}

void Positions::observe(const Topology& topology, const Writer& writer) {
  auto& replica = replicas_[writer.state.member];
  const auto* const source = topology.source_of(writer);
  track_gap(writer, source, replica.gap);
  replica.previous = std::exchange(replica.latest, writer.transactions);

  const auto link = link_of(topology, writer);
  if (link == Link::unknown) {
    replica.current_until.reset();
  } else if (link == Link::up) {
    replica.current_until = writer.observed_at() - slowest_channel(writer).behind.value_or(Nanoseconds{});
  } else if (!replica.current_until) {
    replica.current_until = writer.observed_at();
  }
  replica.cut_off =
      link == Link::down && (has_answered(source) || has_answered(topology.other_leader(writer)) ||
                             std::ranges::any_of(writer.state.channels, &ReplicationChannel::receives));

  if (link != Link::down || source == nullptr || !source->leads) {
    replica.is_stranded = false;
  } else if (has_answered(source) && source->state.transactions_known) {
    // The source may have responded before the replica, but not before the replica's previous report.
    const auto& origin = source->state.origin;
    const auto has = std::min(replica.previous.progress_of(origin), replica.latest.progress_of(origin));
    replica.is_stranded |= origin != writer.state.origin && has > source->transactions.progress_of(origin);
  }
}

void Positions::track_gap(const Writer& writer, const Writer* source, Gap& gap) {
  const auto applied = applied_position(writer);
  if (source == nullptr || !applied || !writer.state.transactions_known ||
      !source->state.transactions_known) {
    gap = {};
    return;
  }
  const auto& log_end = source->state.log_position;
  const auto take_checkpoint = [&](std::optional<std::uint64_t> missing) {
    gap = {.source = source->state.identity,
           .checkpoint = source->transactions,
           .taken = source->observed_at(),
           .missing = missing};
  };
  const bool log_was_reset = log_end && log_end < gap.end;
  if (gap.source != source->state.identity || log_was_reset) return take_checkpoint(std::nullopt);
  // The log position of a later report is certain to be past the checkpoint.
  if (!gap.end && source->observed_at() > gap.taken) gap.end = log_end;
  if (gap.end && writer.is_following() && applied >= gap.end)
    take_checkpoint(gap.checkpoint.count() -
                    writer.transactions.count_of(gap.checkpoint, writer.state.origin));
}

/// A server reports no lag while its link is down, and none of the lag of a source whose link is down.
std::optional<Nanoseconds> Positions::reported_lag(const Topology& topology, const Writer& writer) const {
  auto lag = link_of(topology, writer) == Link::up ? slowest_channel(writer).behind : writer.state.told_lag;
  for (const auto* hop : topology.chain_of(writer)) {
    const auto& replica = replicas_.at(hop->state.member);
    if (replica.cut_off && has_answered(hop))
      lag = std::max(lag.value_or(Nanoseconds{}), Nanoseconds(hop->observed_at() - *replica.current_until));
  }
  return lag;
}

/// The leader's transactions that the server will never receive, because it or one of its sources skipped
/// them.
std::uint64_t Positions::count_skipped(const Topology& topology, const Writer& writer) const {
  std::uint64_t out = 0;
  for (const auto* hop : topology.chain_of(writer)) {
    const auto* const source = topology.source_of(*hop);
    if (source == nullptr || !applied_position(*hop)) continue;
    const auto& missing = replicas_.at(hop->state.member).gap.missing;
    out += missing ? *missing : hop->transactions.count_holes(source->transactions);
  }
  return out;
}

/// Transactions that came from a wrong source, or from a former leader and never reached its successor.
std::uint64_t Positions::count_errant_of_others(const Topology& topology, const Writer& writer,
                                                const Writer& leader) const {
  const auto has_more_by_design = [](const Writer* hop) {
    return !hop->state.may_lead || !hop->foreign_channels.empty();
  };
  if (writer.leads || writer.state.elected || topology.needs_its_channels(leader) ||
      std::ranges::any_of(topology.chain_of(writer), has_more_by_design))
    return 0;
  const auto count = [&](const Transactions& has) {
    return has.count_of_others_beyond(leader.transactions, writer.state.origin, leader.state.origin);
  };
  // The leader may have answered before the replica, but not before the replica's previous report.
  return std::min(count(writer.transactions), count(replicas_.at(writer.state.member).previous));
}

void Positions::add(const Topology& topology, const Writer& writer, Facts& into) const {
  const auto& state = writer.state;
  auto& position = into.positions.emplace_back();
  position.member = position.reported_by = state.member;
  position.asked = state.asked;
  position.role = writer.leads ? Role::leader : Role::replica;
  position.unit = PositionUnit::entries;
  position.link = link_of(topology, writer);
  position.told_lag = reported_lag(topology, writer);
  if (topology.needs_its_channels(writer)) {
    const auto* const source = topology.source_of(writer);
    position.source = source != nullptr ? source->state.member : slowest_channel(writer).address;
    position.delay = slowest_channel(writer).delay;
    position.is_paused = slowest_channel(writer).is_paused();
  }
  // A replica that has everything from a lagging relay reports no lag of its own.
  for (const auto* relay : relays_of(topology, writer)) {
    const auto& channel = slowest_channel(*relay);
    if (position.told_lag && has_answered(relay))
      position.told_lag = std::max(position.told_lag, channel.behind);
    position.delay = std::max(position.delay, channel.delay);
  }

  const auto* const leader = writer.leads ? &writer : topology.other_leader(writer);
  if (leader == nullptr) return;
  if (!leader->state.transactions_known) {
    set_log_position(topology, writer, *leader, position);
  } else if (state.transactions_known && (writer.leads || !mixes_sources(writer, *leader))) {
    add_gtid_position(topology, writer, into);
    if (!writer.leads && is_stranded(writer)) position.lineage.clear();
  }
}

/// Completes the last position of `into`.
void Positions::add_gtid_position(const Topology& topology, const Writer& writer, Facts& into) const {
  const auto& state = writer.state;
  const auto& has = writer.transactions;
  const auto* const other = topology.other_leader(writer);
  const bool is_current = other != nullptr && other->state.transactions_known &&
                          writer.observed_at() - other->observed_at() < kSamePoll;

  if (has_answered(other) && !state.elected && (writer.leads || !writer.has_source()))
    add_unshared_transactions(writer, *other, into);

  auto& position = into.positions.back();
  position.lineage = "gtid";
  position.position = has.count();
  if (writer.leads) position.writes = writer.just_wrote ? ClientWrites::some : ClientWrites::none;
  if (!writer.leads) {
    const auto& theirs = other->transactions;
    position.position =
        std::min(theirs.count(), has.count_of(theirs, state.origin) + count_skipped(topology, writer));
    if (state.channels.size() == 1 && state.channels.front().unapplied)
      position.received = position.position + state.channels.front().unapplied.value_or(0);
    if (const auto missing = replicas_.at(state.member).gap.missing) {
      add_reading(kMysqlMissing, state, *missing,
                  *missing > 0 ? fmt::format("its source has {} GTIDs that this replica will not receive; if "
                                             "it has their data, add them to gtid_purged",
                                             *missing)
                               : "",
                  into);
    }
    if (!is_current) {
      // The replica may have received more than the leader had when it last answered.
      position.position += has.count_beyond(theirs, other->state.origin);
      return;
    }
  }

  // A member that is never promoted may have transactions of its own.
  if (!state.may_lead) return;
  const auto own = is_current ? has.count_beyond(other->transactions, state.origin) : 0;
  const auto errant = own + (is_current ? count_errant_of_others(topology, writer, *other) : 0);
  position.diverged = own > 0;
  add_reading(kDivergedTransactions, state, errant,
              errant > 0 ? fmt::format("{} that {} does not have", errant, other->state.member) : "", into);
}

}  // namespace qw::signals
