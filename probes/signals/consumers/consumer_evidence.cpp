#include "probes/signals/consumers/consumer_evidence.hpp"

#include <algorithm>
#include <utility>

#include "probes/signals/consumers/consumer_status.hpp"

namespace qw::signals {
namespace {

// An aborted transaction is rarely longer.
constexpr std::uint64_t kShortTail = 1000;

ConsumerEvidence evidence_of(const Group& group, const Consumer& consumer, const Place& place,
                             ConsumerWindow window, std::uint32_t round) {
  const auto now = group.asked.received;
  const auto* log = consumer.log ? consumer.log->find(place.partition) : nullptr;
  const bool reported = told_now(log, round);

  ConsumerEvidence e;
  e.end_known = reported;
  e.leaderless = log && log->leaderless;
  e.recreated =
      consumer.log && consumer.log->recreated && within(*consumer.log->recreated, now, window.for_events());
  e.beyond_end = reported && place.committed > log->end;
  const bool gone = reported && consumer.log->deletes && log->has_start && place.lost_until > place.committed;
  e.lost = (gone && place.lost) || (place.lost && within(place.event, now, window.for_events()));
  e.rewound = place.rewound && within(place.event, now, window.for_events());
  if (reported && log->has_stable_end) {
    // A transaction marker has an offset too, and not every client commits past it: librdkafka commits the
    // offset after the last message.
    const bool all_read = place.committed == log->stable_end || place.committed + 1 == log->stable_end;
    e.open_transaction = log->stuck_looks >= 2 && all_read;
  }
  e.perhaps_nothing = perhaps_nothing_waits(group, consumer, place);

  e.committed = place.has_commit;
  e.members_known = group.members_known();
  e.has_members = !group.has_no_members();
  e.assigned = !group.assignment_known || place.assigned;
  e.rebalancing =
      !group.reads_on && (group.rebalances.going_on() ||
                          (place.lag > 0 && ((group.rebalances.just_now() && place.frozen_looks >= 1) ||
                                             group.rebalances.storm(now, window.for_events()))));
  e.commits_without_members = group.commits_without_members;

  e.lag = place.lag;
  e.lag_age = place.dated ? std::max(Nanoseconds{}, Nanoseconds(now - place.latest)) : Nanoseconds{};
  e.looks = place.looks;
  e.frozen_looks = place.frozen_looks;
  e.frozen = now - place.moved;
  e.growing_looks = place.growing_looks;
  e.not_shrinking = consumer.base() && place.lag >= place.lag_long_before && place.lag_long_before > 0;
  e.usual_gap = consumer.usual_gap();
  if (e.commits_without_members) e.usual_gap = std::max(e.usual_gap, group.usual_pause);
  e.pace_known = group.pace_known();
  e.interval = group.interval;
  e.window = window.length;
  e.allowed_pause = place.rhythm.allowed_pause(window.length / 2);
  return e;
}

/// Whether a consumer with this status will not catch up by itself.
bool in_vain(ConsumerStatus status) {
  using enum ConsumerStatus;
  return status == lossy || status == stopped || status == stalled || status == slow;
}

void update_activity(const Group& group, Consumer& consumer, ConsumerWindow window) {
  ConsumerActivity activity{.key = consumer_key(group.name, consumer.topic),
                            .has_members = std::nullopt,
                            .window = window.length,
                            .positions = {}};
  if (group.members_known() && !group.never_joined) activity.has_members = !group.has_no_members();
  std::uint64_t backlog = 0;
  const Place* longest = nullptr;
  for (const auto& place : consumer.places) {
    backlog += place.lag;
    if (place.lag == 0 || consumer.unsubscribed || perhaps_nothing_waits(group, consumer, place)) continue;
    activity.positions.push_back(mix_hash(place.committed, static_cast<std::uint64_t>(place.partition)));
    if (longest != nullptr && longest->moved <= place.moved) continue;
    longest = &place;
    activity.pause = group.asked.received - place.moved;
    std::swap(activity.positions.front(), activity.positions.back());
  }
  // No consumer can read a partition without a leader.
  if (longest != nullptr && longest->status == ConsumerStatus::leaderless) return;

  activity.has_progressed = std::exchange(consumer.has_committed, false);
  activity.has_grown = backlog > consumer.backlog;
  activity.backlog = consumer.backlog = backlog;
  consumer.activity = std::move(activity);
}

}  // namespace

bool perhaps_no_message(const Group& group, const Consumer& consumer, const Place& place, std::uint64_t from,
                        std::uint64_t offsets) {
  const auto* log = consumer.log ? consumer.log->find(place.partition) : nullptr;
  if (!log || !consumer.log->may_have_transactions || offsets == 0 || offsets > kShortTail) return false;
  const bool at_rest = log->has_stable_end && log->stable_end == log->end && !log->end_moved && !place.fed;
  if (!at_rest || (log->unreadable && log->unreadable->is_message(from))) return false;
  // A single offset may be the marker of the last transaction. Several may be an aborted transaction, but
  // only if the log is transactional or a live consumer would have read any real message.
  const bool attended =
      group.members_known() && !group.has_no_members() && (!group.assignment_known || place.assigned);
  return offsets == 1 || consumer.log->transactional || attended;
}

bool perhaps_nothing_waits(const Group& group, const Consumer& consumer, const Place& place) {
  if (place.lag == 0 || !place.lag_known) return false;
  const auto* log = consumer.log ? consumer.log->find(place.partition) : nullptr;
  return log && perhaps_no_message(group, consumer, place, place.position(*log), place.lag);
}

void evaluate_consumer(const Group& group, Consumer& consumer, ConsumerWindow window, std::uint32_t round) {
  using enum ConsumerStatus;
  consumer.activity.reset();
  if (consumer.is_forgotten()) {
    consumer.status = forgotten;
    return;
  }

  auto worst = ok;
  bool evaluated = false, known = true;
  std::uint64_t unread = 0;
  consumer.allowed_pause = {};
  for (auto& place : consumer.places) {
    auto evidence = evidence_of(group, consumer, place, window, round);
    evidence.may_pause = window.allows_pauses;
    place.status = consumer.unsubscribed ? unsubscribed : signals::judge(evidence);
    consumer.allowed_pause = std::max(consumer.allowed_pause, evidence.allowed_pause);
    known &= evidence.end_known;
    if (in_vain(place.status) && !evidence.perhaps_nothing) unread += place.lag;
    if (place.status == uncommitted) continue;
    evaluated = true;
    worst = std::min(worst, place.status);
  }

  // Keeps the previous value while the leader of a partition is unreachable.
  if (known && !consumer.places.empty()) consumer.unread = unread;
  const bool recreated_now = consumer.log && consumer.log->recreated &&
                             within(*consumer.log->recreated, group.asked.received, window.for_events());
  consumer.status = evaluated ? worst : uncommitted;
  if (recreated_now && consumer.status >= uncommitted && consumer.status != unsubscribed)
    consumer.status = recreated;
  update_activity(group, consumer, window);
}

}  // namespace qw::signals
