#include "daemon/alerting/health/blindness.hpp"

#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

/// A member on an isolated daemon's host takes this long to rejoin its cluster.
constexpr Nanoseconds kRejoining = std::chrono::seconds(45);
/// The longest that an outage waits for a round of the targets that have a longer interval.
constexpr Nanoseconds kWaitForOtherTargets = std::chrono::seconds(20);

/// What the last round of a target shows about the daemon's own network.
struct Reach {
  bool reaches_other_host = false;
  std::set<std::string> lost_hosts;  ///< only if it reaches none
};

Reach reach_in(const Survey& survey, std::string_view own_host) {
  const auto is_other = [own_host](std::string_view host) { return !host.empty() && host != own_host; };
  Reach out;
  for (const auto* sample : survey.select(metric::kMemberUp, is_positive)) {
    if (is_other(label(sample, "host"))) return {.reaches_other_host = true, .lost_hosts = {}};
  }
  for (const auto& failure : survey.round().facts->unanswered) {
    const auto host = machine_of(survey.round().tuning.get(), failure.member);
    if (!is_other(host)) continue;
    if (!is_lost(failure.error)) return {.reaches_other_host = true, .lost_hosts = {}};
    if (out.lost_hosts.size() < 2) out.lost_hosts.emplace(host);
  }
  return out;
}

/// A rejected login does not explain why the members have since stopped accepting connections.
bool is_outdated(const causes::Cause& cause, const Survey& survey) {
  const auto& failures = survey.round().facts->unanswered;
  return cause.kind == causes::Kind::login_rejected && !failures.empty() &&
         std::ranges::all_of(failures, [](const Unanswered& failure) {
           return failure.error.kind() == ErrorKind::refused || is_lost(failure.error);
         });
}

bool is_doubted(const Problem& problem) {
  return (problem.impact != problem.code->impact || problem.stage == Stage::hidden) &&
         problem.code->inferred && problem.impact == Impact::blind && problem.state != State::healthy;
}

}  // namespace

void Blindness::observe(const Survey& survey) {
  const auto& round = survey.round();
  if (round.target.system == kHostSystem) return;
  if (const auto& own = round.facts->traits.own_host; !own.empty())
    own_host_ = machine_of(round.tuning.get(), own);

  auto loss = continue_loss(round);
  forget(round.target);
  if (causes::has_lost_most_peers(round)) lost_meshes_[round.target] = causes::probed_mesh_size(round);
  auto reach = reach_in(survey, own_host_);
  if (reach.reaches_other_host) {
    reaching_.insert(round.target);
    last_reached_ = std::max(last_reached_, round.started);
  }
  for (const auto& host : reach.lost_hosts) ++losses_by_host_[host];
  loss.hosts = std::move(reach.lost_hosts);
  if (!loss.hosts.empty()) losses_[round.target] = std::move(loss);
  if (seems_isolated()) last_isolated_ = round.finished;
}

Blindness::Loss Blindness::continue_loss(const Round& round) const {
  const auto found = losses_.find(round.target);
  if (found == losses_.end()) return {.hosts = {}, .since = round.started, .rounds = 1};
  const auto& earlier = found->second;
  // Two rounds in a row may have met two isolations. A third failure is unlikely to be a coincidence.
  const bool was_explained = earlier.rounds == 1 && last_isolated_ && earlier.since < *last_isolated_ &&
                             *last_isolated_ < last_reached_;
  return {.hosts = {}, .since = was_explained ? round.started : earlier.since, .rounds = earlier.rounds + 1};
}

void Blindness::forget(const TargetId& target) {
  reaching_.erase(target);
  lost_meshes_.erase(target);
  const auto lost = losses_.extract(target);
  if (!lost) return;
  for (const auto& host : lost.mapped().hosts) {
    if (--losses_by_host_[host] == 0) losses_by_host_.erase(host);
  }
}

/// After a recent isolation, only a response since the start of a loss shows that the network still works.
bool Blindness::seems_isolated_again(const Round& round) const {
  const auto loss = losses_.find(round.target);
  return loss != losses_.end() && last_reached_ < loss->second.since && last_isolated_ &&
         seconds(round.finished - *last_isolated_) < kMaxCalm;
}

/// Whether the next rounds will show if this loss is the daemon's own.
bool Blindness::awaits_other_targets(const Round& round, bool is_isolated) const {
  const auto loss = losses_.find(round.target);
  if (loss == losses_.end()) return false;
  const auto since = loss->second.since;
  if (since == round.started) return is_isolated;
  return !reaching_.empty() && last_reached_ < since && round.finished - since < kWaitForOtherTargets;
}

/// Whether the daemon is on the smaller side of a partition, before that is diagnosed.
bool Blindness::seems_in_minority(const Round& round) const {
  const auto is_large = [&round](const auto& mesh) {
    return mesh.second > (round.success ? causes::kSmallMesh : 0);
  };
  return std::ranges::any_of(lost_meshes_, is_large) && visibility_of(round).lost > 0;
}

const Problem* Blindness::judge(Survey& survey, Subject& target, const causes::Causes& causes,
                                const std::shared_ptr<const Episodes>& of_causes) {
  if (survey.found().empty()) return nullptr;
  const auto& id = survey.round().target;
  const auto now = survey.round().finished;
  // A restarted daemon has yet to find the cause again.
  const bool may_continue = now < target.blind_until || now - target.watched_since < kRejoining;
  const bool is_isolated = seems_isolated() || seems_isolated_again(survey.round());
  bool is_blind = (may_continue && is_in_doubt(target)) || is_isolated || seems_in_minority(survey.round());
  for (const auto& cause : causes) {
    const auto* const affected = cause.find(id);
    if (affected == nullptr || is_outdated(cause, survey)) continue;
    // A path that only the daemon uses hides a member, but cannot harm its cluster.
    const bool is_end = cause.peer.empty() ? std::ranges::binary_search(cause.hosts, own_host_)
                                           : cause.host == own_host_ || cause.peer == own_host_;
    const bool is_own_path =
        !own_host_.empty() && is_end && survey.select(metric::kMemberUp, "host", own_host_).empty();
    if (is_own_path && !affected->obstructed.empty()) is_blind = true;
    if (!affected->blind) continue;
    is_blind = true;
    target.blind_until = now + kRejoining;
    target.blinded_by = with_team(labels_of_cause(cause), target);
    break;
  }
  const bool is_undecided = awaits_other_targets(survey.round(), is_isolated);
  for (auto& problem : survey.found()) {
    if (!problem.code->inferred) continue;
    problem.awaits_diagnosis = is_undecided;
    if (is_blind) problem.impact = Impact::blind;
  }
  // When a reported isolation returns, the other targets have yet to show it.
  const auto loss = losses_.find(id);
  if (!is_blind && (loss == losses_.end() || loss->second.hosts.size() < 2)) return nullptr;
  return find_blinding(target, of_causes);
}

/// Each lost host has an episode, so a search in every round would be quadratic.
const Problem* Blindness::find_blinding(const Subject& target,
                                        const std::shared_ptr<const Episodes>& of_causes) {
  const auto is_blinding = [&target](const Problem& cause) {
    return (cause.is_headline || cause.wait_reason == WaitReason::starting) &&
           (target.blinded_by.empty() ? cause.impact == Impact::blind : cause.labels == target.blinded_by);
  };
  if (target.blinded_by.empty()) {
    if (std::exchange(searched_, of_causes) != of_causes)
      any_blinding_ = find_problem(*of_causes, is_blinding);
    return any_blinding_;
  }
  Problem wanted;
  wanted.labels = target.blinded_by;
  const auto episode = of_causes->find({Group::cause, identity_of(wanted)});
  if (episode == of_causes->end()) return nullptr;
  const auto found = std::ranges::find_if(episode->second.problems, is_blinding);
  return found == episode->second.problems.end() ? nullptr : &*found;
}

bool is_in_doubt(const Subject& target) {
  return find_problem(*target.episodes, is_doubted) != nullptr;
}

bool is_left_to_peers(const Problem& problem, const Memory& memory, const causes::ReachedMembers& reached) {
  if (problem.code->id != ProblemCode::no_leader) return false;
  const auto leader = memory.last_leaders.find(problem.labels.get("scope"));
  return leader != memory.last_leaders.end() && reached.contains({problem.target, leader->second});
}

}  // namespace qw::health
