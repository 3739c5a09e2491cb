#include "probes/systems/postgres/postgres_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/model/warnings.hpp"
#include "probes/systems/postgres/postgres_warnings.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kHistoryPause = std::chrono::seconds(30);
constexpr std::size_t kMostHistories = 64;

std::string lineage(const std::string& system, std::uint64_t timeline) {
  return fmt::format("{}/{}", system, timeline);
}

std::vector<std::string> names_of(const std::vector<net::HostPort>& members) {
  std::vector<std::string> names;
  for (const auto& member : members) names.push_back(member.print());
  return names;
}

/// No two servers that run have the same: copies of one cluster begin at different times or ports.
std::string identity_of(const PostgresSaid& said) {
  return said.started == 0 ? "" : fmt::format("{}/{}/{}", said.system, said.started, said.port);
}

}  // namespace

PostgresCluster::PostgresCluster(const std::vector<net::HostPort>& members, bool found,
                                 const ProbeMemory& memory)
    : members_(names_of(members)),
      same_(members_, found, memory),
      streams_(members, memory),
      links_(members_, memory),
      histories_(memory.keep<Histories>()),
      discards_(memory.keep<PostgresDiscards>()),
      kept_(memory.keep_each<Kept>(members_)) {}

const PostgresCluster::Kept& PostgresCluster::kept_for(std::string_view name) const {
  static const Kept kNothingKept{};
  const auto found = kept_.find(name);
  return found == kept_.end() ? kNothingKept : *found->second;
}

std::optional<std::uint32_t> PostgresCluster::wants_history(const PostgresSaid& said, SteadyTime now) const {
  const bool may = said.may_replicate || said.may_read_files;
  if (said.in_recovery || said.system.empty() || !may || said.timeline.value_or(0) < 2) return std::nullopt;
  const auto known = histories_->by_timeline.find({said.system, *said.timeline});
  const bool wanted = known == histories_->by_timeline.end() ||
                      (known->second.failed && now - *known->second.failed > kHistoryPause);
  return wanted ? std::optional(static_cast<std::uint32_t>(*said.timeline)) : std::nullopt;
}

void PostgresCluster::learn_history(const PostgresSaid& said, SteadyTime now,
                                    const Result<std::vector<wire::TimelineSwitch>>& history) {
  if (histories_->by_timeline.size() >= kMostHistories) histories_->by_timeline.clear();
  auto& known = histories_->by_timeline[{said.system, *said.timeline}];
  known.failed = history ? std::nullopt : std::optional(now);
  if (history) known.switches = *history;
}

Facts PostgresCluster::read(const std::vector<PostgresOutcome>& outcomes) {
  Facts facts;
  for (const auto& outcome : outcomes) {
    if (outcome.said) continue;
    // Only of a primary is being told to end a hand-over.
    if (outcome.ended_in_order && kept_for(outcome.member).leading) {
      LeadershipClaim claim;
      claim.member = outcome.member;
      claim.asked = outcome.asked;
      claim.names_leader = true;
      claim.votes = false;
      claim.handing_over = true;
      facts.claims.push_back(std::move(claim));
      // The notice of the shutdown is a response, so the hand-over is reported even without other members.
      facts.responded.push_back({outcome.member});
    }
    facts.unanswered.push_back({outcome.member, outcome.asked, outcome.said.error().at(ErrorStep::request)});
  }
  learn(outcomes);
  const auto primaries = std::ranges::count_if(outcomes, [this](const auto& one) {
    return one.said && !one.said->in_recovery && same_.representative(one.member) == one.member;
  });
  const bool member_is_missing = std::ranges::any_of(outcomes, [this](const auto& one) {
    return !one.said || (one.said->in_recovery && kept_for(one.member).standby->link == Link::down);
  });
  for (const auto& outcome : outcomes) {
    if (!outcome.said) continue;
    const PostgresSaid& said = *outcome.said;
    facts.responded.push_back({said.member});
    add_claim(said, facts);
    kept_.at(said.member)->consumers.add_readings(said, member_is_missing, facts);
    add_position(said, facts);
    add_senders(said, facts);
    add_postgres_readings(said, primary_slots_for(said), kept_.at(said.member)->waiting_commits, facts);
    if (said.told_all) add_warnings(said, facts);
    if (primaries > 1 && hides_history(said)) {
      facts.warnings.push_back(
          hint("cannot read where the timelines of the two primaries diverged: ALTER ROLE " + said.user +
                   " REPLICATION, and allow replication connections for the role in pg_hba.conf",
               said.member));
    }
    facts.round_trips.push_back({.member = said.member,
                                 .method = "postgres",
                                 .asked = said.pinged,
                                 .value = said.pinged.received - said.pinged.sent,
                                 .error = {}});
    if (!said.clock) continue;
    facts.clocks.push_back({.member = said.member,
                            .source = "postgres",
                            .asked = said.timed,
                            .local_sent = said.sent_wall,
                            .local_received = said.received_wall,
                            .remote = *said.clock,
                            .resolution = std::chrono::microseconds(1)});
  }
  add_discards(outcomes, facts);
  same_.join(facts);
  return facts;
}

void PostgresCluster::add_discards(const std::vector<PostgresOutcome>& outcomes, Facts& into) {
  std::vector<const PostgresSaid*> primaries;
  for (const auto& outcome : outcomes) {
    if (!outcome.said || same_.representative(outcome.member) != outcome.member) continue;
    const auto& server = *outcome.said;
    if (!server.in_recovery) primaries.push_back(&server);
    if (!server.in_recovery || !server.receiver || server.receiver->status != "streaming") continue;
    // A server that was not rewound keeps requesting its own timeline.
    const auto sender = same_.representative(kept_for(server.member).standby->sender);
    const auto& source = kept_for(sender).leading;
    if (source && server.receiver->timeline == source->timeline.second)
      discards_->observe_standby(server, sender);
  }
  // With the history, the split brain's signal measures the loss.
  if (primaries.size() == 2 && primaries.front()->system == primaries.back()->system &&
      std::ranges::any_of(primaries, [this](const auto* primary) { return hides_history(*primary); })) {
    discards_->observe_primary(*primaries.front(), primaries.back()->member);
    discards_->observe_primary(*primaries.back(), primaries.front()->member);
  }
  if (!outcomes.empty()) discards_->add_facts(outcomes.front().asked.received, into);
}

void PostgresCluster::learn(const std::vector<PostgresOutcome>& outcomes) {
  const bool has_new_primary = std::ranges::any_of(outcomes, [this](const auto& one) {
    const auto& before = kept_for(one.member).leading;
    return one.said && !one.said->in_recovery && (!before || (!before->is_writable && !one.said->read_only));
  });
  for (const auto& outcome : outcomes) {
    streams_.learn_address(outcome.member, outcome.peer);
    Kept& kept = *kept_.at(outcome.member);
    if (!outcome.said) {
      streams_.miss(outcome.member);
      if (kept.standby) kept.standby->link = Link::unknown;
      continue;
    }
    const PostgresSaid& said = *outcome.said;
    same_.observe(said.member, identity_of(said));
    kept.read_only.observe(said);
    if (said.told_all && !said.hides("slots")) kept.slots = said.slots;
    if (said.in_recovery) {
      // If its timeline was abandoned, the next promotion uses the same number for another history.
      if (kept.leading) histories_->by_timeline.erase(kept.leading->timeline);
      kept.leading.reset();
      if (!kept.standby) kept.standby = Standby();
    } else {
      kept.leading =
          Leading{{said.system, said.timeline.value_or(0)}, said.written.value_or(0), !said.read_only};
      kept.standby.reset();
    }
    streams_.learn(said);
    links_.learn(said);
  }
  if (has_new_primary) {
    for (auto& [member, kept] : kept_) kept->read_only.forget_commits();
  }
  receivers_.clear();
  if (named_leaders_.size() > kMostHistories) named_leaders_.clear();
  for (const auto& outcome : outcomes) {
    if (!outcome.said || !outcome.said->told_all || outcome.said->hides("senders")) continue;
    const auto& receivers = receivers_[outcome.member] = streams_.match(*outcome.said, same_);
    links_.learn(*outcome.said, receivers);
  }
  for (const auto& outcome : outcomes) {
    if (!outcome.said || !outcome.said->in_recovery) continue;
    const PostgresSaid& said = *outcome.said;
    auto& standby = *kept_.at(said.member)->standby;
    if (standby.started != said.started) standby.timeline = 0;
    standby.started = said.started;
    standby.replayed = said.replayed.value_or(0);
    standby.sender = said.receiver ? streams_.sender_of(said) : "";
    standby.link = links_.link_of(said, standby.sender);
    if (said.receiver && said.receiver->timeline) standby.timeline = *said.receiver->timeline;
  }
}

/// Who is at the top of the cascade that the standby is in. A copy of the log comes from whoever writes in
/// its timeline, through whatever hosts and names.
std::optional<PostgresCluster::Leader> PostgresCluster::find_leader(const PostgresSaid& standby) {
  const auto& receiver = standby.receiver;
  if (!receiver || receiver->sender_host.empty()) return std::nullopt;
  const auto& below = kept_for(standby.member).standby;
  Leader leader{.name = below->sender, .heard = below->link == Link::up};
  for (std::size_t climbed = 0; !kept_for(leader.name).leading; ++climbed) {
    const auto& next = kept_for(same_.representative(leader.name)).standby;
    if (!next || next->sender.empty()) break;
    // They follow each other in a circle.
    if (climbed == members_.size()) return Leader{.name = below->sender};
    leader = {.name = next->sender, .heard = leader.heard && next->link == Link::up};
  }
  if (kept_for(leader.name).leading) return leader;
  const Timeline timeline{standby.system, receiver->timeline.value_or(0)};
  if (const auto* const only = only_leader_of(timeline)) {
    leader.name = *only;
  } else if (timeline.second > 0 && !kept_for(leader.name).standby) {
    // It is no member, or does not answer, and each standby may know it by another name.
    leader.name = named_leaders_.emplace(timeline, leader.name).first->second;
  }
  return leader;
}

const std::string* PostgresCluster::only_leader_of(const Timeline& timeline) const {
  const std::string* found = nullptr;
  for (const auto& [member, kept] : kept_) {
    if (!kept->leading || kept->leading->timeline != timeline || timeline.second == 0) continue;
    if (found != nullptr && same_.representative(*found) != same_.representative(member)) return nullptr;
    found = &member;
  }
  return found;
}

// What takes no writes leads nobody, even where it has not given its office up.
void PostgresCluster::add_claim(const PostgresSaid& said, Facts& into) {
  LeadershipClaim claim;
  claim.member = said.member;
  claim.asked = said.asked;
  claim.names_leader = true;
  const bool is_closed = said.read_only && !kept_for(said.member).read_only.is_overridden();
  claim.claim = said.in_recovery || is_closed ? Claim::not_leader : Claim::leader;
  claim.votes = false;
  claim.tenure.lineage = said.system;
  if (!said.in_recovery) {
    claim.tenure.epoch = said.timeline;
    // A server that ended and came back as a primary may have had another one in between.
    claim.tenure.token = std::to_string(said.started);
    const auto receivers = receivers_.find(said.member);
    claim.lists_replicas =
        said.timeline && receivers != receivers_.end() &&
        std::cmp_equal(receivers->second.size(), std::ranges::count_if(said.senders, is_replica));
  } else if (said.receiver) {
    claim.tenure.epoch = said.receiver->timeline;
    if (auto leader = find_leader(said)) {
      claim.follows = std::move(leader->name);
      claim.hears_leader = leader->heard;
    }
  } else {
    // Nobody can tell whose log an archive holds.
    claim.names_leader = !said.hides("receiver") && !said.fed_by_archive.value_or(true);
  }
  into.claims.push_back(std::move(claim));
}

void PostgresCluster::add_position(const PostgresSaid& said, Facts& into) const {
  ReplicaPosition position;
  position.member = position.reported_by = said.member;
  position.asked = said.asked;
  position.role = said.in_recovery ? Role::replica : Role::leader;
  auto timeline = said.timeline;
  if (said.in_recovery) {
    const auto& known = *kept_for(said.member).standby;
    timeline = known.timeline > 0 ? std::optional(known.timeline) : said.known_timeline;
    position.link = known.link;
    if (said.receiver && !said.receiver->sender_host.empty()) {
      position.source = same_.representative(known.sender);
      position.source_position = said.receiver->sender_end;
    }
    // Without a stream, the standby may have WAL from an archive or from before its restart.
    if (said.receiver && said.receiver->status == "streaming") position.received = said.activity.received;
    position.is_paused = said.replay_paused == true && position.link == Link::up;
  } else {
    position.link = kept_for(said.member).consumers.link();
    position.forked_from = fork_of(said);
    position.writes = said.writes;
  }
  const auto reached = said.in_recovery ? said.replayed : said.written;
  if (!reached || !timeline) return;
  position.position = *reached;
  position.lineage = lineage(said.system, *timeline);
  if (said.in_recovery) position.delay = wanted_delay(said, {said.system, *timeline});
  into.positions.push_back(std::move(position));
}

/// An archive gets the log a segment at a time, so that a standby which it feeds is behind by the one that is
/// not full yet, for as long as that takes.
std::optional<Nanoseconds> PostgresCluster::wanted_delay(const PostgresSaid& standby,
                                                         const Timeline& timeline) const {
  const auto segment = standby.segment_size;
  const auto end =
      !standby.receiver && standby.fed_by_archive.value_or(false) ? end_of(timeline) : std::nullopt;
  if (end && segment > 0) {
    const auto archived = *end / segment * segment;
    // The last record of a segment mostly ends in the next one.
    const auto record = segment / 16;
    if (*standby.replayed + record >= archived) return Nanoseconds::max();
  }
  return standby.apply_delay > Nanoseconds{} ? std::optional(standby.apply_delay) : std::nullopt;
}

/// Without a primary, the furthest standby that streams stands in for it.
std::optional<std::uint64_t> PostgresCluster::end_of(const Timeline& timeline) const {
  if (const auto* const leader = only_leader_of(timeline)) return kept_for(*leader).leading->written;
  std::optional<std::uint64_t> end;
  for (const auto& [member, kept] : kept_) {
    if (kept->standby && kept->standby->timeline == timeline.second)
      end = std::max(end.value_or(0), kept->standby->replayed);
  }
  return end;
}

/// What a server says of its replicas. One that is not a member has the name that it gave itself.
void PostgresCluster::add_senders(const PostgresSaid& said, Facts& into) const {
  const auto receivers = receivers_.find(said.member);
  const auto timeline =
      said.in_recovery ? kept_for(said.member).standby->timeline : said.timeline.value_or(0);
  if (timeline == 0 || receivers == receivers_.end()) return;
  std::set<std::string> named;
  for (const auto& [sender, member] : receivers->second) {
    if (said.in_recovery && member) continue;
    std::string name = member.value_or(sender.application);
    if (!member && (said.in_recovery || named.contains(name))) name += "@" + sender.address;
    const std::string first = name;
    for (int i = 2; named.contains(name); ++i) name = fmt::format("{}#{}", first, i);
    if (name.empty()) continue;
    named.insert(name);
    const bool flows = sender.state == "streaming" || sender.state == "catchup";
    ReplicaPosition position;
    position.member = std::move(name);
    if (!member) position.address = sender.address;
    position.reported_by = said.member;
    position.asked = said.asked;
    position.role = Role::replica;
    position.lineage = lineage(said.system, timeline);
    position.position = *sender.replayed;
    position.link = member ? links_.seen_by(said.member, *member) : (flows ? Link::up : Link::down);
    into.positions.push_back(std::move(position));
  }
}

/// Empty unless the server is a standby. Its copies remain copies while the primary is unreachable.
std::span<const PostgresSlot> PostgresCluster::primary_slots_for(const PostgresSaid& said) const {
  if (!said.in_recovery) return {};
  const Kept* newest = nullptr;
  for (const auto& [member, kept] : kept_) {
    if (!kept->leading || kept->leading->timeline.first != said.system) continue;
    if (newest == nullptr || kept->leading->timeline > newest->leading->timeline) newest = &*kept;
  }
  return newest != nullptr ? newest->slots : std::span<const PostgresSlot>();
}

bool PostgresCluster::hides_history(const PostgresSaid& said) const {
  if (said.in_recovery || said.timeline.value_or(0) < 2) return false;
  const auto history = histories_->by_timeline.find({said.system, *said.timeline});
  return history == histories_->by_timeline.end() || history->second.switches.empty();
}

/// Where its history left that of another primary; where there is no other, where it left its parent's.
std::optional<Fork> PostgresCluster::fork_of(const PostgresSaid& leader) const {
  const auto history = histories_->by_timeline.find({leader.system, leader.timeline.value_or(0)});
  if (history == histories_->by_timeline.end() || history->second.switches.empty()) return std::nullopt;
  const auto& switches = history->second.switches;
  const auto* chosen = &switches.back();
  for (const auto& one : switches) {
    const Timeline left{leader.system, one.timeline};
    const bool leads = std::ranges::any_of(kept_, [&](const auto& other) {
      return other.second->leading && other.second->leading->timeline == left;
    });
    if (leads) chosen = &one;
  }
  return Fork{.lineage = lineage(leader.system, chosen->timeline), .position = chosen->position};
}

}  // namespace qw::probes
