#include "daemon/alerting/causes/finder.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/causes/diagnose.hpp"
#include "daemon/alerting/causes/effects.hpp"
#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/alerting/causes/observe.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::causes {
namespace {

using std::chrono::microseconds;

/// A search visits every member, so the pause between two searches grows with their number. This bounds the
/// CPU time at any size.
constexpr Nanoseconds kPauseAfterChange = microseconds(500);
constexpr Nanoseconds kPauseWhenUnhealthy = microseconds(5000);
constexpr Nanoseconds kLongestPause = std::chrono::seconds(5);
/// Renews the series well within the lookback of a query.
constexpr Nanoseconds kPauseWhenHealthy = std::chrono::minutes(1);
/// A target that has missed its rounds for so long, or was removed from a recording, is no evidence.
constexpr Nanoseconds kOverdue = std::chrono::minutes(5);

/// Everything that the daemon and its peers have observed at one time.
struct Survey {
  Survey(const TargetStates& states, const PeerObservations& peers, SteadyTime now, bool single_round) {
    site.now = now;
    site.single_round = single_round;
    std::string own_name;
    for (const auto& [id, target] : states) {
      if (!single_round && now - target.started > kOverdue + (target.started - target.previous_started))
        continue;
      targets.push_back(&target);
      // The name by which other targets address this machine matters more than its own name.
      auto& own_host = id.system == kHostSystem ? own_name : site.own;
      if (own_host.empty()) own_host = target.own_host;
      if (site.own_in_mesh.empty() && std::ranges::any_of(target.members, &MemberState::pinged))
        site.own_in_mesh = target.own_host;
    }
    if (site.own.empty()) site.own = own_name;
    if (site.own_in_mesh.empty()) site.own_in_mesh = site.own;
    from = {.own = site.own, .now = now, .single_round = single_round, .own_in_mesh = site.own_in_mesh};
    shared = peers.current(site.own_in_mesh, now);
    own = observe(targets, shared, from);
    for (const auto* list : {&own, &shared}) {
      for (const auto& observation : *list) all.push_back(&observation);
    }
  }
  Survey(const Survey&) = delete;
  Survey(Survey&&) = delete;
  Survey& operator=(const Survey&) = delete;
  Survey& operator=(Survey&&) = delete;
  ~Survey() = default;

  void note_reach() {
    for (const auto* target : targets) {
      if (target->id.system != kMeshSystem || target->own_host.empty() || site.single_round) continue;
      site.has_lost_most_peers = site.has_lost_most_peers || target->without_most_peers.rounds > 1;
      site.mesh_size = std::max(site.mesh_size, target->mesh_peers + 1);
    }
    site.has_lost_target = std::ranges::any_of(targets, [this](const TargetState* target) {
      const auto size = std::ssize(target->members);
      const auto lost = std::ranges::count_if(
          target->members, [](const MemberState& member) { return member.unreachable.rounds > 1; });
      return target->id.system != kMeshSystem && 2 * lost > size &&
             (lost == size || site.mesh_size > kSmallMesh);
    });
  }

  /// The failures that peers have shared outlast the repair.
  bool has_process_returned(const Finding& finding) const {
    if (finding.cause.kind != Kind::process_unresponsive || site.single_round) return false;
    auto last_failure = SteadyTime::min();
    for (const auto* failure : finding.failures) {
      if (failure->reporter.empty()) last_failure = std::max(last_failure, failure->at);
    }
    return std::ranges::any_of(targets, [&](const TargetState* target) {
      const auto* const member = target->find(finding.cause.member);
      return member != nullptr && member->up && member->up.since > last_failure;
    });
  }

  std::vector<Finding> find_faults(const Causes& before) {
    for (const auto* target : targets) {
      site.zones.insert(target->zones.begin(), target->zones.end());
      // A member that has been unreachable since the start has not shown its role.
      if (std::ranges::none_of(target->members, &MemberState::was_clustered)) continue;
      for (const auto& member : target->members) site.cluster_hosts.insert(member.host);
    }
    site.cluster_hosts.erase("");
    note_reach();
    auto findings = diagnose(all, site, before);
    std::erase_if(findings, [this](const Finding& finding) { return has_process_returned(finding); });
    return findings;
  }

  Causes with_effects(std::vector<Finding> findings, WallTime wall) const {
    add_effects(findings, targets, from);
    Causes found;
    for (auto& [cause, failures, suspects] : findings) {
      const auto is_forwarded = [&](const TargetState* target) {
        return target->forwarded && cause.find(target->id) != nullptr;
      };
      if (!cause.member.empty() && std::ranges::any_of(targets, is_forwarded)) continue;
      cause.since = wall - (site.now - std::ranges::min(failures, {}, &Observation::since)->since);
      found.push_back(std::move(cause));
    }
    return found;
  }

  std::vector<const TargetState*> targets;
  Site site;
  Viewpoint from;
  Observations own, shared;
  std::vector<const Observation*> all;
};

void sort_causes(Causes& causes) {
  std::ranges::sort(causes, {}, [](const Cause& cause) {
    return std::tie(cause.kind, cause.host, cause.peer, cause.member);
  });
}

}  // namespace

Finder::Update Finder::on_round(const Round& round) {
  now_ = std::max(now_, round.finished);
  wall_ = round.at + (now_ - round.started);
  const bool target_changed = targets_[round.target].update(round);
  state_changed_ = peers_.update(round) || target_changed || state_changed_;
  const auto members = static_cast<std::int64_t>(members_);
  const auto pause = state_changed_ ? std::min(kPauseAfterChange * members, kLongestPause)
                     : has_problem_ ? std::min(kPauseWhenUnhealthy * members, kLongestPause)
                                    : kPauseWhenHealthy;
  return !is_pending_ && now_ - searched_ >= pause ? search() : Update();
}

Finder::Update Finder::forget(const TargetId& target) {
  peers_.forget(target);
  if (targets_.erase(target) == 0) return {};
  has_removed_target_ = true;
  return has_problem_ && !is_pending_ ? search() : Update();
}

const Observations& Finder::shared() {
  const auto pause = std::min(kPauseAfterChange * static_cast<std::int64_t>(members_), kLongestPause);
  if (now_ - selected_ > pause) {
    selected_ = now_;
    shared_ = select_shared(Survey(targets_, peers_, now_, /*single_round=*/false).all);
  }
  return shared_;
}

Finder::Update Finder::search() {
  searched_ = search_.now_ = now_;
  search_.wall_ = wall_;
  state_changed_ = has_removed_target_ = false;
  for (const auto& past : restored_) search_.incidents_.restore(past, now_, wall_);
  restored_.clear();

  search_.has_problem_ = peers_.has_failures();
  members_ = 0;
  for (const auto& [id, target] : targets_) {
    members_ += target.members.size();
    search_.has_problem_ = search_.has_problem_ || target.has_problem();
  }
  if (members_ <= max_inline_members_ || (!has_problem_ && !search_.has_problem_)) {
    search_.run_on(targets_, peers_);
    return take_result();
  }
  search_.targets_ = targets_;
  search_.peers_ = peers_;
  is_pending_ = true;
  return {.is_search_due = true};
}

Finder::Update Finder::take_result() {
  members_ += search_.shared_observations_;
  has_problem_ = search_.has_problem_ || search_.series_.lingers();
  if (search_.changed_) causes_ = search_.causes_;
  reached_by_peers_ = std::exchange(search_.reached_by_peers_, {});
  episodes_ = search_.incidents_.save(search_.now_, search_.wall_);
  return {.changed = search_.changed_, .series = std::exchange(search_.round_, nullptr)};
}

Finder::Update Finder::finish_search() {
  is_pending_ = false;
  auto update = take_result();
  if (!has_removed_target_) return update;
  // The result may name the removed target, and no further round may come to correct that.
  auto next = search();
  next.changed = next.changed || update.changed;
  if (!next.series) next.series = std::move(update.series);
  return next;
}

void Search::run() {
  run_on(targets_, peers_);
  targets_.clear();
}

void Search::run_on(const TargetStates& targets, const PeerObservations& peers) {
  Causes found;
  std::vector<RivalLeader> rivals;
  std::vector<Finding> findings;
  shared_observations_ = 0;
  if (has_problem_) {
    Survey survey(targets, peers, now_, /*single_round=*/false);
    shared_observations_ = survey.shared.size();
    findings = survey.find_faults(causes_);
    settling_.withhold_unsettled(findings, now_);
    found = survey.with_effects(std::move(findings), wall_);
    rivals = find_rival_leaders(survey.all, targets);
    reached_by_peers_ = find_reached_by_peers(survey.targets, survey.shared, now_);
  } else {
    settling_.withhold_unsettled(findings, now_);
  }

  incidents_.update(found, now_, wall_);
  sort_causes(found);
  changed_ = found != causes_;
  causes_ = std::move(found);
  round_ = series_.update({.causes = &causes_, .rivals = rivals, .targets = &targets, .now = now_});
}

Causes find_in(std::span<const Round> rounds) {
  TargetStates targets;
  PeerObservations peers;
  SteadyTime now;
  WallTime wall;
  for (const auto& round : rounds) {
    targets[round.target].update(round);
    peers.update(round);
    now = std::max(now, round.finished);
    wall = round.at + (now - round.started);
  }
  Survey survey(targets, peers, now, /*single_round=*/true);
  auto found = survey.with_effects(survey.find_faults({}), wall);
  sort_causes(found);
  return found;
}

}  // namespace qw::causes
