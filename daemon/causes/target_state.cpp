#include "daemon/causes/target_state.hpp"

#include <algorithm>
#include <utility>

#include "daemon/causes/lone_host.hpp"
#include "daemon/model/facts.hpp"
#include "daemon/model/metric_names.hpp"
#include "daemon/model/tuning.hpp"

namespace qw::causes {
namespace {

/// Less than this harms no protocol that is monitored, and so explains nothing.
constexpr double kHarmfulLoss = 0.05;
constexpr double kHarmfulRttSeconds = 0.1;
/// The loss ratio covers a minute, so it outlasts a repair. Loss counts only while packets are still lost.
constexpr Nanoseconds kLossIsCurrent = std::chrono::seconds(15);

/// Calls visit(labels, value). The layout avoids a scan of the thousands of other series of a large target.
template <class Visit>
void for_each_sample(const Round& round, std::string_view family, Visit visit) {
  if (!round.layout) {
    for (const auto& [series, value] : round.samples) {
      if (series->family->name == family) visit(series->labels, value);
    }
    return;
  }
  for (const auto& run : round.layout->runs()) {
    if (run.family->name != family) continue;
    for (const auto& line : round.layout->lines().subspan(run.begin, run.end - run.begin))
      visit(round.samples[line.sample].series->labels, round.samples[line.sample].value);
  }
}

/// Calls visit(member, labels, value) for the samples that are not 0.
template <class Visit>
void for_each_member(TargetState& target, const Round& round, std::string_view family, Visit visit) {
  for_each_sample(round, family, [&](const PackedLabels& labels, double value) {
    if (value == 0) return;
    if (auto* member = target.find(labels.get("member"))) visit(*member, labels, value);
  });
}

bool is_loopback_name(std::string_view host) {
  return host.starts_with("127.") || host == "::1" || host == "localhost" || host == "0.0.0.0";
}

/// Keeps the history of the members that remain.
void list_members(TargetState& target, const Round& round) {
  std::vector<std::string_view> names;
  names.reserve(target.members.size());
  for_each_sample(round, metric::kMemberUp,
                  [&](const PackedLabels& labels, double /*up*/) { names.push_back(labels.get("member")); });
  std::ranges::sort(names);
  if (target.tuning == round.tuning && std::ranges::equal(names, target.members, {}, {}, &MemberState::name))
    return;
  std::vector<MemberState> members;
  for (const auto name : names) {
    const auto* known = target.find(name);
    auto& member = members.emplace_back(known != nullptr ? *known : MemberState());
    member.name = name;
    if (known == nullptr) member.joining = !target.members.empty();
    const auto host = machine_of(round.tuning.get(), name);
    member.host = is_loopback_name(host) ? "" : host;
  }
  target.members = std::move(members);
  target.tuning = round.tuning;
}

void read_failures(TargetState& target, const Round& round) {
  for_each_sample(round, metric::kMemberUp, [&](const PackedLabels& labels, double up) {
    if (up != 0) return;
    auto& member = *target.find(labels.get("member"));
    const auto found = std::ranges::find(round.facts->unanswered, member.name, &Unanswered::member);
    member.failure = found == round.facts->unanswered.end() ? ErrorKind::internal : found->error.kind();
  });
}

void read_claim(const LeadershipClaim& claim, MemberState& member) {
  auto& standing = member.standing;
  standing.clustered = true;
  member.may_lead = claim.may_lead;
  standing.leads = standing.leads || claim.claim == Claim::leader;
  if (claim.follows && claim.claim != Claim::leader) standing.follows = *claim.follows;
  standing.hears_leader = claim.hears_leader;
  if (claim.campaigning) standing.problem = "is campaigning for leadership";
  if (claim.refuses_clients) standing.problem = "is not serving clients";
}

void read_view(const ClusterView& view, Standing& standing) {
  standing.clustered = true;
  const auto is_lost = [](const PeerView& peer) {
    return peer.state == PeerState::dead || peer.state == PeerState::partitioned;
  };
  // Peers that everyone sees alive may be omitted, so the list alone cannot show that all are lost.
  const auto lost = static_cast<unsigned>(std::ranges::count_if(view.peers, is_lost));
  const auto nodes = view.nodes.value_or(0);
  if (nodes > 2 && (view.alive == 1U || lost + 1 >= nodes)) standing.problem = "sees none of its peers";
  if (view.serving == false) standing.problem = "is not serving clients";
}

void read_standings(TargetState& target, const Round& round) {
  const auto with = [&target](const auto& facts, auto read) {
    for (const auto& fact : facts) {
      if (auto* member = target.find(fact.member)) read(fact, *member);
    }
  };
  with(round.facts->positions, [](const ReplicaPosition& position, MemberState& member) {
    if (position.role != Role::replica) return;
    auto& standing = member.standing;
    standing.clustered = standing.replica = true;
    if (position.link != Link::unknown)
      standing.link_up = standing.link_up.value_or(true) && position.link == Link::up;
    if (standing.link_up == false) standing.problem = "has lost its replication link";
  });
  with(round.facts->memberships, [](const Membership& membership, MemberState& member) {
    if (membership.voters > 2 && membership.heard_from == 1U)
      member.standing.problem = "hears from no other voter";
  });
  with(round.facts->claims, [](const LeadershipClaim& claim, MemberState& member) {
    // With scopes, a member leads some and follows in others.
    member.standing.clustered = true;
    if (claim.scope.empty()) read_claim(claim, member);
  });
  with(round.facts->views,
       [](const ClusterView& view, MemberState& member) { read_view(view, member.standing); });
}

void read_clocks(TargetState& target, const Round& round) {
  for (const auto& reading : round.facts->clocks) {
    if (reading.asked.sent >= round.started) continue;
    if (auto* member = target.find(reading.member)) member->probed = reading.asked.sent;
  }
  bool skewed = false;
  for_each_member(target, round, metric::kClockState, [&](MemberState& member, const auto& labels, double) {
    if (labels.has("state", "proved_skewed")) member.clock.skewed = skewed = true;
  });
  for_each_member(target, round, metric::kClockOutlier,
                  [](MemberState& member, const auto&, double) { member.clock.outlier = true; });
  for_each_member(target, round, metric::kCertificateRefusedSeconds,
                  [](MemberState& member, const auto&, double) { member.clock.rejects_certificate = true; });
  bool own_outlier = false;
  if (skewed) {
    for_each_member(target, round, metric::kClockOffsetSeconds,
                    [](MemberState& member, const auto& labels, double value) {
                      if (labels.has("source", "all")) member.clock.offset_seconds = value;
                    });
    for_each_sample(round, metric::kClockOwnOutlier,
                    [&](const PackedLabels&, double value) { own_outlier = value == 1; });
  }
  target.own_clock_wrong.note(own_outlier, round);
}

void read_paths(TargetState& target, const Round& round) {
  if (round.facts->trains.empty()) return;
  for (const auto& train : round.facts->trains) {
    auto* member = target.find(train.member);
    if (member == nullptr) continue;
    member->pinged = true;
    if (member->failure) continue;
    member->path.measured = true;
    if (train.received < train.sent) member->last_loss = round.finished;
  }
  for_each_member(target, round, metric::kRttLossRatio, [](MemberState& member, const auto&, double value) {
    member.path.loss_ratio = std::max(member.path.loss_ratio, value);
  });
  for_each_member(target, round, metric::kRttSeconds, [](MemberState& member, const auto&, double value) {
    member.path.rtt_seconds = std::max(member.path.rtt_seconds, value);
  });
  for_each_member(target, round, metric::kRttLossConfirmed, [&](MemberState& member, const auto&, double) {
    member.path.lossy = member.path.loss_ratio >= kHarmfulLoss && member.last_loss &&
                        round.finished - *member.last_loss < kLossIsCurrent;
  });
  for_each_member(target, round, metric::kRttSlow, [](MemberState& member, const auto& labels, double) {
    if (labels.has("part", "wire")) {
      member.path.slow = member.path.rtt_seconds >= kHarmfulRttSeconds;
    } else {
      member.path.starved = true;
    }
  });
}

void extend_streaks(MemberState& member, const Round& round, bool own_clock_wrong) {
  const bool unreachable = member.failure == ErrorKind::timeout || member.failure == ErrorKind::unreachable;
  member.up.note(!member.failure, round);
  member.unreachable.note(unreachable, round);
  member.down.note(unreachable || member.failure == ErrorKind::refused, round);
  if (member.down) member.last_down = round.finished;
  member.joining = member.joining && member.has_problem();
  if (!member.failure) member.led = member.standing.leads;
  member.wrong_clock.note(member.clock.skewed && member.clock.outlier && !own_clock_wrong, round);
  // A starved peer drops packets itself. It does not make the wire slow: its delay is measured separately.
  const auto& path = member.path;
  member.bad_path.note(path.measured && (path.slow || (path.lossy && !path.starved)), round);
}

bool is_forwarded(const TargetState& target) {
  const auto& members = target.members;
  return std::ranges::count_if(members, &MemberState::may_lead) > 1 &&
         std::ranges::all_of(members, [&](const MemberState& one) { return one.host == members[0].host; });
}

/// Changes when a streak begins, reaches its second round or ends.
std::size_t fingerprint_of(const TargetState& target) {
  std::size_t hash = target.members.size();
  const auto mix = [&hash](unsigned rounds) { hash = hash * 31 + std::min(rounds, 2U); };
  mix(target.lone.rounds);
  mix(target.own_clock_wrong.rounds);
  for (const auto& member : target.members) {
    for (const auto* streak : {&member.down, &member.unreachable, &member.wrong_clock, &member.bad_path})
      mix(streak->rounds);
    mix(member.has_problem() ? 1 : 0);
    mix(member.clock.rejects_certificate ? 1 : 0);
  }
  return hash;
}

}  // namespace

void Streak::note(bool observed, const Round& round) {
  if (!observed) {
    rounds = 0;
  } else if (rounds++ == 0) {
    since = round.finished;
    began = round.at;
  }
}

bool MemberState::proves_host_alive() const {
  return !failure || failure == ErrorKind::refused || failure == ErrorKind::rejected ||
         failure == ErrorKind::protocol || failure == ErrorKind::too_large;
}

bool TargetState::update(const Round& round) {
  const auto before = fingerprint_of(*this);
  id = round.target;
  previous_started = members.empty() ? round.started : started;
  started = round.started;
  list_members(*this, round);
  own_host = machine_of(tuning.get(), round.facts->traits.own_host);
  for (auto& member : members) {
    member.probed = round.started;
    member.failure.reset();
    member.standing = {};
    member.clock = {};
    member.path = {};
  }
  read_failures(*this, round);
  read_standings(*this, round);
  read_clocks(*this, round);
  read_paths(*this, round);
  for (auto& member : members) extend_streaks(member, round, static_cast<bool>(own_clock_wrong));
  forwarded = is_forwarded(*this);

  auto found = find_lone_host(members);
  if (found.host != lone_host) lone = {};
  lone.note(!found.host.empty(), round);
  lone_host = std::move(found.host);
  lone_evidence = std::move(found.evidence);
  return fingerprint_of(*this) != before;
}

bool TargetState::has_problem() const {
  return lone || own_clock_wrong || std::ranges::any_of(members, [](const MemberState& member) {
           return member.down || member.wrong_clock || member.bad_path;
         });
}

const MemberState* TargetState::find(std::string_view member) const {
  const auto found = std::ranges::lower_bound(members, member, std::less<>(), &MemberState::name);
  return found != members.end() && found->name == member ? &*found : nullptr;
}

MemberState* TargetState::find(std::string_view member) {
  const auto found = std::ranges::lower_bound(members, member, std::less<>(), &MemberState::name);
  return found != members.end() && found->name == member ? &*found : nullptr;
}

}  // namespace qw::causes
