#include "probes/signals/consumers/consumer_progress.hpp"

#include <algorithm>
#include <limits>

#include "probes/signals/consumers/consumer_evidence.hpp"

namespace qw::signals {
namespace {

// Until enough commits were seen: clients commit every 5 s by default, and looks are some seconds apart.
constexpr Nanoseconds kFirstGap = std::chrono::seconds(3);
constexpr std::uint16_t kEnoughMoves = 16;
// A share of what comes in; who reads less than the rest falls behind.
constexpr std::uint64_t kClearly = 5;
// A group that never commits keeps its place elsewhere, or is new and fails at the first message: that long
// it is taken for the latter.
constexpr Nanoseconds kNew = std::chrono::hours(1);
// Long enough for a person to be told of a place that was forgotten.
constexpr Nanoseconds kForgottenShown = std::chrono::hours(1);
// A longer first pause is taken for an outage until it repeats.
constexpr Nanoseconds kLongestAssumedPeriod = std::chrono::minutes(15);

template <class T>
void count_up(T& counter) {
  if (counter < std::numeric_limits<T>::max()) ++counter;
}

std::uint32_t saturated(std::uint64_t value) {
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(value, std::numeric_limits<std::uint32_t>::max()));
}

/// Follows one partition of a consumer from one look to the next.
class Step {
 public:
  Step(Group& group, Consumer& consumer, std::uint32_t round)
      : group_(group), consumer_(consumer), round_(round) {}

  void take(Place& place, std::uint64_t committed) { take(place, committed, true); }
  /// A partition that a member has, and for which nothing was committed yet.
  void take_uncommitted(Place& place) {
    const auto* log = log_of(place);
    place.lag_known = false;
    if (!told_now(log, round_)) return;
    const bool first = place.has_commit || place.looks == 0 || log->disturbed;
    take(place, first ? log->end : place.committed, false);
  }
  /// After all places: what this look says of the consumer's habits.
  void learn(Nanoseconds window) {
    if (!moved_) return;
    consumer_.has_committed = true;
    consumer_.learn_gap(std::min(longest_, window / 2), in_trouble_);
    if (group_.had_no_members && group_.has_no_members() && longest_ > Nanoseconds{}) {
      // What was unread at the first commit that we see came after the one before it.
      consumer_.waits.add(consumer_.waits.empty() ? std::max(longest_, oldest_) : longest_);
    }
  }

 private:
  const PartitionState* log_of(const Place& place) const {
    return consumer_.log ? consumer_.log->find(place.partition) : nullptr;
  }

  void take(Place& place, std::uint64_t committed, bool is_commit) {
    const auto now = group_.asked.received;
    const auto* log = log_of(place);
    const bool first = place.has_commit != is_commit || place.looks == 0 ||
                       (log && log->disturbed && consumer_.log->recreated);
    const auto before = place.committed;
    const auto lag_before = place.lag;
    const auto age_before = place.dated ? now - place.latest : Nanoseconds{};
    // On a quiet topic, a partition's first commit may be the group's only progress in an hour.
    if (is_commit && !place.has_commit && place.looks > 0 && committed > before)
      consumer_.has_committed = true;
    place.has_commit = is_commit;
    place.committed = committed;
    if (first || (log && (log->disturbed || place.position(*log) != place.oldest_unread)))
      place.dated = false;
    place.measure(log, round_);
    if (first) {
      place.looks = place.frozen_looks = place.growing_looks = 0;
      place.moved = place.frozen_until = now;
      place.lost_until = committed;
      place.rewound = place.lost = place.fed = false;
    } else {
      if (committed > before && lag_before > 0) oldest_ = std::max(oldest_, age_before);
      if (committed > before) learn_rhythm(place, lag_before, age_before);
      move(place, before, lag_before, now);
      // A single one may be the mark of the last transaction, before which clients stand.
      place.fed = place.committed == before && lag_before > 1 && (place.fed || (log && log->end_moved));
    }
    count_up(place.looks);
    if (is_commit && told_now(log, round_)) count_lost(place, *log, now);
  }

  void learn_rhythm(Place& place, std::uint64_t lag_before, Nanoseconds age_before) const {
    const bool attended = !group_.had_no_members && !group_.has_no_members() && lag_before > 0;
    const bool is_first = consumer_.moves == 0;
    // The first pause may have begun before the daemon started.
    const auto pause =
        std::max(Nanoseconds(place.frozen_until - place.moved), is_first ? age_before : Nanoseconds{});
    place.rhythm.add(attended ? pause : Nanoseconds{}, lag_before, place.lag);
    if (is_first && pause <= kLongestAssumedPeriod) place.rhythm.assume_regular();
  }

  void move(Place& place, std::uint64_t before, std::uint64_t lag_before, SteadyTime now) {
    if (place.committed < before) {
      place.rewound = true;
      place.lost = false;
      place.event = now;
      place.lost_until = std::max(place.lost_until, before);  // it had read those
    }
    if (place.committed != before) {
      if (place.committed > before) {
        if (lag_before > 0) longest_ = std::max(longest_, Nanoseconds(place.frozen_until - place.moved));
        in_trouble_ |= place.status != ConsumerStatus::ok && place.status != ConsumerStatus::slow;
        moved_ = true;
        if (group_.had_no_members && group_.has_no_members()) note_commit_without_members(now);
      }
      place.moved = place.frozen_until = now;
      place.frozen_looks = 0;
    } else if (place.lag == 0 || lag_before == 0) {
      place.moved = place.frozen_until = now;
      place.frozen_looks = 0;
    } else {
      place.frozen_until = now;
      count_up(place.frozen_looks);
    }
    const auto read = place.committed - std::min(before, place.committed);
    if (place.lag <= lag_before) {
      place.growing_looks = 0;
    } else if ((place.lag - lag_before) * (kClearly - 1) >= read) {
      count_up(place.growing_looks);
    }
  }

  void note_commit_without_members(SteadyTime now) {
    group_.commits_without_members = true;
    if (group_.committed == now) return;  // on another partition
    if (group_.committed != SteadyTime{}) group_.between.add(now - group_.committed);
    group_.committed = now;
  }

  void count_lost(Place& place, const PartitionState& log, SteadyTime now) {
    if (!log.has_start || log.start <= place.committed || !consumer_.log->deletes) return;
    auto from = std::max(place.committed, place.lost_until);
    if (log.unreadable) from = log.unreadable->skip(from);
    if (log.start <= from) return;
    const auto gone = log.start - from;
    place.lost_until = log.start;
    if (log.start == log.end && perhaps_no_message(group_, consumer_, place, from, gone)) return;
    consumer_.lost += gone;
    place.lost = true;
    place.rewound = false;
    place.event = now;
  }

  Group& group_;
  Consumer& consumer_;
  std::uint32_t round_;
  Nanoseconds longest_{};  ///< between two commits, of those that moved now
  Nanoseconds oldest_{};   ///< age of what they had not read before
  bool moved_ = false, in_trouble_ = false;
};

bool fits(const std::vector<Place>& places, const GroupTopic& told) {
  auto commit = told.commits.begin();
  auto assigned = told.assigned.begin();
  for (const auto& place : places) {
    const bool committed = commit != told.commits.end() && commit->partition == place.partition;
    const bool has_member = assigned != told.assigned.end() && *assigned == place.partition;
    if (!committed && !has_member) return false;
    if (committed) ++commit;
    if (has_member) ++assigned;
  }
  return commit == told.commits.end() && assigned == told.assigned.end();
}

// A place for each partition that has a commit or a member: those that are told no more are gone. While the
// partitions are shared out again, nobody tells who has them.
void match(std::vector<Place>& places, const GroupTopic& told, bool rebalancing) {
  if (fits(places, told)) return;
  std::vector<std::int32_t> partitions(told.assigned);
  for (const auto& commit : told.commits) partitions.push_back(commit.partition);
  for (const auto& place : places) {
    if (rebalancing && !place.has_commit) partitions.push_back(place.partition);
  }
  std::ranges::sort(partitions);
  const auto again = std::ranges::unique(partitions);
  partitions.erase(again.begin(), again.end());
  std::vector<Place> next;
  next.reserve(partitions.size());
  for (const auto partition : partitions) {
    const auto known = std::ranges::lower_bound(places, partition, {}, &Place::partition);
    const bool found = known != places.end() && known->partition == partition;
    next.push_back(found ? *known : Place{.partition = partition});
  }
  places = std::move(next);
}

void sum_up(Consumer& consumer, SteadyTime now, Nanoseconds window, std::uint32_t round) {
  consumer.now = {.at = now};
  for (const auto& place : consumer.places) {
    const auto* log = consumer.log ? consumer.log->find(place.partition) : nullptr;
    if (!place.has_commit || !told_now(log, round)) continue;
    consumer.now.committed += place.committed;
    consumer.now.end += log->end;
    ++consumer.now.places;
  }
  if (consumer.before.at != SteadyTime{} && now - consumer.before.at < window / 2) return;
  consumer.long_before = consumer.before.at == SteadyTime{} ? consumer.now : consumer.before;
  consumer.before = consumer.now;
  for (auto& place : consumer.places) {
    place.lag_long_before = place.lag_before;
    place.lag_before = saturated(place.lag);
  }
}

void take_uncommitted(const Group& group, std::vector<Place>& places, const GroupTopic& told, Step& step) {
  if (places.size() == told.commits.size()) return;
  const bool is_new = group.appeared != SteadyTime{} && within(group.appeared, group.asked.received, kNew);
  auto commit = told.commits.begin();
  for (auto& place : places) {
    while (commit != told.commits.end() && commit->partition < place.partition) ++commit;
    if (commit != told.commits.end() && commit->partition == place.partition) continue;
    if (!group.commits && !is_new) place = Place{.partition = place.partition};
    place.assigned = true;
    if (group.commits || is_new) step.take_uncommitted(place);
  }
}

// What waited in the old topic is gone with it.
void notice_new_topic(Consumer& consumer) {
  if (!consumer.log || !consumer.log->recreated || consumer.made_again == *consumer.log->recreated) return;
  consumer.made_again = *consumer.log->recreated;
  consumer.lost += std::exchange(consumer.unread, 0);
}

void follow(Group& group, Consumer& consumer, const GroupTopic& told, std::uint32_t round,
            Nanoseconds window) {
  consumer.round = round;
  consumer.forgotten = SteadyTime{};
  // While nobody is there, the last ones who were count.
  if (told.subscribed && group.members_known() && !group.has_no_members())
    consumer.unsubscribed = !*told.subscribed;
  notice_new_topic(consumer);
  match(consumer.places, told, group.rebalances.going_on());
  Step step(group, consumer, round);
  auto place = consumer.places.begin();
  auto assigned = told.assigned.begin();
  // All three lists are in the order of the partitions, and mostly the same ones are in each.
  for (const auto& commit : told.commits) {
    if (place == consumer.places.end() || place->partition != commit.partition) {
      place = std::ranges::lower_bound(consumer.places, commit.partition, {}, &Place::partition);
    }
    if (assigned == told.assigned.end() || *assigned != commit.partition) {
      assigned = std::ranges::lower_bound(told.assigned, commit.partition);
    }
    place->assigned = assigned != told.assigned.end() && *assigned == commit.partition;
    if (place->assigned) ++assigned;
    step.take(*place++, commit.committed);
  }
  step.learn(window);
  take_uncommitted(group, consumer.places, told, step);
  sum_up(consumer, group.asked.received, window, round);
}

// Whether there is still something to say of a consumer whose place is not told any more.
bool keep_forgotten(Consumer& consumer, SteadyTime now) {
  if (!consumer.is_forgotten() && consumer.unread > 0) consumer.forgotten = now;
  consumer.places.clear();
  if (!consumer.is_forgotten()) return false;
  consumer.log = nullptr;
  return within(consumer.forgotten, now, kForgottenShown);
}

}  // namespace

void Place::measure(const PartitionState* log, std::uint32_t now) {
  lag_known = told_now(log, now) && committed <= log->end;
  lag = 0;
  if (!log) return;
  // Ends do not go back: what was there is there.
  const auto first = position(*log);
  lag = log->end > first ? log->end - first : 0;
}

Nanoseconds Consumer::usual_gap() const {
  return moves >= kEnoughMoves ? longest_gap : std::max(longest_gap, kFirstGap);
}

// An old habit is forgotten in the course of some dozen commits. A gap that was taken for trouble becomes a
// habit only when it comes again and again.
void Consumer::learn_gap(Nanoseconds gap, bool in_trouble) {
  count_up(moves);
  if (gap <= longest_gap) {
    longest_gap = std::max(gap, longest_gap - longest_gap / 64);
  } else {
    longest_gap = in_trouble ? longest_gap + (gap - longest_gap) / 8 : gap;
  }
}

const Consumer::Sums* Consumer::base() const {
  const bool comparable = long_before.places == now.places && long_before.at < now.at &&
                          long_before.committed <= now.committed && long_before.end <= now.end;
  return comparable && now.places > 0 ? &long_before : nullptr;
}

void follow(Group& group, const ConsumerGroup& told, PartitionLogs& logs, std::uint32_t round,
            const ConsumerDetail& detail) {
  if (group.round != 0 && told.asked.received > group.asked.received) {
    group.interval = told.asked.received - group.asked.received;
  }
  group.had_no_members = group.round != 0 && group.has_no_members();
  group.round = round;
  group.asked = told.asked;
  group.state = told.state;
  group.members = told.members;
  group.rebalances.observe(told);
  group.reads_on = told.reads_on;
  group.never_joined = told.state == ConsumerState::unknown && told.members == 0U;
  group.commits |=
      std::ranges::any_of(told.topics, [](const GroupTopic& topic) { return !topic.commits.empty(); });
  if (!group.has_no_members()) group.commits_without_members = false;
  group.assignment_known =
      std::ranges::any_of(told.topics, [](const GroupTopic& topic) { return !topic.assigned.empty(); });
  std::size_t next = 0;
  for (const auto& topic : told.topics) {
    auto& consumers = group.consumers;
    if (next >= consumers.size() || consumers[next].topic != topic.topic) {
      const auto known = std::ranges::find(consumers, topic.topic, &Consumer::topic);
      next = static_cast<std::size_t>(known - consumers.begin());
      if (known == consumers.end()) consumers.push_back({.topic = topic.topic});
    }
    auto& consumer = consumers[next++];
    consumer.log = logs.find(topic.topic);
    if (consumer.log && consumer.log->round != round) consumer.log = nullptr;
    follow(group, consumer, topic, round, window_of(detail, group.name, topic.topic).length);
  }
  // What it reads no more is gone; after a topic was made again its commits are gone too, but not the news.
  const auto now = group.asked.received;
  std::erase_if(group.consumers, [&](Consumer& consumer) {
    if (consumer.round == round) return false;
    consumer.log = logs.find(consumer.topic);
    if (!group.commits && group.rebalances.going_on()) return consumer.round = round, false;
    notice_new_topic(consumer);
    const bool news =
        consumer.log && consumer.log->recreated &&
        within(*consumer.log->recreated, now, window_of(detail, group.name, consumer.topic).length);
    const bool keep = keep_forgotten(consumer, now);
    if (news || keep) consumer.round = round;
    return !news && !keep;
  });
  // Where little comes, messages wait for less than the time between two commits, and these are rarely seen:
  // but never more often than they are made.
  group.usual_pause = group.between.least();
  for (const auto& consumer : group.consumers)
    group.usual_pause = std::max(group.usual_pause, consumer.waits.usual());
}

bool forget(Group& group, SteadyTime now) {
  std::erase_if(group.consumers, [now](Consumer& consumer) { return !keep_forgotten(consumer, now); });
  return !group.consumers.empty();
}

}  // namespace qw::signals
