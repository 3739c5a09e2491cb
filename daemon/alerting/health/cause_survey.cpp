#include "daemon/alerting/health/cause_survey.hpp"

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

/// Until a restarted daemon has diagnosed a lasting fault again.
constexpr Nanoseconds kCausesWarmUp = std::chrono::seconds(60);
/// In seconds. A server may exit as soon as its disk is full, and its last report must still page.
constexpr double kLastReportCounts = 90;

/// Whether only the responses of a cluster can show the cause, so that it vanishes with them.
bool needs_responses(const Code& code) {
  using enum ProblemCode;
  return code.id == leader_disk_fault || code.id == disk_fault || code.id == clock_skewed;
}

bool is_disproved_by_responses(const Code& code) {
  using enum ProblemCode;
  return code.id == monitor_isolated || code.id == probing_blocked || code.id == host_unreachable;
}

/// Whether the problem is about one path that has become a part of a wider fault.
bool is_merged_path(const Problem& problem, const causes::Causes& all) {
  const auto peer = problem.labels.get("peer");
  return !peer.empty() &&
         causes::includes_path(causes::find_merged_paths(all), problem.labels.get("host"), peer);
}

bool has_faulty_disk(std::string_view host, const causes::Causes& all) {
  return std::ranges::any_of(all, [host](const causes::Cause& cause) {
    return cause.kind == causes::Kind::disk_fault && cause.host == host;
  });
}

}  // namespace

Members members_in(Survey& survey) {
  Members out;
  for (const auto& failure : survey.round().facts->unanswered) {
    if (is_lost(failure.error)) out.lost.insert(failure.member);
    if (is_lost(failure.error) || failure.error.kind() == ErrorKind::refused) out.down.insert(failure.member);
  }
  for (const auto* sample : survey.select(metric::kMemberUp)) out.all.emplace(label(sample, "member"));
  out.coverage = survey.coverage();
  for (const auto* sample : survey.select(metric::kMemberDiskFault))
    out.faulty_disks.emplace(machine_of(survey.round().tuning.get(), label(sample, "member")));
  if (survey.has_completed("write")) return out;
  for (const auto* claim : survey.select(metric::kLeaderClaim, is_positive))
    out.unverified_leaders.emplace(label(claim, "member"));
  return out;
}

/// A disk pages on behalf of the leaders whose writes may fail without a page of their own.
bool CauseSurvey::needs_disk_page(const causes::Cause& cause) const {
  const auto pages = [this](const Problem& problem) {
    return problem.code->group == Group::service && problem.labels.get("scope").empty() &&
           !is_long_over(problem) && policy_->covers(problem, code_of(ProblemCode::leader_disk_fault));
  };
  return std::ranges::any_of(cause.affected, [&](const causes::Affected& affected) {
    const auto target = subjects_->find(affected.target);
    if (target == subjects_->end() || find_problem(*target->second.episodes, pages) != nullptr) return false;
    const auto& leaders = target->second.members.unverified_leaders;
    return std::ranges::any_of(affected.members,
                               [&](const auto& member) { return leaders.contains(member); });
  });
}

/// The diagnosis remembers what a server reported before it stopped, which is no longer an observation.
bool CauseSurvey::rests_on_stopped_members(const causes::Cause& cause) const {
  const auto is_long_gone = [&cause](const Problem& problem) {
    return problem.code->id == ProblemCode::member_unanswered && problem.labels.get("host") == cause.host &&
           problem.lasted >= kLastReportCounts;
  };
  bool has_stopped = false;
  for (const auto& affected : cause.affected) {
    const auto target = subjects_->find(affected.target);
    if (target == subjects_->end()) continue;
    if (target->second.members.faulty_disks.contains(cause.host)) return false;
    has_stopped = has_stopped || find_problem(*target->second.episodes, is_long_gone) != nullptr;
  }
  return has_stopped;
}

const ClockProfile& CauseSurvey::strictest_clock(const causes::Cause& cause) const {
  const ClockProfile* out = nullptr;
  for (const auto& affected : cause.affected) {
    const auto target = subjects_->find(affected.target);
    if (target != subjects_->end() && (out == nullptr || target->second.clock->paging() < out->paging()))
      out = target->second.clock;
  }
  return out != nullptr ? *out : clock_profile({});
}

/// Each isolation may be too short for a diagnosis, or for the wait of its alert.
std::optional<causes::Cause> CauseSurvey::find_repeated_isolation() const {
  const bool is_diagnosed =
      std::ranges::count(*causes_, causes::Kind::monitor_isolated, &causes::Cause::kind) > 0;
  if (!is_diagnosed && !blindness_->seems_isolated()) return std::nullopt;
  causes::Cause cause{.kind = causes::Kind::monitor_isolated,
                      .host = blindness_->own_host(),
                      .summary = "quorumwatch keeps losing contact with the other hosts."};
  for (const auto& [id, target] : *subjects_) {
    if (std::ranges::any_of(*target.episodes, is_repeatedly_blind, &Episodes::value_type::second))
      cause.affected.push_back({.target = id, .members = {}});
  }
  return cause.affected.empty() ? std::nullopt : std::optional(cause);
}

Problems CauseSurvey::find_problems() const {
  const auto tuning_of = [this](const TargetId& id) {
    return subjects_->contains(id) ? subjects_->at(id).tuning.get() : nullptr;
  };
  causes::Causes parts;
  for (const auto& cause : *causes_)
    std::ranges::move(split_by_host(cause, tuning_of), std::back_inserter(parts));
  const auto repeated = find_repeated_isolation();
  if (repeated) parts.push_back(*repeated);

  const auto& known = *subjects_->at(TargetId()).episodes;
  Problems out;
  for (const auto& cause : parts) {
    const bool is_covered = cause.kind == causes::Kind::disk_fault &&
                            (!needs_disk_page(cause) || rests_on_stopped_members(cause));
    auto problem = problem_of(cause, cause.critical && !is_covered, strictest_clock(cause));
    if (!problem) continue;
    problem->is_recurring = repeated && cause.kind == causes::Kind::monitor_isolated;
    // Each team gets its own alert.
    std::set<Labels> teams;
    for (const auto& affected : cause.affected) {
      const auto target = subjects_->find(affected.target);
      if (target != subjects_->end() && target->second.labels)
        teams.insert(with_team(problem->labels, target->second));
    }
    for (const auto& labels : teams) {
      problem->labels = labels;
      out.push_back(*problem);
      const auto episode = known.find(episode_key(*problem));
      if (episode == known.end() || !episode->second.recurrence.is_confirmed()) continue;
      if (auto warning = warning_of_recurring(*problem, cause)) out.push_back(std::move(*warning));
    }
  }
  return out;
}

void CauseSurvey::index_targets(SteadyTime now) {
  for (const auto& [id, target] : *subjects_) {
    if (now < target.blind_until && is_in_doubt(target)) still_blinding_.insert(target.blinded_by);
    const auto& coverage = target.members.coverage;
    for (const auto& member : target.members.all) {
      auto& probes = probes_[member];
      ++probes.all;
      probes.down += target.members.down.count(member);
      probes.lost += target.members.lost.count(member);
      const auto has_responded = [&] { return coverage.responded && !coverage.unreachable.contains(member); };
      if (!coverage.is_unknown({{"member", member}}, has_responded)) ++probes.responding;
      probes.cluster_responds = probes.cluster_responds || coverage.responded;
      probes.has_history = probes.has_history || target.has_history(now);
    }
  }
}

Judgement CauseSurvey::judge(const Problem& problem, SteadyTime now) {
  if (!std::exchange(is_indexed_, true)) index_targets(now);
  Probes sum;
  bool all_respond = !problem.witnesses.empty();
  for (const auto& member : problem.witnesses) {
    const auto probes = probes_.contains(member) ? probes_.at(member) : Probes();
    sum = {.all = sum.all + probes.all,
           .down = sum.down + probes.down,
           .lost = sum.lost + probes.lost,
           .responding = sum.responding + probes.responding,
           .has_history = sum.has_history || probes.has_history,
           .cluster_responds = sum.cluster_responds || probes.cluster_responds};
    all_respond = all_respond && probes.responding > 0;
  }
  const Judgement unknown{State::unknown,
                          sum.cluster_responds && sum.down > 0 ? Doubt::member_down : Doubt::gap};
  if (still_blinding_.contains(problem.labels)) return unknown;
  if (problem.is_headline && is_merged_path(problem, *causes_)) return {State::unknown};
  if (needs_responses(*problem.code) && sum.all > 0 && !sum.has_history) return unknown;
  // Servers exit when their disk is full, and then no longer report it.
  if (problem.impact == Impact::outage && sum.responding < sum.all) return unknown;
  // Another page has taken over. This one has not recovered, and must reach its bound if the server exits.
  if (problem.code->id == ProblemCode::leader_disk_fault &&
      has_faulty_disk(problem.labels.get("host"), *causes_))
    return {State::unknown};
  if (problem.code->id == ProblemCode::clock_skewed && sum.all > 0 && sum.responding == 0) return unknown;
  // A daemon that loses its peers can no longer name a dead host, which is no recovery.
  if (problem.code->id == ProblemCode::host_unreachable && sum.all > 0 && sum.lost == sum.all &&
      std::ranges::count(*causes_, problem.labels.get("host"), &causes::Cause::host) == 0)
    return unknown;
  const bool is_warm = !problem.warmed_up || now - subjects_->at(TargetId()).watched_since >= kCausesWarmUp;
  if (is_warm || (is_disproved_by_responses(*problem.code) && all_respond)) return {State::healthy};
  return {State::unknown, Doubt::warm_up};
}

}  // namespace qw::health
