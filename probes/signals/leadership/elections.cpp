#include "probes/signals/leadership/elections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ranges>

#include "daemon/core/base/duration.hpp"

namespace qw::signals {
namespace {

// Lineages are bounded, whatever the network says.
constexpr std::size_t kMostLines = 8;
constexpr Nanoseconds kReasonKept = std::chrono::minutes(15);
// A sync that costs a leader its role may finish after the election.
constexpr Nanoseconds kSyncNearElection = std::chrono::seconds(30);
// Servers truncate their uptime to seconds, and some cache it.
constexpr Nanoseconds kUptimeError = std::chrono::seconds(2);

// A member that leads or has a leader.
bool is_well(const Member& member) {
  return member.claims() || (member.denies() && (member.said.follows || member.said.hears_leader));
}

// Remembers when the leader was asked and said so. An answer that took long may come from a process that was
// stopped until just then, and so does not say that it was well.
void note_claim(std::optional<SteadyTime>& claimed, const Member* leader, const Traits& traits) {
  if (!leader || !leader->claims()) return;
  const auto& asked = leader->said.asked;
  const bool at_once = asked.received - asked.sent <= traits.failure_detection / 10;
  claimed = at_once ? std::optional(asked.sent) : std::nullopt;
}

// The leader that `holder` follows after its promotion to `epoch` was undone; null if it was not.
const Member* find_reinstated(const Member* holder, std::uint64_t epoch, const Roster& roster) {
  if (!holder || !holder->denies() || holder->votes() || !holder->said.follows) return nullptr;
  const auto& followed = holder->said.tenure.epoch;
  const auto* leader = roster.find(*holder->said.follows);
  const bool is_undone =
      followed && *followed < epoch && leader && leader->claims() && leader->said.tenure.epoch == followed;
  return is_undone ? leader : nullptr;
}

}  // namespace

void Elections::begin() {
  found_.clear();
  for (auto& line : lines_) {
    line.heard = 0;
    line.fresh = false;
  }
}

void Elections::hear(Member& member) {
  note_evidence(member);
  if (member.incarnation != member.said.incarnation) {
    member.incarnation = member.said.incarnation;
    member.joining = true;
    // The replaced member may have campaigned on its own after it left, in epochs that the cluster never had.
    member.epoch = member.led_epoch;
  }
  if (const auto epoch = member.said.tenure.epoch) {
    watch_regression(member, *epoch);
    watch_line(member, *epoch);
  }
}

void Elections::miss(const Member& member) {
  if (is_holder(member.name)) {
    seen_.lost_leader = true;
  } else if (member.well && member.may_lead()) {
    seen_.lost_member = true;
  }
}

// An address that leads to another server after a failover shows an older process.
void Elections::observe(const MemberProcess& process) {
  if (sole_ && sole_->holder == process.member && process.uptime)
    sole_->has_restarted = *process.uptime <= process.asked.received - sole_->last_seen + kUptimeError;
}

void Elections::count(Roster& roster, const Traits& traits, SteadyTime now) {
  unsigned elected = 0;
  for (auto& line : lines_) elected += count_epochs(line, roster, traits, now);
  if (lines_.empty()) elected = count_tenures(roster, traits, now);
  update_reason(traits, now);
  seen_.left_alone = seen_.left_alone || (elected == 0 && seen_.lost_leader);

  if (elected > 0 || is_quiet(roster)) {
    before_ = elected > 0 ? Evidence{} : seen_;
    seen_ = {};
    for (auto& member : roster.members()) member.well = is_well(member);
  }
}

std::optional<std::uint64_t> Elections::newest_epoch() const {
  const auto spoken = std::ranges::max_element(lines_, {}, &Line::heard);
  if (spoken == lines_.end() || spoken->heard == 0) return std::nullopt;
  return spoken->epoch;
}

void Elections::watch_regression(Member& member, std::uint64_t epoch) {
  const auto& lineage = member.said.tenure.lineage;
  // A replacement starts at epoch 0. Once it has a leader, its epoch is the cluster's and is compared again.
  if (member.joining && !member.names()) return;
  member.joining = false;
  if (member.names()) member.led_epoch = epoch;
  if (member.epoch && member.lineage == lineage && epoch < *member.epoch) {
    ++regressions_;
    ++member.regressions;
  }
  member.epoch = epoch;
  if (member.lineage != lineage) member.lineage = lineage;
}

void Elections::watch_line(const Member& member, std::uint64_t epoch) {
  const auto& lineage = member.said.tenure.lineage;
  const auto* leader = member.names();
  auto line = std::ranges::find(lines_, lineage, &Line::lineage);
  if (line == lines_.end()) {
    if (!leader) return;  // a candidate's epoch is no base
    if (lines_.size() == kMostLines) lines_.erase(std::ranges::min_element(lines_, {}, &Line::heard));
    line = lines_.insert(lines_.end(), {.lineage = lineage, .holder = {}, .claimed = {}});
  }
  ++line->heard;
  if (!leader || epoch < line->epoch) return;
  if (line->fresh) {
    line->epoch = epoch;
    line->holder = *leader;
  } else if (epoch > line->epoch || (line->unexplained && *leader != line->holder)) {
    const auto same = [&](const Found& found) { return found.epoch == epoch && found.lineage == lineage; };
    if (std::ranges::none_of(found_, same)) found_.push_back({lineage, epoch, *leader});
  }
}

void Elections::note_evidence(const Member& member) {
  const auto& said = member.said;
  seen_.handing_over |= said.handing_over;
  seen_.handing_over |= !said.departed.empty() && is_holder(said.departed);
  if (said.votes && said.slow_sync && (!slow_sync_ || *said.slow_sync >= slow_sync_->duration))
    slow_sync_ = SlowSync{member.name, *said.slow_sync, said.asked.received};
  if (!member.well || !(said.votes || said.may_lead)) return;
  const bool follows = said.follows || said.hears_leader;
  seen_.without_leader |= said.campaigning || (said.claim == Claim::not_leader && !follows);
}

bool Elections::is_holder(const std::string& member) const {
  if (sole_ && lines_.empty()) return sole_->holder == member;
  return std::ranges::find(lines_, member, &Line::holder) != lines_.end();
}

unsigned Elections::count_epochs(Line& line, const Roster& roster, const Traits& traits, SteadyTime now) {
  const Found* newest = nullptr;
  unsigned elected = 0;
  for (const auto& found : found_) {
    if (found.lineage != line.lineage) continue;
    // The winner replied just before it won. Its next reply has the cause.
    const auto* winner = roster.find(found.holder);
    if (traits.leader_reports_cause && winner && winner->denies() && winner->said.tenure.epoch < found.epoch)
      continue;
    ++elected;
    if (!newest || found.epoch > newest->epoch) newest = &found;
  }
  if (newest) {
    // A leader may draw a new epoch for other reasons: a shard does for the slots that it takes over.
    // But a Sentinel tells the new epoch before it names the successor, who is counted then.
    line.unexplained = traits.shared_epochs && elected == 1 && newest->holder == line.holder;
    if (line.unexplained) elected = 0;
    const Change change{
        .from = line.holder,
        .to = newest->holder,
        .epoch = newest->epoch,
        .claimed = line.claimed,
        .rise = traits.shared_epochs || traits.skips_epochs ? elected : newest->epoch - line.epoch};
    record(change, explain(change, roster, traits), elected, now);
    tally_.add(ElectionCause::failed, change.rise - elected, now);
    line.epoch = newest->epoch;
    line.holder = newest->holder;
    line.claimed.reset();
  } else if (const auto* leader = find_reinstated(roster.find(line.holder), line.epoch, roster);
             leader && !traits.shared_epochs) {
    // The next promotion uses the abandoned epoch again.
    line.epoch = *leader->said.tenure.epoch;
    line.holder = leader->name;
  }
  note_claim(line.claimed, roster.find(line.holder), traits);
  return elected;
}

unsigned Elections::count_tenures(const Roster& roster, const Traits& traits, SteadyTime now) {
  const auto& members = roster.members();
  if (std::ranges::count_if(members, &Member::claims) != 1) return 0;
  const auto& leader = *std::ranges::find_if(members, &Member::claims);
  unsigned elected = 0;
  if (!sole_ || sole_->holder != leader.name || contradict(sole_->tenure, leader.said.tenure)) {
    // A voter must win an election after a restart. A managed service may restart the server that it
    // promotes, and keep the address.
    const bool is_restart = sole_ && sole_->holder == leader.name && sole_->has_restarted &&
                            !leader.votes() && !traits.managed_service;
    if (sole_ && !is_restart) {
      const Change change{
          .from = sole_->holder, .to = leader.name, .epoch = std::nullopt, .claimed = sole_->claimed};
      record(change, explain(change, roster, traits), 1, now);
      elected = 1;
    }
    sole_ = Sole{leader.name, leader.said.tenure, std::nullopt};
  }
  sole_->last_seen = leader.said.asked.sent;
  note_claim(sole_->claimed, &leader, traits);
  return elected;
}

void Elections::record(const Change& change, ElectionCause cause, unsigned elected, SteadyTime now) {
  if (elected == 0) return;
  tally_.add(cause, elected, now);
  elected_at_ = now;
  awaits_disk_ = cause != ElectionCause::planned;
  reason_.clear();
  if (change.from == change.to) return;
  if (cause == ElectionCause::planned) {
    reason_ =
        fmt::format("The latest election was an orderly handover from {} to {}.", change.from, change.to);
  } else if (cause == ElectionCause::unplanned && seen_.lost_leader) {
    reason_ = fmt::format("The leader {} stopped responding before the latest election.", change.from);
  }
}

void Elections::update_reason(const Traits& traits, SteadyTime now) {
  if (now - elected_at_ >= kReasonKept) reason_.clear();
  if (now - elected_at_ > kSyncNearElection) awaits_disk_ = false;
  if (slow_sync_ && now - slow_sync_->at > kSyncNearElection) slow_sync_.reset();
  // The duration is a lower bound, and the true one may be twice as long.
  if (!awaits_disk_ || !slow_sync_ || 2 * slow_sync_->duration < traits.failure_detection) return;
  awaits_disk_ = false;
  reason_ = fmt::format("A slow disk probably caused the latest election: an fsync on {} took more than {}.",
                        slow_sync_->member, spoken_duration(seconds(slow_sync_->duration)));
}

// The old leader was well when we last asked it and follows its successor now, all in less time than the
// system takes to notice a failure: nobody failed, it was told to hand over. (Short of this, a partition that
// began before and healed at once could look the same if no look met a member without a leader.)
//
// An old leader that is gone when its successor is first seen may have died, or have been stopped in order
// and have resigned: nobody can tell, unless a look met the members while it was gone and nobody had replaced
// it.
ElectionCause Elections::explain(const Change& change, const Roster& roster, const Traits& traits) const {
  using enum ElectionCause;
  if (const auto* winner = roster.find(change.to);
      winner && winner->said.elected != ReportedCause::unknown && winner->said.tenure.epoch == change.epoch)
    return winner->said.elected == ReportedCause::planned ? planned : unplanned;
  const auto evidence = seen_ | before_;
  if (evidence.handing_over) return planned;
  if (!traits.shows_causes) return unknown;

  const auto* old = roster.find(change.from);
  const bool follows =
      old && old->denies() && old->said.follows &&
      (old->said.tenure.epoch ? old->said.tenure.epoch == change.epoch : *old->said.follows == change.to);
  // During a transfer, the old leader joins the new epoch a moment before it knows its successor.
  const bool halfway = old && old->denies() && change.epoch && old->said.tenure.epoch == change.epoch &&
                       !before_.without_leader;
  const bool quick = (follows || halfway) && change.claimed &&
                     old->said.asked.received - *change.claimed <= traits.failure_detection;
  const bool failing = evidence.left_alone || evidence.without_leader || change.rise > 1;
  if (quick && change.rise == 1) {
    return failing || evidence.lost_leader || evidence.lost_member ? unknown : planned;
  }
  return failing ? unplanned : unknown;
}

// Somebody leads in the newest epoch that we know.
bool Elections::is_quiet(const Roster& roster) const {
  return std::ranges::any_of(roster.members(), [this](const Member& member) {
    if (!member.claims()) return false;
    const auto& epoch = member.said.tenure.epoch;
    return !epoch || std::ranges::find(lines_, *epoch, &Line::epoch) != lines_.end();
  });
}

Elections::Evidence Elections::Evidence::operator|(const Evidence& other) const {
  return {.handing_over = handing_over || other.handing_over,
          .lost_leader = lost_leader || other.lost_leader,
          .left_alone = left_alone || other.left_alone,
          .lost_member = lost_member || other.lost_member,
          .without_leader = without_leader || other.without_leader};
}

}  // namespace qw::signals
