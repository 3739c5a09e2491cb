#include "daemon/alerting/causes/target_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <string_view>
#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/alerting/causes/member_links.hpp"
#include "daemon/core/model/clock_profiles.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/packet_paths.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::causes {
namespace {

/// Less than this harms no protocol that is monitored, and so explains nothing.
constexpr double kHarmfulLoss = 0.05;
constexpr double kHarmfulRttSeconds = 0.1;
/// A peer whose median reply takes this long may overflow its socket's buffer. A merely busy one does not.
constexpr double kStarvedSeconds = 0.1;
/// The loss ratio covers a minute, so it outlasts a repair. Loss counts only while packets are still lost.
constexpr Nanoseconds kLossIsCurrent = std::chrono::seconds(15);
/// A lossy path often delivers the only echo of several probe rounds in a row.
constexpr Nanoseconds kEchoLossIsCurrent = std::chrono::seconds(60);
/// How much of a rise the usual round-trip time follows in a round, until the signal calls the path slow.
constexpr double kUsualRttFollows = 1.0 / 256;
/// A check that is not made in every round keeps its result for this long.
constexpr Nanoseconds kReportKept = std::chrono::seconds(20);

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

bool any_sample(const Round& round, std::string_view family, bool (*holds)(double)) {
  bool found = false;
  for_each_sample(round, family, [&](const PackedLabels&, double value) { found = found || holds(value); });
  return found;
}

bool is_above_zero(double value) {
  return value > 0;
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
    member.failure = found == round.facts->unanswered.end() ? Error(ErrorKind::internal, "") : found->error;
  });
}

void read_clocks(TargetState& target, const Round& round) {
  for (const auto& reading : round.facts->clocks) {
    if (reading.asked.sent >= round.started) continue;
    if (auto* member = target.find(reading.member)) member->probed = reading.asked.sent;
  }
  for_each_member(target, round, metric::kClockState, [&](MemberState& member, const auto& labels, double) {
    if (labels.has("state", "proved_skewed")) member.clock.skewed = true;
  });
  for_each_member(target, round, metric::kClockOutlier,
                  [](MemberState& member, const auto&, double) { member.clock.outlier = true; });
  for_each_member(target, round, metric::kCertificateRefusedSeconds,
                  [](MemberState& member, const auto&, double) { member.clock.rejects_certificate = true; });
  // A small offset is evidence too: of a repair, and that the daemon's own clock is right.
  for_each_sample(round, metric::kClockOffsetSeconds, [&target](const PackedLabels& labels, double value) {
    if (!labels.has("source", "all")) return;
    if (auto* member = target.find(labels.get("member"))) member->clock.offset_seconds = value;
  });
  const auto& profile = clock_profile(round.facts->traits.clock_profile);
  bool pages = false;
  for (auto& member : target.members) {
    auto& clock = member.clock;
    // Without a critical threshold, a clock counts as skewed long before it pages.
    clock.pages = clock.skewed && (profile.critical ||
                                   std::abs(clock.offset_seconds.value_or(0)) > seconds(profile.paging()));
    pages = pages || clock.pages;
  }
  target.own_clock_wrong.note(pages && any_sample(round, metric::kClockOwnOutlier, is_above_zero), round);
}

bool is_losing_packets(const MemberState& member, const Round& round) {
  return member.last_loss && round.finished - *member.last_loss <
                                 (member.path.has_single_echoes ? kEchoLossIsCurrent : kLossIsCurrent);
}

void read_zones(TargetState& target, const Round& round) {
  target.zones.clear();
  for_each_sample(round, metric::kMeshZoneInfo, [&](const PackedLabels& labels, double) {
    target.zones.emplace(machine_of(round.tuning.get(), labels.get("peer")), labels.get("zone"));
  });
}

void note_usual_rtt(MemberState& member) {
  const double rtt = member.path.rtt_seconds;
  auto& usual = member.usual_rtt_seconds;
  if (rtt == 0 || member.path.slow) return;
  usual = usual == 0 ? rtt : std::min(rtt, usual + ((rtt - usual) * kUsualRttFollows));
}

void read_paths(TargetState& target, const Round& round) {
  target.without_most_peers.note(has_lost_most_peers(round), round);
  if (round.facts->trains.empty()) return;
  for_each_sample(round, metric::kMeshPeers, [&target](const PackedLabels&, double peers) {
    target.mesh_peers = static_cast<std::size_t>(peers);
  });
  read_zones(target, round);
  for (const auto& train : round.facts->trains) {
    auto* member = target.find(train.member);
    if (member == nullptr || is_new_flow(train)) continue;
    member->pinged = true;
    if (member->failure) {
      member->path.one_way = member->path.one_way || train.lost_forward == train.sent;
      continue;
    }
    member->path.has_single_echoes =
        (member->path.sent == 0 || member->path.has_single_echoes) && is_single_echo(train);
    member->path.sent += train.sent;
    member->path.received += train.received;
    if (train.received < train.sent) member->last_loss = round.finished;
  }

  for_each_member(target, round, metric::kRttLossRatio, [](MemberState& member, const auto&, double value) {
    member.path.loss_ratio = std::max(member.path.loss_ratio, value);
  });
  for_each_member(target, round, metric::kRttSeconds, [](MemberState& member, const auto&, double value) {
    member.path.rtt_seconds = std::max(member.path.rtt_seconds, value);
  });
  for_each_member(target, round, metric::kRttLossConfirmed, [&](MemberState& member, const auto&, double) {
    member.path.lossy = member.path.loss_ratio >= kHarmfulLoss && is_losing_packets(member, round);
  });
  for_each_member(target, round, metric::kRttSlow, [](MemberState& member, const auto& labels, double) {
    if (labels.has("part", "wire")) member.path.slow = member.path.rtt_seconds >= kHarmfulRttSeconds;
  });
  for_each_member(target, round, metric::kRttPeerHeldSeconds,
                  [](MemberState& member, const auto&, double value) {
                    member.path.starved = member.path.starved || value >= kStarvedSeconds;
                  });
  for (auto& member : target.members) note_usual_rtt(member);
}

void read_backends(TargetState& target, const Round& round) {
  for (auto& member : target.members) member.down_hosts.clear();
  for (const auto& backend : round.facts->backends) {
    auto* const member = target.find(backend.member);
    const bool may_be_down =
        backend.expect == BackendExpectation::one_up || backend.expect == BackendExpectation::ignore;
    if (member == nullptr || may_be_down) continue;
    for (const auto& server : backend.servers) {
      if (server.health == ServerHealth::down)
        member->down_hosts.emplace(machine_of(round.tuning.get(), server.address));
    }
  }
}

Outcome disk_outcome(std::string_view kind) {
  if (kind == "full") return Outcome::disk_full;
  return kind == "stalled" ? Outcome::disk_stalled : Outcome::disk_failed;
}

std::string_view label_of(const Reading& reading, std::string_view name) {
  const auto found = std::ranges::find(reading.labels, name, &Labels::Pair::first);
  return found == reading.labels.end() ? std::string_view() : std::string_view(found->second);
}

/// The signals' results are readings, which have the server's reason.
void read_disks(TargetState& target, const Round& round) {
  for (const auto& reading : round.facts->readings) {
    if (reading.family->name != metric::kMemberDiskFault) continue;
    auto* const member = target.find(label_of(reading, "member"));
    if (member == nullptr) continue;
    member->disk.note(disk_outcome(label_of(reading, "kind")), round);
    member->disk.detail = reading.detail;
  }
}

void read_file_systems(TargetState& target, const Round& round) {
  std::map<std::string_view, Outcome> outcomes;
  for (const auto& reading : round.facts->readings) {
    const auto family = reading.family->name;
    if (!family.starts_with("quorumwatch_host_filesystem_")) continue;
    const auto mount = label_of(reading, "name");
    const bool is_space =
        family == metric::kHostFilesystemAvailableBytes || family == metric::kHostFilesystemAvailableInodes;
    // A mount that has just begun to hang has no reading of its space.
    if (is_space || target.file_systems.contains(mount)) outcomes.try_emplace(mount, Outcome::succeeded);
    if (is_space && reading.value == 0) outcomes[mount] = Outcome::disk_full;
    if (family == metric::kHostFilesystemStalled && reading.value == 1)
      outcomes[mount] = Outcome::disk_stalled;
  }
  std::erase_if(target.file_systems, [&](const auto& entry) { return !outcomes.contains(entry.first); });

  target.file_system = {};
  for (const auto& [mount, outcome] : outcomes) {
    const bool is_faulty = outcome != Outcome::succeeded;
    if (is_faulty && !target.file_systems.contains(mount)) continue;
    auto& report = target.file_systems[std::string(mount)];
    report.note(outcome, round);
    report.detail = mount;
    if (is_faulty && report.streak.since >= target.file_system.streak.since) target.file_system = report;
  }
}

/// Each streak is extended below, once for each member.
struct RoundFlags {
  std::vector<std::string_view> unresolved, failing_writes;
};

RoundFlags read_reports(TargetState& target, const Round& round) {
  RoundFlags flags;
  for (const auto& observation : round.facts->observations) {
    auto* const member = observation.origin.empty() ? target.find(observation.member) : nullptr;
    if (member == nullptr) continue;
    if (observation.step == Step::resolve) flags.unresolved.push_back(member->name);
    // On a lossy path, all large packets may be lost by chance.
    const bool is_chance = observation.failed() && member->path.received < member->path.sent;
    if (observation.step != Step::large_echo || is_chance) continue;
    member->large_packets.note(observation.outcome, round);
    member->large_packets.value = observation.value;
  }
  for_each_sample(round, metric::kServiceUp, [&](const PackedLabels& labels, double up) {
    if (up == 0 && labels.has("operation", "write")) flags.failing_writes.push_back(labels.get("member"));
  });
  std::ranges::sort(flags.unresolved);
  std::ranges::sort(flags.failing_writes);
  return flags;
}

void extend_probe_streaks(MemberState& member, bool is_server, const Round& round) {
  const auto kind = member.failure ? std::optional(member.failure->kind()) : std::nullopt;
  const auto step = member.failure ? member.failure->step() : ErrorStep::unknown;
  const bool unreachable = member.failure && is_lost(*member.failure);
  const bool refused = kind == ErrorKind::refused;
  // The mesh reports a socket that it may not open as a rejection.
  const bool rejected = kind == ErrorKind::rejected && !member.pinged;
  member.up.note(!kind, round);
  member.replies.note(!kind || (refused && step != ErrorStep::resolve) || rejected ||
                          kind == ErrorKind::protocol || kind == ErrorKind::too_large ||
                          (kind == ErrorKind::timeout && !unreachable),
                      round);
  member.unreachable.note(unreachable, round);
  member.down.note(unreachable || refused, round);
  member.accepted.note(is_server && unreachable && kind == ErrorKind::timeout && step > ErrorStep::connect,
                       round);
  member.has_accepted = unreachable && (member.has_accepted || member.accepted.rounds > 1);
  member.rejecting.note(rejected, round);
  if (refused || member.down.rounds > 1) member.last_down = round.finished;
}

void extend_other_streaks(MemberState& member, const RoundFlags& flags, bool own_clock_wrong,
                          const Round& round) {
  const bool times_out = member.unreachable && member.failure &&
                         member.failure->step() == ErrorStep::resolve &&
                         member.failure->kind() == ErrorKind::timeout;
  member.unresolved.note(times_out || std::ranges::binary_search(flags.unresolved, member.name), round);
  member.failing_writes.note(std::ranges::binary_search(flags.failing_writes, member.name), round);
  member.joining = member.joining && member.has_problem();
  member.wrong_clock.note(member.clock.pages && member.clock.outlier && !own_clock_wrong, round);
  // A starved peer drops packets itself. It does not make the wire slow: its delay is measured separately.
  const auto& path = member.path;
  member.bad_path.note(path.sent > 0 && (path.slow || (path.lossy && !path.starved)), round);
  const bool loses_few = path.has_single_echoes ? !is_losing_packets(member, round)
                                                : static_cast<double>(path.received) >=
                                                      static_cast<double>(path.sent) * (1 - kHarmfulLoss / 2);
  member.clean_path.note(path.sent > 0 && loses_few && !path.slow && !path.lossy, round);
  // A server that has exited, or a replica that receives nothing, has no writes that could fail.
  const bool has_no_writes =
      member.failure ? member.down && !member.unreachable : member.standing.link_up == false;
  if (has_no_writes && member.disk.outcome == Outcome::disk_full) member.disk.at = round.started;
  for (auto* const report : {&member.large_packets, &member.disk}) {
    if (report->streak && round.started - report->at > kReportKept) *report = {};
  }
  if (member.disk.streak && member.disk.at != round.started && !member.failure) member.disk = {};
  if (member.failure && member.large_packets.streak) member.large_packets = {};
}

std::size_t count_fatal_losses(const Round& round) {
  const auto rows = leaderships_of(round.samples);
  if (rows.empty() || !rows.front().scope.empty() || rows.front().failures_tolerated.value_or(0) >= 0)
    return 0;
  const auto voters = static_cast<std::size_t>(rows.front().voters.value_or(0));
  const auto needed = static_cast<std::size_t>(rows.front().needed.value_or(0));
  return voters + 1 - std::min(voters + 1, std::max(needed, (voters / 2) + 1));
}

void read_damage(TargetState& target, const Round& round) {
  if (!target.is_split) target.split_since = round.started;
  target.is_split = any_sample(round, metric::kSplitBrain, is_above_zero) ||
                    any_sample(round, metric::kSplitBrainDivergedBytes, is_above_zero);
  target.lacks_leader = target.is_split && any_sample(round, metric::kLeaderAbsentSeconds, is_above_zero);
  target.lacks_members = false;
  target.fatal_losses = 0;
  if (std::ranges::none_of(target.members, &MemberState::has_problem)) return;
  target.lacks_members =
      any_sample(round, metric::kQuorumFailuresTolerated, [](double value) { return value < 0; });
  if (target.lacks_members) target.fatal_losses = count_fatal_losses(round);
  target.lacks_members |= any_sample(round, metric::kCommitsHanging, is_above_zero);
  using enum ProblemCode;
  const auto& profile = system_profile(round.target.system);
  for (const auto code :
       {commits_hang, under_min_isr, partitions_leaderless, shards_leaderless, slots_unserved})
    target.lacks_members |= any_sample(round, profile.problem(code).metric, is_above_zero);
}

void read_reigns(TargetState& target, const Round& round) {
  auto before = std::exchange(target.reigns, {});
  const auto& facts = *round.facts;
  if (facts.traits.fencing == Fencing::fenced || (facts.unanswered.empty() && !target.is_split)) return;
  if (!target.is_split && !any_sample(round, metric::kLeaderUnfenced, is_above_zero)) return;
  for (const auto& claim : facts.claims) {
    const std::pair key(claim.member, claim.scope);
    if (claim.claim != Claim::leader || claim.fences_itself || target.reigns.contains(key)) continue;
    const auto tenure = fmt::format("{}/{}", claim.tenure.epoch.value_or(0), claim.tenure.token);
    auto& reign = target.reigns[key];
    if (const auto known = before.find(key); known != before.end() && known->second.tenure == tenure)
      reign = known->second;
    reign.tenure = tenure;
    reign.has_token = !claim.tenure.token.empty();
    reign.streak.note(true, round);
  }
}

bool is_forwarded(const TargetState& target) {
  const auto& members = target.members;
  return std::ranges::count_if(members, &MemberState::may_lead) > 1 &&
         std::ranges::all_of(members,
                             [&](const MemberState& member) { return member.host == members[0].host; });
}

/// The streaks of a member that are failures.
auto failure_streaks(const MemberState& member) {
  static constexpr Streak kNone;
  return std::array{
      &member.down,
      &member.unreachable,
      &member.rejecting,
      &member.unresolved,
      &member.wrong_clock,
      &member.bad_path,
      &member.disk.streak,
      &member.upstream.broken,
      &member.without_peers,
      &member.sees_dead,
      &member.deposed,
      &member.failing_writes,
      member.large_packets.outcome == Outcome::succeeded ? &kNone : &member.large_packets.streak};
}

/// Changes when a streak begins, reaches its second round or ends.
std::size_t fingerprint_of(const TargetState& target) {
  std::size_t hash = target.members.size() + target.reigns.size();
  const auto mix = [&hash](unsigned rounds) { hash = hash * 31 + std::min(rounds, 2U); };
  mix(target.own_clock_wrong.rounds);
  mix(target.is_split ? 1 : 0);
  for (const auto& member : target.members) {
    for (const auto* streak : failure_streaks(member)) mix(streak->rounds);
    mix(member.has_problem() ? 1 : 0);
    mix(member.clock.rejects_certificate ? 1 : 0);
  }
  return hash;
}

}  // namespace

bool TargetState::update(const Round& round) {
  const auto before = fingerprint_of(*this);
  const auto& traits = round.facts->traits;
  id = round.target;
  previous_started = members.empty() ? round.started : started;
  started = round.started;
  list_members(*this, round);
  own_host = machine_of(tuning.get(), traits.own_host);
  detection = traits.failure_detection;
  settling = traits.settling;

  for (auto& member : members) {
    member.probed = round.started;
    member.failure.reset();
    member.clock = {};
    member.path = {};
  }

  read_failures(*this, round);
  update_member_links(*this, round);
  read_clocks(*this, round);
  read_paths(*this, round);
  read_backends(*this, round);
  read_disks(*this, round);
  read_file_systems(*this, round);
  const auto flags = read_reports(*this, round);

  // Members of a cluster are probed over TCP, whereas NTP and DNS servers have no connection to accept.
  const bool has_servers = std::ranges::any_of(members, &MemberState::was_clustered);
  for (auto& member : members) {
    extend_probe_streaks(member, has_servers, round);
    extend_other_streaks(member, flags, static_cast<bool>(own_clock_wrong), round);
  }

  forwarded = is_forwarded(*this);
  read_damage(*this, round);
  read_reigns(*this, round);
  return fingerprint_of(*this) != before;
}

bool TargetState::has_problem() const {
  return own_clock_wrong || !reigns.empty() || std::ranges::any_of(members, [](const MemberState& member) {
           return std::ranges::any_of(failure_streaks(member),
                                      [](const Streak* streak) { return streak->rounds > 0; });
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

const MemberState* TargetState::leader() const {
  const auto leads = [](const MemberState& member) { return member.standing.leads; };
  return std::ranges::count_if(members, leads) == 1 ? &*std::ranges::find_if(members, leads) : nullptr;
}

}  // namespace qw::causes
