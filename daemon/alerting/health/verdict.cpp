#include "daemon/alerting/health/verdict.hpp"

#include <algorithm>
#include <tuple>

#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/alerting/health/blindness.hpp"
#include "daemon/core/base/stable_sort.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/visibility.hpp"

namespace qw::health {
namespace {

using namespace std::chrono_literals;

/// Until signals that compare several rounds, and then the causes, find a lasting fault again.
constexpr Nanoseconds kSignalsWarmUp = 30s, kCausesWarmUp = 60s;
constexpr std::uint64_t kWarmUpRounds = 3;
/// Well within the lookback of a query.
constexpr Nanoseconds kRenewGauges = 60s;
constexpr Nanoseconds kCauseInterval = 1s;
/// For a page without evidence, while the cluster responds.
constexpr Nanoseconds kLongestUnknown = 15min;

std::vector<std::pair<const Code*, Labels>> reported_in(const Episodes& episodes) {
  std::vector<std::pair<const Code*, Labels>> out;
  for (const auto& [key, episode] : episodes) {
    for (const auto& problem : episode.problems) {
      if (problem.stage == Stage::reported && !problem.code->alert.empty())
        out.emplace_back(problem.code, problem.labels);
    }
  }
  return out;
}

Members members_in(Survey& survey) {
  Members out;
  for (const auto& failure : survey.round().facts->unanswered) {
    if (is_lost(failure.error)) out.lost.insert(failure.member);
  }
  for (const auto* sample : survey.select(metric::kMemberUp))
    out.responds.emplace(label(sample, "member"), sample->value > 0);
  if (survey.has_completed("write")) return out;
  for (const auto* claim : survey.select(metric::kLeaderClaim, is_positive))
    out.unverified_leaders.emplace(label(claim, "member"));
  return out;
}

/// Whether one round proves the end of a problem that it could not have found.
bool is_disproved(const Problem& problem, Survey& survey) {
  if (problem.impact == Impact::outage)
    return survey.has_completed(problem.labels.get("operation") == "read" ? "read" : "write");
  return problem.code->group == Group::split && survey.unreachable().empty() &&
         survey.select(metric::kLeaderClaim, "scope", problem.labels.get("scope"), is_positive).size() == 1;
}

bool reports_gap(const Problem& problem) {
  return problem.stage == Stage::reported && (problem.code->id == ProblemCode::monitoring_incomplete ||
                                              problem.code->id == ProblemCode::member_unanswered);
}

void add_restored(Episodes& into, Episode episode, const Policy& policy) {
  for (auto& problem : episode.problems) {
    auto& known = into[episode_key(problem)];
    known.failing = std::max(known.failing, episode.failing);
    known.blind = std::max(known.blind, episode.blind);
    known.longest_gap = std::max(known.longest_gap, episode.longest_gap);
    problem.is_restored = true;
    problem.presence = Presence::unknown;
    problem.severity = policy.severity_of(*problem.code);

    // The first rounds may finish before the saved state arrives.
    const auto same = std::ranges::find_if(known.problems, [&problem](const Problem& other) {
      return other.code == problem.code && identity_of(other) == identity_of(problem);
    });
    if (same == known.problems.end()) {
      const auto place = std::ranges::upper_bound(known.problems, problem.code, {}, &Problem::code);
      known.problems.insert(place, std::move(problem));
      continue;
    }
    same->since = std::min(same->since, problem.since);
    same->lasted = std::max(same->lasted, problem.lasted);
    same->stage = std::max(same->stage, problem.stage);
    same->is_headline = same->is_headline || problem.is_headline;
  }
}

}  // namespace

struct Verdict::Impl {
  Subject& of_causes() { return subjects[TargetId()]; }
  bool update(const TargetId& id, Step step, SteadyTime at);
  static void begin_watching(Subject& target, SteadyTime at);
  bool needs_disk_page(const causes::Cause& cause) const;
  bool has_cause_ended(const Problem& problem) const;
  std::optional<causes::Cause> find_repeated_isolation() const;
  bool update_causes();

  Policy policy;
  causes::Causes causes;
  bool causes_changed = false;
  Blindness blindness;
  Subjects subjects;
  std::set<TargetId> unpublished;
  SteadyTime now, series_taken;
  WallTime wall;
};

bool Verdict::Impl::update(const TargetId& id, Step step, SteadyTime at) {
  auto& subject = subjects[id];
  step.elapsed = std::max(0.0, seconds(at - std::exchange(subject.updated, at).value_or(at)));
  step.now = wall;
  if (step.observed.empty() && subject.episodes->empty()) return false;

  auto next = std::make_shared<Episodes>(*subject.episodes);
  advance(*next, std::move(step), policy);
  const bool changed = reported_in(*next) != reported_in(*subject.episodes);
  subject.episodes = std::move(next);
  unpublished.insert(id);
  return changed;
}

/// The signals of a new probe have no history, as after a restart.
void Verdict::Impl::begin_watching(Subject& target, SteadyTime at) {
  auto episodes = std::make_shared<Episodes>(*target.episodes);
  for (auto& [key, episode] : *episodes) {
    for (auto& problem : episode.problems) problem.is_restored = true;
  }
  target.episodes = std::move(episodes);
  target.watched_since = at;
}

/// A disk pages on behalf of the leaders whose writes may fail without a page of their own.
bool Verdict::Impl::needs_disk_page(const causes::Cause& cause) const {
  const auto pages = [this](const Problem& problem) {
    return problem.code->group == Group::service && problem.labels.get("scope").empty() &&
           policy.covers(problem, code_of(ProblemCode::leader_disk_fault));
  };
  return std::ranges::any_of(cause.affected, [&](const causes::Affected& affected) {
    const auto target = subjects.find(affected.target);
    if (target == subjects.end() || find_problem(*target->second.episodes, pages) != nullptr) return false;
    const auto& leaders = target->second.members.unverified_leaders;
    return std::ranges::any_of(affected.members,
                               [&](const auto& member) { return leaders.contains(member); });
  });
}

bool Verdict::Impl::has_cause_ended(const Problem& problem) const {
  std::set<std::string_view> responding;
  std::size_t probed = 0, lost = 0;
  for (const auto& [id, target] : subjects) {
    if (target.blinded_by == problem.labels && now < target.blind_until && is_in_doubt(target)) return false;
    for (const auto& [member, responds] : target.members.responds) {
      if (!problem.witnesses.contains(member)) continue;
      ++probed;
      lost += target.members.lost.count(member);
      if (responds) responding.insert(member);
      // Servers exit when their disk is full, and then no longer report it.
      if (!responds && problem.impact == Impact::outage) return false;
    }
  }
  // A daemon that loses its peers can no longer name a dead host, which is no recovery.
  if (problem.code->id == ProblemCode::host_unreachable && problem.is_headline && probed > 0 &&
      lost == probed && std::ranges::count(causes, problem.labels.get("host"), &causes::Cause::host) == 0)
    return false;
  if (!problem.is_restored || now - subjects.at(TargetId()).watched_since >= kCausesWarmUp) return true;
  return problem.code->proof == Proof::any_response && !responding.empty() &&
         responding.size() == problem.witnesses.size();
}

/// Each isolation may be too short for a diagnosis, or for the wait of its alert.
std::optional<causes::Cause> Verdict::Impl::find_repeated_isolation() const {
  const bool is_diagnosed =
      std::ranges::count(causes, causes::Kind::monitor_isolated, &causes::Cause::kind) > 0;
  if (!is_diagnosed && !blindness.seems_isolated()) return std::nullopt;
  causes::Cause cause{.kind = causes::Kind::monitor_isolated,
                      .host = blindness.own_host(),
                      .summary = "quorumwatch keeps losing contact with the other hosts."};
  for (const auto& [id, target] : subjects) {
    if (std::ranges::any_of(*target.episodes, is_repeatedly_blind, &Episodes::value_type::second))
      cause.affected.push_back({.target = id, .members = {}});
  }
  return cause.affected.empty() ? std::nullopt : std::optional(cause);
}

bool Verdict::Impl::update_causes() {
  const auto updated = of_causes().updated;
  if (!updated) of_causes().watched_since = now;
  if (!std::exchange(causes_changed, false) && updated && now - *updated < kCauseInterval) return false;

  const auto tuning_of = [this](const TargetId& id) {
    return subjects.contains(id) ? subjects.at(id).tuning.get() : nullptr;
  };
  causes::Causes parts;
  for (const auto& cause : causes)
    std::ranges::move(split_by_host(cause, tuning_of), std::back_inserter(parts));
  const auto repeated = find_repeated_isolation();
  if (repeated) parts.push_back(*repeated);

  Step step;
  for (const auto& cause : parts) {
    const bool is_covered =
        policy.explain && cause.kind == causes::Kind::disk_fault && !needs_disk_page(cause);
    auto problem = problem_of(cause, cause.critical && !is_covered);
    if (!problem) continue;
    problem->is_recurring = repeated && cause.kind == causes::Kind::monitor_isolated;
    if (problem->is_recurring) problem->wait = 0;
    // Each team gets its own alert.
    std::set<Labels> teams;
    for (const auto& affected : cause.affected) {
      const auto target = subjects.find(affected.target);
      if (target != subjects.end() && target->second.labels)
        teams.insert(with_team(problem->labels, target->second));
    }
    for (const auto& labels : teams) step.observed.emplace_back(*problem).labels = labels;
  }
  step.has_ended = [this](const Problem& problem) { return has_cause_ended(problem); };
  return update(TargetId(), std::move(step), now);
}

Verdict::Verdict() : impl_(std::make_unique<Impl>()) {}
Verdict::~Verdict() = default;

Policy& Verdict::policy() {
  return impl_->policy;
}

void Verdict::on_causes(causes::Causes causes) {
  impl_->causes = std::move(causes);
  impl_->causes_changed = true;
}

bool Verdict::on_round(const Round& round) {
  auto& self = *impl_;
  self.now = std::max(self.now, round.finished);
  self.wall = round.at + (round.finished - round.started);
  auto& target = self.subjects[round.target];
  if (!target.updated || round.number == 1) Impl::begin_watching(target, round.finished);
  target.tuning = round.tuning;
  const auto labels = round.tuning ? round.tuning->labels : Labels();
  if (std::exchange(target.labels, labels) != labels || self.now - target.published >= kRenewGauges)
    self.unpublished.insert(round.target);

  Survey survey(round);
  // The other daemon judges the cluster, and this one only warns that it cannot reach the members.
  const bool is_relieved = self.policy.is_relieved && self.policy.is_relieved(round.target);
  if (is_relieved) target.memory.failed_rounds = 0;
  find_problems(survey, target.memory);
  std::erase_if(survey.found(), [&](const Problem& problem) {
    return (is_relieved && problem.code->inferred) || is_left_to_peers(problem, target.memory, self.causes);
  });
  self.blindness.observe(survey);
  target.members = self.causes.empty() && self.of_causes().episodes->empty() ? Members() : members_in(survey);

  const bool is_warm =
      round.finished - target.watched_since >= kSignalsWarmUp && round.number > kWarmUpRounds;
  if (!round.success) target.last_failed = round.finished;
  const bool warns_of_gap = round.finished - target.last_failed >= kLongestUnknown &&
                            find_problem(*target.episodes, reports_gap) != nullptr;
  Step step;
  step.blinding = self.blindness.judge(survey, target, self.causes, *self.of_causes().episodes);
  step.observed = std::move(survey.found());
  step.has_ended = [&](const Problem& problem) {
    if (is_relieved && problem.code->inferred) return true;
    if (warns_of_gap && problem.code->severity == Severity::critical &&
        problem.absent >= seconds(kLongestUnknown))
      return true;
    if ((problem.is_restored || problem.is_final) && problem.lasted < problem.code->period) return false;
    const bool could_be_found = is_warm || !problem.is_restored || !problem.code->needs_history;
    return (could_be_found || is_disproved(problem, survey)) && survey.shows_end_of(problem);
  };
  const bool changed = self.update(round.target, std::move(step), round.finished);
  return self.update_causes() || changed;
}

void Verdict::forget_if(const std::function<bool(const TargetId&)>& is_gone) {
  auto& subjects = impl_->subjects;
  const auto withdraw = [this](const TargetId& id) { impl_->unpublished.insert(id); };
  const auto removed = std::erase_if(subjects, [&](const auto& entry) {
    if (entry.first.name.empty() || !is_gone(entry.first)) return false;
    withdraw(entry.first);
    impl_->blindness.forget(entry.first);
    return true;
  });
  // Without a target, no round would end the causes.
  if (removed > 0 && subjects.size() == 1 && subjects.erase(TargetId()) > 0) withdraw(TargetId());
}

std::vector<RoundPtr> Verdict::take_series(SteadyTime now) {
  // After a pause of the daemon, the rules may run before the first round has renewed the gauges.
  if (now - std::exchange(impl_->series_taken, now) >= kRenewGauges) {
    for (const auto& [id, subject] : impl_->subjects) impl_->unpublished.insert(id);
  }
  std::vector<RoundPtr> out;
  for (const auto& id : std::exchange(impl_->unpublished, {})) {
    const auto found = impl_->subjects.find(id);
    if (found == impl_->subjects.end()) {
      out.push_back(Gauges().make(id, std::nullopt, {}, impl_->policy, now, impl_->wall));
      continue;
    }
    auto& subject = found->second;
    subject.published = std::max(subject.published, now);
    out.push_back(subject.gauges.make(id, subject.labels, *subject.episodes, impl_->policy, subject.published,
                                      impl_->wall));
  }
  return out;
}

Problems Verdict::problems_of(const TargetId& target) const {
  Problems out;
  const auto found = impl_->subjects.find(target);
  if (found == impl_->subjects.end()) return out;
  for (const auto& [key, episode] : *found->second.episodes) {
    std::ranges::copy_if(episode.problems, std::back_inserter(out), [](const Problem& problem) {
      return !problem.code->alert.empty() &&
             (problem.stage == Stage::reported || problem.presence != Presence::recovered);
    });
  }
  return out;
}

Problems Verdict::problems() const {
  Problems out;
  for (const auto& [id, subject] : impl_->subjects)
    std::ranges::move(problems_of(id), std::back_inserter(out));
  sort_stably(out, [](const Problem& problem) {
    return std::tuple(-std::to_underlying(problem.severity), -std::to_underlying(problem.impact),
                      !problem.is_headline);
  });
  return out;
}

std::vector<std::shared_ptr<const Episodes>> Verdict::state() const {
  std::vector<std::shared_ptr<const Episodes>> out;
  for (const auto& [id, subject] : impl_->subjects) {
    if (!subject.episodes->empty()) out.push_back(subject.episodes);
  }
  return out;
}

void Verdict::restore(std::vector<Episode> episodes) {
  std::map<TargetId, Episodes> restored;
  for (auto& episode : episodes) {
    if (episode.problems.empty()) continue;
    const auto id = episode.problems.front().target;
    auto& into = restored.try_emplace(id, *impl_->subjects[id].episodes).first->second;
    add_restored(into, std::move(episode), impl_->policy);
  }
  for (auto& [id, all] : restored) {
    impl_->subjects[id].episodes = std::make_shared<const Episodes>(std::move(all));
    impl_->unpublished.insert(id);
  }
}

Problems problems_in(std::span<const Round> rounds, const causes::Causes& causes) {
  Verdict verdict;
  for (const auto& round : rounds) {
    verdict.on_causes(causes);
    verdict.on_round(round);
  }
  return verdict.problems();
}

}  // namespace qw::health
