#include "probes/signals/leadership/leadership.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/signals/leadership/elections.hpp"
#include "probes/signals/leadership/isolation.hpp"
#include "probes/signals/leadership/leader_silence.hpp"
#include "probes/signals/leadership/quorum.hpp"
#include "probes/signals/leadership/roster.hpp"
#include "probes/signals/leadership/side_data.hpp"
#include "probes/signals/leadership/split_brain.hpp"
#include "probes/signals/leadership/standing.hpp"

namespace qw::signals {
namespace {

using enum MetricType;

constexpr MetricFamily kClaim{metric::kLeaderClaim, gauge,
                              "1 if the member reports that it is the leader. Absent if its role is unknown.",
                              "member scope"};
constexpr MetricFamily kStalled{
    metric::kLeaderStalledSeconds, gauge,
    "Time since the leader's progress value last changed. Absent if the leader reports no progress value.",
    "member scope"};
constexpr MetricFamily kViews{metric::kLeaderViews, gauge,
                              "Number of distinct leaders that members report for the newest epoch; 1 means "
                              "agreement, 0 means no leader.",
                              "scope"};
constexpr MetricFamily kDissent{
    metric::kLeaderDissentInfo, gauge,
    "1 while members name different leaders. reason lists their views, with the minority first.",
    "reason scope"};
constexpr MetricFamily kElectionReason{metric::kLeaderElectionInfo, gauge,
                                       "1 for 15 minutes after the latest election, if its reason is known: "
                                       "a handover, a slow disk or an unreachable leader.",
                                       "reason scope"};
constexpr MetricFamily kRegressions{metric::kLeaderEpochRegressionsTotal, counter,
                                    "Number of times a member's epoch decreased, which indicates a restored "
                                    "backup, a wiped disk or a different cluster.",
                                    "scope"};
constexpr MetricFamily kQuorumMembers{metric::kQuorumMembers, gauge,
                                      "Number of voting members, according to the leader's configuration.",
                                      "scope"};
constexpr MetricFamily kNeeded{
    metric::kQuorumNeededMembers, gauge,
    "Number of voters required for a quorum. Absent unless it is configured to be more than a majority.",
    "scope"};
constexpr MetricFamily kTolerated{metric::kQuorumFailuresTolerated, gauge,
                                  "Number of further voter failures that the quorum tolerates, based on the "
                                  "voters' view of each other; negative if quorum is lost. Absent if "
                                  "unknown, for example if voters are missing from the configuration.",
                                  "scope"};
constexpr MetricFamily kTwoMembers{
    "quorumwatch_quorum_two_members", gauge,
    "1 if the cluster has exactly two voters, so that the failure of either one loses quorum.", "scope"};
constexpr MetricFamily kSplitBrain{
    metric::kSplitBrain, gauge,
    "1 during a confirmed split brain; kind is fenced (two leaders, the older cannot commit), unfenced (both "
    "accept writes) or identity (members of different clusters are leaders or can elect one). 0 if all "
    "members that may be a leader were checked; see quorumwatch_split_brain_unchecked.",
    "kind scope"};
constexpr MetricFamily kUnchecked{
    metric::kSplitBrainUnchecked, gauge,
    "1 for each member that may be a leader and does not respond, so that a split brain cannot be ruled out. "
    "Absent otherwise, and for a member that refuses the connection.",
    "member scope"};
constexpr MetricFamily kIsolated{metric::kLeaderIsolated, gauge,
                                 "1 while an unfenced leader is cut off from the majority and this daemon "
                                 "cannot see whether it was replaced. Absent otherwise.",
                                 "member scope"};
constexpr MetricFamily kUnfenced{
    metric::kLeaderUnfenced, gauge,
    "1 for an unfenced leader while this daemon cannot probe another member that may be a leader. Absent "
    "otherwise. Prometheus compares these series across daemons.",
    "member scope"};
constexpr MetricFamily kLeftBehind{
    metric::kMembersOfAnotherCluster, gauge,
    "Number of members that belong to a different cluster than the leader and can neither become leader nor "
    "vote, such as a standby left over from before an upgrade.",
    "scope"};
constexpr MetricFamily kOverlap{metric::kSplitBrainOverlapSeconds, gauge,
                                "Lower and upper bound on the duration of the current or last overlap of two "
                                "leaders. Absent from 15 minutes after the overlap ends.",
                                "bound scope"};
constexpr MetricFamily kOverlaps{"quorumwatch_split_brain_overlaps_total", counter,
                                 "Confirmed overlaps of two leaders since the process started, by the most "
                                 "severe kind observed during each.",
                                 "kind scope"};
constexpr MetricFamily kDiverged{
    metric::kSplitBrainDivergedBytes, gauge,
    "Bytes written on the older leader that the newer leader lacks, in the current or last overlap. If the "
    "newer leader was given up instead, its own bytes; 0 if it had no client writes.",
    "scope"};
constexpr MetricFamily kLeaderOrder{
    metric::kSplitBrainLeaderOrder, gauge,
    "For the two leaders of the current or last overlap: 1 for the old leader, 2 for the new leader, or 0 "
    "for "
    "both if the order is unknown. Absent from 15 minutes after the overlap ends.",
    "member scope"};
constexpr MetricFamily kSideInfo{
    metric::kSplitBrainSideInfo, gauge,
    "1 for each of two unfenced leaders, until 15 minutes after their overlap. state is keep or stop if the "
    "kept side has all the data and no failover manager disagrees, and otherwise undecided or unreachable. "
    "It is save for a side that no longer accepts "
    "writes, and rejoined or kept after the repair. reason is the evidence. In a cluster without leaders, "
    "one member represents each side.",
    "member scope state reason"};
constexpr MetricFamily kComparison{
    metric::kSplitBrainComparisonInfo, gauge,
    "1 for each known aspect (what) of the two leaders of a split brain, while both are leaders. It has the "
    "evidence of quorumwatch_split_brain_side_info as the cells of a table. Unshared data is what the other "
    "side lacks.",
    "member scope what state"};
constexpr MetricFamily kMemberLeftBehind{
    "quorumwatch_member_of_another_cluster", gauge,
    "1 for each member that quorumwatch_members_of_another_cluster counts. Absent otherwise.",
    "member scope"};
constexpr MetricFamily kMemberRegressions{
    "quorumwatch_member_epoch_regressions_total", counter,
    "Number of times this member's epoch decreased. Absent until the first time.", "member scope"};

constexpr const MetricFamily* kFamilies[] = {
    &kLeaders,           &kClaim,      &kEpoch,      &kElections,      &kRecent,        &kAbsent,
    &kAbsentLimit,       &kStalled,    &kViews,      &kRegressions,    &kQuorumMembers, &kNeeded,
    &kTolerated,         &kTwoMembers, &kSplitBrain, &kLeftBehind,     &kOverlap,       &kOverlaps,
    &kDiverged,          &kUnchecked,  &kIsolated,   &kUnfenced,       &kLeaderOrder,   &kMemberLeftBehind,
    &kMemberRegressions, &kSideInfo,   &kDissent,    &kElectionReason, &kComparison};

// Unless the failover time is known. A failover manager also takes longer to notice silence than a crash.
constexpr Nanoseconds kFailoverAfterSilence = std::chrono::seconds(45);

// A replica that is rebuilt takes its leader's epoch, which may be lower. Only that leader can regress.
bool copies_its_epoch(const LeadershipClaim& claim, const Roster& roster, const Traits& traits) {
  if (traits.fencing == Fencing::fenced || claim.votes || claim.claim != Claim::not_leader || !claim.follows)
    return false;
  const auto* leader = roster.find(*claim.follows);
  return leader != nullptr && leader->reign.has_value();
}

}  // namespace

struct Leadership::State {
  Traits traits;
  Roster roster;
  Elections elections;
  SplitBrain split_brain;
  Isolation isolation;
  Absence absence;
  std::string dissent;  ///< outlives the samples of a round
  LeaderSilence silence;
  bool fell_silent = false;  ///< the leader stopped responding while replicas still reported a link to it
  bool concerned = false;    ///< somebody has spoken of leading or of votes
  /// When somebody was last known to lead; before that is known, when the first question went out.
  std::optional<SteadyTime> last_led;
  /// The members follow a leader that is none of them (a standby cluster), and none has led since. That they
  /// do not hear from it then says nothing about whether it leads.
  bool led_elsewhere = false;
  bool led_by_stranger = false;
  bool is_quorum_hidden = false;  ///< by voters that the target does not list
  /// A role has been known, so unknown claims are not just a mistake in the configuration.
  bool roles_were_known = false;

  void note_where_it_is_led(const Standing& standing);
  void report_leader(const Standing& standing, SteadyTime now, ScopeSamples& out);
  void report_elections(SteadyTime now, ScopeSamples& out) const;
  void report_quorum(const Standing& standing, ScopeSamples& out) const;
  void report_split_brain(const Standing& standing, ScopeSamples& out) const;
  void report_isolation(const Standing& standing, ScopeSamples& out) const;
  void report_unchecked(const Standing& standing, ScopeSamples& out) const;
};

Leadership::Leadership() : state_(std::make_unique<State>()) {}
Leadership::~Leadership() = default;
Leadership::Leadership(Leadership&&) noexcept = default;
Leadership& Leadership::operator=(Leadership&&) noexcept = default;

void Leadership::begin() {
  state_->roster.begin();
  for (auto& member : state_->roster.members()) member.holds_lock.reset();
  state_->elections.begin();
  state_->isolation.begin();
  state_->silence.begin();
}

void Leadership::observe(const Facts& facts) {
  auto& s = *state_;
  s.traits = facts.traits;
  s.concerned = s.concerned || !facts.claims.empty() || !facts.memberships.empty();
  // A member that refuses clients may be a leader that leaves them to its followers, unless no member serves.
  const bool none_serves = std::ranges::all_of(facts.claims, &LeadershipClaim::refuses_clients);
  for (const auto& claim : facts.claims) {
    auto* member = s.roster.hear(claim, s.traits.failure_detection);
    if (!member) continue;
    if (none_serves) member->said.claim = Claim::not_leader;
    if (copies_its_epoch(claim, s.roster, s.traits)) member->epoch.reset();
    if (claim.holds_lock.has_value()) member->holds_lock = claim.holds_lock;
    for (const auto& lock : facts.lock_claims) {
      if (lock.member == claim.member) member->holds_lock = lock.holds;
    }
    s.elections.hear(*member);
  }
  for (const auto& membership : facts.memberships) s.roster.hear(membership);
  for (const auto& unanswered : facts.unanswered) s.elections.miss(s.roster.miss(unanswered));
  for (const auto& process : facts.processes) s.elections.observe(process);
  observe_side_facts(facts, s.roster);
  s.isolation.observe(facts);
  s.silence.observe(facts);
}

void Leadership::resume_absence(SteadyTime since) {
  state_->last_led = since;
  state_->roles_were_known = true;
}

void Leadership::keep_only(const MemberNames& members) {
  state_->roster.keep_only(members);
}

std::vector<std::string> Leadership::ask_again() const {
  return find_doubtful(state_->roster);
}

void Leadership::report(SteadyTime now, const Replication& replication, const ScopeSamples& of_views,
                        ScopeSamples& out) {
  auto& s = *state_;
  const auto standing = find_standing(s.roster, s.traits);
  // Nobody of this target has ever said anything about leading: hosts and clocks have no leader to lose.
  if (s.concerned) {
    s.led_by_stranger = standing.led_by_stranger;
    s.is_quorum_hidden =
        !standing.failures_tolerated && depends_on_unlisted_voters(s.roster, standing.voters);
    s.elections.count(s.roster, s.traits, now);
    s.split_brain.judge(s.roster, s.traits, replication, now);
    s.report_leader(standing, now, out);
    s.report_elections(now, out);
    s.report_quorum(standing, out);
    s.report_split_brain(standing, out);
    s.report_isolation(standing, out);
  }
  out.merge(of_views);
  s.report_unchecked(standing, out);
}

void Leadership::add_gaps(std::vector<Warning>& into) const {
  if (!state_->is_quorum_hidden) return;
  const auto unlisted = describe_unlisted_voters(into);
  into.push_back(gap(GapPart::membership, GapReason::missing,
                     "the quorum is unknown because " +
                         std::string(unlisted.empty() ? "the target does not list every voter" : unlisted)));
}

bool Leadership::is_led_by_stranger() const {
  return state_->led_by_stranger;
}

void Leadership::State::note_where_it_is_led(const Standing& standing) {
  const auto& members = roster.members();
  const bool ever_led = std::ranges::any_of(members, [](const Member& member) { return !!member.reign; });
  if (standing.leader) {
    led_elsewhere = false;
  } else if (standing.led_elsewhere && (standing.led || !ever_led)) {
    led_elsewhere = true;
  }
}

void Leadership::State::report_leader(const Standing& standing, SteadyTime now, ScopeSamples& out) {
  note_where_it_is_led(standing);
  if (standing.leaders && !(led_elsewhere && standing.leaders == 0U)) out.add(kLeaders, *standing.leaders);
  for (const auto& member : roster.members()) {
    if (!member.may_lead()) continue;
    if (member.claims() || member.denies()) out.add(kClaim, member.claims() ? 1 : 0, {"member", member.name});
    if (!member.claims() || !member.said.progress) continue;
    const auto stalled = std::max(Nanoseconds{}, member.said.asked.sent - member.progressed);
    out.add(kStalled, seconds(stalled), {"member", member.name});
    if (stalled > std::chrono::minutes(1)) out.note(Urgency::unsettled);
  }
  if (standing.views) out.add(kViews, *standing.views);
  if (standing.views > 1U) {
    dissent = describe_views(roster);
    out.add(kDissent, 1, {"reason", dissent});
    out.note(Urgency::unsettled);
  }

  const bool is_led = standing.led && (standing.leader != nullptr || !silence.has_stopped());
  if (standing.led) fell_silent = silence.last_work().has_value();
  if (!last_led || standing.led) last_led = silence.last_work().value_or(roster.round_began());
  for (const auto& member : roster.members()) {
    if (member.reign) last_led = std::max(*last_led, member.reign->last.sent);
  }
  roles_were_known = roles_were_known || standing.anybody;
  const bool no_report = traits.leader_reports_itself && roles_were_known &&
                         std::ranges::any_of(roster.members(), &Member::answered);
  const bool knows = standing.led || !led_elsewhere;
  const auto failover_time =
      fell_silent ? traits.failover_time.value_or(kFailoverAfterSilence) : traits.failover_time;
  if ((standing.anybody || no_report) && knows)
    absence.report(is_led ? Nanoseconds{} : now - *last_led, failover_time, out);
}

void Leadership::State::report_elections(SteadyTime now, ScopeSamples& out) const {
  if (const auto epoch = elections.newest_epoch()) out.add(kEpoch, static_cast<double>(*epoch));
  elections.tally().report(now, out);
  if (!elections.reason().empty()) out.add(kElectionReason, 1, {"reason", elections.reason()});
  out.add(kRegressions, static_cast<double>(elections.regressions()));
  for (const auto& member : roster.members()) {
    if (member.regressions > 0)
      out.add(kMemberRegressions, static_cast<double>(member.regressions), {"member", member.name});
  }
}

void Leadership::State::report_quorum(const Standing& standing, ScopeSamples& out) const {
  if (standing.voters == 0) return;
  out.add(kQuorumMembers, standing.voters);
  if (const auto needed = count_needed(roster, standing.voters); needed > majority(standing.voters))
    out.add(kNeeded, needed);
  if (standing.failures_tolerated) out.add(kTolerated, *standing.failures_tolerated);
  if (standing.failures_tolerated.value_or(0) < 0) out.note(Urgency::failing);
  if (standing.failures_tolerated == 0 && standing.voters > 2) out.note(Urgency::unsettled);
  out.add(kTwoMembers, standing.voters == 2 ? 1 : 0);
}

void Leadership::State::report_split_brain(const Standing& standing, ScopeSamples& out) const {
  out.add(kOverlaps, static_cast<double>(split_brain.fenced_total()), {"kind", "fenced"});
  out.add(kOverlaps, static_cast<double>(split_brain.unfenced_total()), {"kind", "unfenced"});
  if (!standing.anybody) return;
  out.add(kSplitBrain, split_brain.fenced() ? 1 : 0, {"kind", "fenced"});
  out.add(kSplitBrain, split_brain.unfenced() ? 1 : 0, {"kind", "unfenced"});
  out.add(kSplitBrain, split_brain.identity() ? 1 : 0, {"kind", "identity"});
  if (split_brain.fenced() || split_brain.unfenced() || split_brain.identity()) out.note(Urgency::failing);
  const auto& left_behind = split_brain.left_behind();
  if (!left_behind.empty()) out.add(kLeftBehind, static_cast<double>(left_behind.size()));
  for (const auto& member : left_behind) out.add(kMemberLeftBehind, 1, {"member", member});

  const auto* overlap = split_brain.latest();
  if (!overlap) return;
  out.add(kOverlap, seconds(overlap->at_least), {"bound", "lower"});
  if (overlap->at_most) out.add(kOverlap, seconds(*overlap->at_most), {"bound", "upper"});
  if (overlap->diverged)
    out.add(kDiverged, static_cast<double>(overlap->history.lost_by_promoted().value_or(*overlap->diverged)));
  for (const auto& side : split_brain.current()->history.sides()) {
    if (side.description.empty()) continue;
    out.add_info(kSideInfo, {{"member", side.member},
                             {"state", kSplitAdviceNames.at(std::to_underlying(side.advice))},
                             {"reason", side.description}});
    for (std::size_t row = 0; row < side.cells.size(); ++row) {
      if (side.cells.at(row).empty()) continue;
      out.add_info(
          kComparison,
          {{"member", side.member}, {"what", kSideAspectNames.at(row)}, {"state", side.cells.at(row)}});
    }
  }
  for (const auto* member : {&overlap->older, &overlap->newer}) {
    const int order = *member == overlap->replaced ? 1 : 2;
    out.add(kLeaderOrder, overlap->replaced.empty() ? 0 : order, {"member", *member});
  }
}

void Leadership::State::report_isolation(const Standing& standing, ScopeSamples& out) const {
  const auto& members = roster.members();
  const auto is_missing = [](const Member& member) { return member.failed() && member.may_lead(); };
  if (traits.fencing == Fencing::fenced || standing.leader == nullptr ||
      std::ranges::none_of(members, is_missing))
    return;
  for (const auto& member : members) {
    if (member.claims()) out.add(kUnfenced, 1, {"member", member.name});
  }
  // A second leader that this daemon can see is judged as a split brain.
  if (standing.leaders > 1U || split_brain.unfenced() || !isolation.is_isolated(roster, standing, traits))
    return;
  out.add(kIsolated, 1, {"member", standing.leader->name});
  out.note(Urgency::failing);
}

void Leadership::State::report_unchecked(const Standing& standing, ScopeSamples& out) const {
  const auto unchecked = [&](const Member& member) { return is_unchecked(member, roster, standing, traits); };
  if (std::ranges::none_of(roster.members(), unchecked) || !out.drop_zeros(kSplitBrain)) return;
  for (const auto& member : roster.members()) {
    if (unchecked(member)) out.add(kUnchecked, 1, {"member", member.name});
  }
}

std::span<const MetricFamily* const> Leadership::families() {
  return kFamilies;
}

}  // namespace qw::signals
