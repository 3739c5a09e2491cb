#include "probes/signals/replication/replication.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/signals/common/position_history.hpp"
#include "probes/signals/common/rewound_leader.hpp"
#include "probes/signals/replication/shard_lag.hpp"
#include "probes/signals/replication/upstream_lag.hpp"

namespace qw::signals {
namespace {

using enum MetricType;

constexpr MetricFamily kSeconds{
    metric::kReplicationLagSeconds, gauge,
    "Time since the leader passed the replica's position, from quorumwatch's history of leader positions, "
    "minus any configured delay. Grows while the replica is disconnected. While no leader is reachable, it "
    "is measured against the furthest position that any replica has or knows of. For a member "
    "with replica shards, the worst of them counts too.",
    "member scope"};
constexpr MetricFamily kLowerBound{metric::kReplicationLagIsLowerBound, gauge,
                                   "1 if the lag in seconds is only a lower bound, because it began before "
                                   "the recorded history or the leader is or was unreachable.",
                                   "member scope"};
constexpr MetricFamily kLocation{
    metric::kReplicationLagLocation, gauge,
    "1 for each place that accounts for more than 10 seconds of the replica's lag: part is unreceived for "
    "data that has not reached the replica, and unapplied for data that it has received but not applied. "
    "Absent if the server does not report both positions, or no leader is reachable.",
    "member scope part"};
constexpr MetricFamily kBytes{
    metric::kReplicationLagBytes, gauge,
    "Bytes that the leader has written and the replica has not. Without a reachable leader, a lower bound "
    "or absent. Absent while a MySQL replica is in an earlier binary log file.",
    "member scope"};
constexpr MetricFamily kEntries{
    metric::kReplicationLagEntries, gauge,
    "Log entries that the leader has and the replica does not. Without a reachable leader, a lower bound "
    "or absent.",
    "member scope"};
constexpr MetricFamily kLinkUp{
    metric::kReplicationLinkUp, gauge,
    "1 if the replica is connected to its leader. Absent if neither reports the link state. 0 for a server "
    "that neither leads nor has a source.",
    "member scope"};
constexpr MetricFamily kFurthest{
    metric::kReplicationFurthestAhead, gauge,
    "1 if no other reachable replica has applied more than this one. Present only while no leader is "
    "reachable, a link is down and the positions are comparable.",
    "member scope"};
constexpr MetricFamily kCommitsHanging{
    metric::kCommitsHanging,
    gauge,
    "1 if the leader had uncommitted writes in the previous probe round, and its commit point has not moved "
    "since. 0 for a former leader. Absent if the leader reports no commit point.",
    "member scope",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchCommitsHang",
     .what = "commits_hang",
     .label = "scope",
     .text = "writes are not reaching a majority of the members",
     .flickers = true}};
constexpr const MetricFamily* kFamilies[] = {&kSeconds, &kLowerBound, &kLocation, &kBytes,
                                             &kEntries, &kLinkUp,     &kFurthest, &kCommitsHanging};

// More than the time on the way and between two looks explain.
constexpr Nanoseconds kFarBehind = std::chrono::seconds(10);
// Restarts and elections leave the lag unknown for a shorter time.
constexpr Nanoseconds kUnknownIsGap = std::chrono::minutes(1);

// Names and lineages come from the network too: beyond these numbers, those of earlier rounds are forgotten.
constexpr std::size_t kMostHistories = 8;
constexpr std::size_t kMostReplicas = 256;

/// What a member's own word, or the leader's about it, tells about a member.
struct Standpoint {
  std::string member;
  std::optional<ReplicaPosition> own, reported;
  bool own_now = false, reported_now = false;  ///< of this round
  /// It had all that its leader had written until then, when it was last known to be linked.
  std::optional<SteadyTime> complete_until;
  /// Its link has been down in every round since then.
  std::optional<SteadyTime> down_since;
  /// What it had written and committed when it last reported as a leader.
  struct Commits {
    std::uint64_t written = 0, committed = 0;
  };
  std::optional<Commits> commits = std::nullopt;
  bool reported_commits = false;  ///< in any round so far
  ClientWrites writes_in_round = ClientWrites::unreported, writes_as_leader = ClientWrites::possible;
  /// Clients have written nothing beyond this position.
  std::optional<std::uint64_t> idle_from = std::nullopt;
  std::optional<SteadyTime> unknown_since = std::nullopt;  ///< its lag
  bool is_gap = false;                                     ///< in this round
  bool outside_link_failed = false;                        ///< in any round so far
  bool is_sourceless = false;  ///< in this round, it neither leads nor has anything to replicate from
  // As in Replication::Log.
  std::optional<Fork> as_replica = std::nullopt;
  bool was_watched = false, was_rewound = false;
  bool own_before = false;              ///< `own_now` of the previous round
  std::uint64_t compared_position = 0;  ///< when it was last compared with a leader
  bool is_stranded = false;             ///< the leader's log no longer contains its position
  bool needs_rewind_hint = false;       ///< in this round

  /// Call it before `next` replaces `own`.
  void track_origin(const ReplicaPosition& next) {
    if (!own || next.role != Role::leader) return;
    if (own->role == Role::replica) {
      as_replica = Fork{own->lineage, own->position};
      was_watched = (own_before || own_now) && next.position >= own->position;
      was_rewound = false;
    } else if (own->lineage != next.lineage) {
      as_replica.reset();
      was_rewound = false;
    } else {
      was_rewound |= next.position < own->position;
    }
  }

  /// Call it before `next` replaces `own`.
  void track_writes(const ReplicaPosition& next) {
    if (!own || own->lineage != next.lineage || next.role != Role::leader || next.writes > ClientWrites::none)
      idle_from.reset();
    if (next.writes == ClientWrites::none && !idle_from) idle_from = next.position;
    writes_in_round = std::max(writes_in_round, next.writes);
    writes_as_leader =
        next.role == Role::replica ? ClientWrites::unreported : std::max(writes_as_leader, next.writes);
  }

  /// Its own word, unless that leaves out where it stands and its leader's does not.
  const ReplicaPosition* position() const {
    const bool speaks = own_now && own->role != Role::unknown;
    if (speaks && (!own->lineage.empty() || !reported_now || reported->lineage.empty())) return &*own;
    return reported_now ? &*reported : nullptr;
  }
  /// Only it knows, and it may be silent now.
  Nanoseconds delay() const { return own ? own->delay.value_or(Nanoseconds{}) : Nanoseconds{}; }
  bool leads() const { return own_now && own->role == Role::leader; }
  Link link() const {
    if (own_now && own->link != Link::unknown) return own->link;
    return reported_now ? reported->link : Link::unknown;
  }
  bool linked() const { return link() != Link::down; }

  /// A replica that is linked has in full what the leader did not go beyond while we watched. Of one that is
  /// not, its position says that it was linked when the leader came there.
  void learn_completeness(const PositionHistory& past, const std::optional<PositionHistory::Passed>& passed) {
    auto until = past.reached(position()->position);
    if (linked() && !passed) until = past.last()->at;
    if (linked() && passed && !passed->at_latest) until = passed->at;
    complete_until = std::max(complete_until, until);
  }
  /// A connected replica can be ahead because it was polled later, but not by a whole round. A disconnected
  /// one stays stranded when the leader passes its position, because the leader has other data there.
  void compare_with_leader(std::uint64_t end, bool has_shrunk) {
    const auto current = position()->position;
    const auto before = std::exchange(compared_position, current);
    is_stranded = linked() ? has_shrunk && std::min(before, current) > end
                           : current > end || (is_stranded && current == before);
  }
  void learn_link() {
    if (linked()) {
      down_since.reset();
    } else if (!down_since) {
      down_since = position()->asked.received;
    }
  }
};

/// One history, as the member that leads in it tells.
struct History {
  std::string lineage;
  std::optional<Fork> forked_from;
  PositionHistory past;
  /// The furthest position of a leader in this round; nothing: none could be asked.
  struct Now {
    RequestTimes asked;
    std::uint64_t position;
  };
  std::optional<Now> now;
  bool interrupted = false;  ///< since the last point there was a round without a leader
  std::uint64_t peak = 0;    ///< the furthest position that a leader has had
};

struct Lag {
  Nanoseconds age{};
  bool at_least = false;
  std::optional<std::uint64_t> distance;
};

SteadyTime middle(const RequestTimes& asked) {
  return asked.sent + (asked.received - asked.sent) / 2;
}

void report_seconds(const Standpoint& member, const Lag& lag, ScopeSamples& out) {
  out.add(kSeconds, seconds(std::max(Nanoseconds{}, lag.age - member.delay())), {"member", member.member});
  out.add(kLowerBound, lag.at_least ? 1 : 0, {"member", member.member});
}

void report_location(const Standpoint& member, const PositionHistory& past, ScopeSamples& out) {
  const auto& replica = *member.position();
  const auto written_at = [&](std::uint64_t position) {
    const auto passed = past.passed(position, true);
    return passed ? std::min(passed->at, replica.asked.sent) : replica.asked.sent;
  };
  const auto received = written_at(std::max(replica.position, replica.received.value_or(0)));
  if (replica.asked.sent - received > kFarBehind)
    out.add_info(kLocation, {{"member", member.member}, {"part", "unreceived"}});
  if (received - written_at(replica.position) - member.delay() > kFarBehind)
    out.add_info(kLocation, {{"member", member.member}, {"part", "unapplied"}});
}

/// A member is as far behind as the worst of its own log and its replica shards.
void report_shards(const ShardLag& shards, ScopeSamples& out) {
  ScopeSamples of_shards;
  for (const auto& [member, worst] : shards.worst()) {
    of_shards.add(kSeconds, seconds(worst.age), {"member", member});
    of_shards.add(kLowerBound, worst.age > Nanoseconds{} ? 1 : 0, {"member", member});
    of_shards.add(kEntries, static_cast<double>(worst.entries), {"member", member});
    if (worst.age > kFarBehind) out.note(Urgency::unsettled);
  }
  out.merge(of_shards);
}

/// A leader may replicate from a source outside the target, as the primary of a standby cluster does.
void report_outside_source(Standpoint& leader, ScopeSamples& out) {
  if (leader.is_sourceless) return out.add(kLinkUp, 0, {"member", leader.member});
  const auto& own = *leader.own;
  leader.outside_link_failed |= own.link == Link::down;
  if (own.link == Link::unknown || (!own.told_lag && !leader.outside_link_failed)) return;
  out.add(kLinkUp, own.link == Link::up ? 1 : 0, {"member", leader.member});
  if (own.told_lag) report_seconds(leader, {*own.told_lag, true, std::nullopt}, out);
}

/// Every write is uncommitted for a moment, so it takes two rounds to tell that commits hang.
void report_commits(Standpoint& leader, ScopeSamples& out) {
  const auto& own = *leader.own;
  const auto before = std::exchange(leader.commits, std::nullopt);
  if (!own.committed) return;
  leader.reported_commits = true;
  leader.commits = Standpoint::Commits{own.position, *own.committed};
  const bool waiting = own.position > *own.committed;
  if (waiting && !before) return;
  const bool hanging = waiting && before->committed == *own.committed && before->written > before->committed;
  out.add(kCommitsHanging, hanging ? 1 : 0, {"member", leader.member});
  if (hanging) out.note(Urgency::failing);
}

}  // namespace

struct Replication::State {
  std::vector<Standpoint> members;
  std::vector<History> histories;
  ShardLag shards;
  UpstreamLag upstream;
  UpstreamLag::Context context;  ///< of this round
  bool fenced = false;
  std::size_t next = 0;
  bool leader_answered = false;  ///< in this round
  /// The last member that claimed to lead, and its cluster.
  std::string last_leader, last_cluster;

  Standpoint& look_up(std::string_view member);
  History& history_of(const ReplicaPosition& leader);
  void find_sourceless(const Facts& facts);
  void follow_leaders();
  void forget_old_histories();
  const History* find_history(const ReplicaPosition& replica) const;
  std::optional<Lag> measure(Standpoint& member, SteadyTime now) const;
  void follow_upstream();
  std::optional<Lag> measure_best(Standpoint& member, SteadyTime now) const;
  void note_unknown(Standpoint& member, SteadyTime now) const;
  void report_furthest(ScopeSamples& out) const;
};

Replication::Replication() : state_(std::make_unique<State>()) {}
Replication::~Replication() = default;
Replication::Replication(Replication&&) noexcept = default;
Replication& Replication::operator=(Replication&&) noexcept = default;

void Replication::begin() {
  state_->shards.begin();
  state_->context = {};
  auto& members = state_->members;
  if (members.size() > kMostReplicas) {
    std::erase_if(members, [](const Standpoint& m) { return !m.own_now && !m.reported_now; });
  }
  for (auto& member : members) {
    if (!member.own_now && !member.reported_now) member.down_since.reset();
    member.own_before = member.own_now;
    member.own_now = member.reported_now = member.is_gap = member.is_sourceless = member.needs_rewind_hint =
        false;
    member.writes_in_round = ClientWrites::unreported;
  }
  for (auto& history : state_->histories) {
    history.interrupted |= !history.now;
    history.now.reset();
  }
  state_->next = 0;
}

void Replication::observe(const Facts& facts) {
  state_->shards.observe(facts);
  state_->fenced = facts.traits.fencing == Fencing::fenced;
  if (!facts.unanswered.empty()) state_->context.all_responded = false;
  for (const auto& position : facts.positions) {
    auto& member = state_->look_up(position.member);
    const bool own = position.reported_by == position.member;
    auto& known = own ? member.own : member.reported;
    if (known && position.asked.sent < known->asked.sent) continue;  // overtaken
    if (own) member.track_origin(position);
    if (own) member.track_writes(position);
    known = position;
    (own ? member.own_now : member.reported_now) = true;
  }
  if (!state_->fenced) state_->find_sourceless(facts);
}

// A half-finished repair leaves such a server. A missing leader and a member of another cluster have their
// own alerts.
void Replication::State::find_sourceless(const Facts& facts) {
  const auto leader = std::ranges::find(facts.claims, Claim::leader, &LeadershipClaim::claim);
  if (leader != facts.claims.end()) {
    last_leader = leader->member;
    last_cluster = leader->tenure.lineage;
  }
  for (const auto& claim : facts.claims) {
    if (claim.claim != Claim::not_leader || claim.follows || !claim.names_leader || claim.votes) continue;
    if (last_leader.empty() || last_leader == claim.member || last_cluster != claim.tenure.lineage) continue;
    const auto member = std::ranges::find(members, claim.member, &Standpoint::member);
    if (member != members.end()) member->is_sourceless = member->leads() || !facts.writers.empty();
  }
}

void Replication::keep_only(const MemberNames& members) {
  std::erase_if(state_->members, [&](const Standpoint& one) { return !members.contains(one.member); });
  state_->next = 0;
}

void Replication::note_outside_leader() {
  state_->context.has_outside_leader = true;
  state_->histories.clear();
  for (auto& member : state_->members) member.complete_until.reset();
}

void Replication::report(SteadyTime now, ScopeSamples& out) {
  state_->leader_answered = std::ranges::any_of(state_->members, &Standpoint::leads);
  state_->follow_leaders();
  state_->forget_old_histories();
  state_->follow_upstream();
  if (!state_->leader_answered) state_->report_furthest(out);
  for (auto& member : state_->members) {
    const auto* position = member.position();
    if (!position || member.leads()) {
      member.down_since.reset();
      member.unknown_since.reset();
      if (member.leads()) report_outside_source(member, out);
      if (member.leads()) report_commits(member, out);
      continue;
    }
    member.commits.reset();
    // Without a 0, a hang at the end of its leadership would stay open as unknown.
    if (member.reported_commits) out.add(kCommitsHanging, 0, {"member", member.member});
    if (const auto link = member.link(); link != Link::unknown || member.is_sourceless) {
      out.add(kLinkUp, link == Link::up ? 1 : 0, {"member", member.member});
    }
    member.learn_link();
    if (!member.linked()) out.note(Urgency::unsettled);
    const auto lag = state_->measure_best(member, now);
    if (!lag) {
      state_->note_unknown(member, now);
      continue;
    }
    member.unknown_since.reset();
    if (lag->age - member.delay() > kFarBehind) out.note(Urgency::unsettled);
    report_seconds(member, *lag, out);
    if (position->received && !member.is_stranded && lag->age - member.delay() > kFarBehind) {
      const auto* const history = state_->find_history(*position);
      if (history != nullptr && history->now) report_location(member, history->past, out);
    }
    if (!lag->distance || position->unit == PositionUnit::timestamp) continue;
    const auto& family = position->unit == PositionUnit::bytes ? kBytes : kEntries;
    out.add(family, static_cast<double>(*lag->distance), {"member", member.member});
  }
  report_shards(state_->shards, out);
}

void Replication::add_gaps(std::vector<Warning>& into) const {
  for (const auto& member : state_->members) {
    if (member.needs_rewind_hint) into.push_back(rewound_leader_hint(member.member));
    if (!member.is_gap) continue;
    const std::string text =
        state_->leader_answered
            ? "replication lag is unknown, because the replica reports no position in the leader's log: "
              "check which server it replicates from, and whether it is still synchronizing"
            : "replication lag is unknown, because no member reports a position to compare it with: "
              "add the replica's leader to 'members'";
    // A single address of a consensus cluster may be a load balancer, or this node's own member.
    const bool is_only_address = state_->fenced && state_->members.size() == 1;
    into.push_back(is_only_address ? hint(text, member.member)
                                   : gap(GapPart::replication, GapReason::unavailable, text, member.member));
  }
}

std::optional<std::uint64_t> Replication::diverged(std::string_view member, std::string_view survivor) const {
  const auto find = [this](std::string_view name) -> const ReplicaPosition* {
    const auto found = std::ranges::find(state_->members, name, &Standpoint::member);
    return found != state_->members.end() && found->own ? &*found->own : nullptr;
  };
  const auto* lost = find(member);
  const auto* kept = find(survivor);
  if (!lost || !kept || !kept->forked_from || kept->forked_from->lineage != lost->lineage)
    return std::nullopt;
  const auto common = kept->forked_from->position;
  const auto& idle_from = std::ranges::find(state_->members, member, &Standpoint::member)->idle_from;
  // The log of an idle leader keeps growing, for example with the greetings of Sentinels.
  const auto end = std::min(
      {lost->position, lost->data_until.value_or(lost->position), idle_from.value_or(lost->position)});
  return end > common ? end - common : 0;
}

bool Replication::has_diverged(std::string_view member) const {
  const auto found = std::ranges::find(state_->members, member, &Standpoint::member);
  return found != state_->members.end() && found->own && found->own->diverged;
}

Replication::Activity Replication::activity_of(std::string_view member) const {
  const auto& members = state_->members;
  const auto found = std::ranges::find(members, member, &Standpoint::member);
  if (found == members.end()) return {};
  if (!found->leads()) return {.has_position = true, .is_link_down = !found->linked()};
  const auto or_possible = [](ClientWrites writes) {
    return writes == ClientWrites::unreported ? ClientWrites::possible : writes;
  };
  std::map<std::string, std::uint64_t> unprobed;
  for (const auto& one : members) {
    if (!one.own_now && one.reported_now && one.reported->reported_by == member && one.linked())
      unprobed.emplace(one.member, one.reported->position);
  }
  const auto& own = *found->own;
  return {
      .has_position = true,
      .is_source = true,
      .in_round = or_possible(found->writes_in_round),
      .as_leader = or_possible(found->writes_as_leader),
      .after_fork = own.forked_from ? own.position - std::min(own.position, own.forked_from->position) : 0,
      .position = own.position,
      .unprobed_replicas = std::move(unprobed)};
}

std::optional<Replication::Log> Replication::log_of(std::string_view member) const {
  const auto found = std::ranges::find(state_->members, member, &Standpoint::member);
  if (found == state_->members.end() || !found->leads() || found->own->lineage.empty()) return std::nullopt;
  return Log{.end = *found->own,
             .idle_from = found->idle_from,
             .as_replica = found->as_replica,
             .was_watched = found->was_watched,
             .was_rewound = found->was_rewound};
}

Standpoint& Replication::State::look_up(std::string_view member) {
  for (std::size_t tried = 0; tried < members.size(); ++tried, ++next) {
    if (next >= members.size()) next = 0;
    if (members[next].member == member) return members[next++];
  }
  next = 0;
  return members.emplace_back(Standpoint{
      .member = std::string(member), .own = {}, .reported = {}, .complete_until = {}, .down_since = {}});
}

// A history that left another one begins with that one's past.
History& Replication::State::history_of(const ReplicaPosition& leader) {
  const auto found = std::ranges::find(histories, leader.lineage, &History::lineage);
  if (found != histories.end()) return *found;
  History history{.lineage = leader.lineage, .forked_from = leader.forked_from, .past = {}, .now = {}};
  if (leader.forked_from) {
    const auto from = std::ranges::find(histories, leader.forked_from->lineage, &History::lineage);
    if (from != histories.end()) {
      history.past.inherit(from->past, leader.forked_from->position);
      history.interrupted = from->interrupted;
    }
  }
  return histories.emplace_back(std::move(history));
}

void Replication::State::follow_leaders() {
  for (const auto& member : members) {
    if (!member.leads() || member.own->lineage.empty()) continue;
    auto& history = history_of(*member.own);
    if (!history.now || member.own->position > history.now->position) {
      history.now = History::Now{member.own->asked, member.own->position};
    }
  }
  // A point that bounds dates instead of giving them counts from when the answer was there.
  for (auto& [lineage, forked_from, past, now, interrupted, peak] : histories) {
    if (!now) continue;
    peak = std::max(peak, now->position);
    if (interrupted) {
      past.add_after_gap(now->asked.received, now->position);
    } else {
      past.add(past.last() ? middle(now->asked) : now->asked.received, now->position);
    }
    interrupted = false;
  }
  // A leader has all that was written, should it be a replica tomorrow; unless another one has written more.
  for (auto& member : members) {
    if (!member.leads() || member.own->lineage.empty()) continue;
    const auto& furthest = history_of(*member.own).now;
    if (member.own->position == furthest->position) member.complete_until = middle(furthest->asked);
  }
}

// A history that has a leader is in use, whatever its age. The number of members bounds such histories.
void Replication::State::forget_old_histories() {
  for (auto oldest = histories.begin(); oldest != histories.end() && histories.size() > kMostHistories;)
    oldest = oldest->now ? std::next(oldest) : histories.erase(oldest);
}

// The history that the replica's position counts in: its own lineage, if somebody leads in it; else one that
// left that lineage where the replica has not passed the fork.
const History* Replication::State::find_history(const ReplicaPosition& replica) const {
  const History* asleep = nullptr;
  for (const auto& history : histories) {
    if (history.lineage != replica.lineage) continue;
    if (history.now) return &history;
    asleep = &history;
  }
  for (const auto& history : histories) {
    const auto& fork = history.forked_from;
    if (!history.now || !fork || fork->lineage != replica.lineage) continue;
    return replica.position <= fork->position ? &history : nullptr;
  }
  return asleep;
}

std::optional<Lag> Replication::State::measure(Standpoint& member, SteadyTime now) const {
  const auto& replica = *member.position();
  if (replica.lineage.empty()) {
    // It cannot count what it has not received yet.
    return replica.told_lag.transform([](Nanoseconds told) { return Lag{told, true, std::nullopt}; });
  }
  const auto* history = find_history(replica);
  if (!history || !history->past.last()) return std::nullopt;
  if (history->now) {
    member.compare_with_leader(history->now->position, history->now->position < history->peak);
    if (member.is_stranded) {
      member.needs_rewind_hint = !fenced;
      return member.down_since.transform(
          [now](SteadyTime since) { return Lag{now - since, true, std::nullopt}; });
    }
  }

  Lag lag;
  const auto passed = history->past.passed(replica.position, replica.unit != PositionUnit::timestamp);
  if (history->now) {
    const auto end = std::max(history->now->position, replica.position);
    if (replica.file_span == 0 || end / replica.file_span == replica.position / replica.file_span)
      lag.distance = end - replica.position;
    if (passed) {
      const auto asked = passed->at_latest ? replica.asked.sent : replica.asked.received;
      lag.age = std::max(Nanoseconds{}, Nanoseconds(asked - passed->at));
      lag.at_least = passed->at_latest;
      // Only the replica knows how much of its lag is older than the history.
      if (lag.at_least && replica.told_lag) lag.age = std::max(lag.age, *replica.told_lag);
    }
  }
  member.learn_completeness(history->past, passed);
  if (member.linked() && history->now) return lag;
  if (!leader_answered) {
    // The leader may be dead or idle, so only the lag at its last answer is known.
    if (!passed) return std::nullopt;
    return Lag{std::max(Nanoseconds{}, Nanoseconds(history->past.last()->at - passed->at)), true,
               std::nullopt};
  }

  // Of who was never seen complete, only that is known for which it was seen cut off or behind.
  auto since = member.complete_until;
  if (!since && passed && passed->at_latest) since = passed->at;
  if (!member.complete_until && member.down_since)
    since = since ? std::min(*since, *member.down_since) : *member.down_since;
  if (since && now - *since > lag.age) {
    lag.age = now - *since;
    lag.at_least = !member.complete_until;
  }
  return lag;
}

void Replication::State::follow_upstream() {
  if (leader_answered) {
    upstream = {};
    return;
  }
  std::vector<const ReplicaPosition*> replicas;
  for (const auto& member : members) {
    if (const auto* position = member.position()) replicas.push_back(position);
  }
  upstream.observe(replicas, context);
}

// Without a leader, both measurements are lower bounds.
std::optional<Lag> Replication::State::measure_best(Standpoint& member, SteadyTime now) const {
  const auto lag = measure(member, now);
  const auto& replica = *member.position();
  const auto behind = upstream.measure(replica);
  if (!behind || (lag && lag->age > behind->age)) return lag;
  return Lag{std::max(behind->age, replica.told_lag.value_or(Nanoseconds{})), true,
             replica.file_span == 0 ? std::optional(behind->distance) : std::nullopt};
}

void Replication::State::note_unknown(Standpoint& member, SteadyTime now) const {
  // A broken link and a failed leader have their own alerts.
  const bool leader_may_be_down = !leader_answered && !context.has_outside_leader &&
                                  (fenced || !context.all_responded || !histories.empty());
  if (!member.linked() || leader_may_be_down) return member.unknown_since.reset();
  // Some replicas have no position until their leader writes (ZooKeeper).
  const auto has_just_grown = [](const History& history) {
    const auto points = history.past.points();
    return history.now && points.size() > 1 && points[points.size() - 2].position < points.back().position;
  };
  const bool is_expected = !member.position()->lineage.empty() || context.has_outside_leader ||
                           std::ranges::any_of(histories, has_just_grown);
  if (!member.unknown_since && is_expected) member.unknown_since = now;
  member.is_gap = member.unknown_since && now - *member.unknown_since >= kUnknownIsGap;
}

void Replication::State::report_furthest(ScopeSamples& out) const {
  const ReplicaPosition* furthest = nullptr;
  bool link_down = false;
  for (const auto& member : members) {
    if (!member.own_now) continue;
    const auto& own = *member.own;
    if (own.lineage.empty() || (furthest != nullptr && furthest->lineage != own.lineage)) return;
    if (furthest == nullptr || own.position > furthest->position) furthest = &own;
    link_down = link_down || !member.linked();
  }
  if (!link_down) return;
  for (const auto& member : members) {
    if (member.own_now)
      out.add(kFurthest, member.own->position == furthest->position ? 1 : 0, {"member", member.member});
  }
}

std::span<const MetricFamily* const> Replication::families() {
  return kFamilies;
}

}  // namespace qw::signals
