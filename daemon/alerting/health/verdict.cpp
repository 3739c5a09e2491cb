#include "daemon/alerting/health/verdict.hpp"

#include <algorithm>
#include <cassert>
#include <tuple>

#include "daemon/alerting/health/cause_survey.hpp"
#include "daemon/alerting/health/description.hpp"
#include "daemon/alerting/health/excuses.hpp"
#include "daemon/alerting/health/folds.hpp"
#include "daemon/alerting/health/invariants.hpp"
#include "daemon/alerting/health/late_consumers.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/alerting/health/waits.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/alert.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

using namespace std::chrono_literals;

/// Well within the lookback of a query.
constexpr Nanoseconds kRenewGauges = 60s;

/// Unchanged causes only need their clocks advanced, which copies the episode of every lost host.
Nanoseconds cause_interval(const Episodes& episodes) {
  return std::clamp<Nanoseconds>(std::ssize(episodes) * 5ms, 1s, 5s);
}

auto reported_in(const Episodes& episodes) {
  std::vector<std::tuple<const Code*, Labels, Progress>> out;
  for (const auto& [key, episode] : episodes) {
    for (const auto& problem : episode.problems) {
      if (problem.stage == Stage::reported && !problem.code->alert.empty())
        out.insert(out.end(), problem.notified.alerts.size(),
                   {problem.code, problem.labels, problem.progress});
    }
  }
  return out;
}

/// Returns the seconds since the previous call.
double advance_time(Subject& subject, SteadyTime at) {
  return std::max(0.0, seconds(at - std::exchange(subject.updated, at).value_or(at)));
}

void follow_listing(Subject& target, const Round& round, double elapsed) {
  if (!round.success) return;
  target.since_listing += elapsed;
  if (round.facts->traits.listing_deferred) return;
  target.consumers =
      follow_consumers(target.consumers, round.consumers, std::exchange(target.since_listing, 0));
}

double count_recent_elections(Survey& survey) {
  double sum = 0;
  for (const auto* sample : survey.select(metric::kLeaderElectionsRecent, "window", "15m"))
    sum += sample->value;
  return sum;
}

void add_members(Episodes& episodes, Survey& survey) {
  std::optional<MemberStates> members;
  for (auto& [key, episode] : episodes) {
    for (auto& problem : episode.problems) {
      if (const auto member = problem.labels.get("member");
          problem.stage == Stage::reported && !member.empty()) {
        for (const auto* up : survey.select(metric::kMemberUp, "member", member))
          problem.host = label(up, "host");
      }
      if (!shows_members(*problem.code, /*are_all_healthy=*/false)) continue;
      if (!members) members = describe_members(survey);
      problem.members = shows_members(*problem.code, members->are_all_healthy) ? members->text : "";
    }
  }
}

void add_restored(Episodes& into, Episode episode, const Policy& policy) {
  for (auto& problem : episode.problems) {
    auto& known = into[episode_key(problem)];
    known.failing = std::max(known.failing, episode.failing);
    known.blind = std::max(known.blind, episode.blind);
    known.longest_gap = std::max(known.longest_gap, episode.longest_gap);
    known.stay = std::max(known.stay, episode.stay);
    problem.warmed_up = 0;
    problem.state = State::unknown;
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
    if (problem.stage == Stage::reported) same->notified = problem.notified;
    same->stage = std::max(same->stage, problem.stage);
    same->progress = std::max(same->progress, problem.progress);
    same->pending_for = std::max(same->pending_for, problem.pending_for);
    if (same->stage == Stage::reported) same->hidden_by = {};
    same->is_headline = same->is_headline || problem.is_headline;
  }
}

}  // namespace

struct Verdict::Impl {
  Subject& of_causes() { return subjects[TargetId()]; }
  /// `survey` is null for the causes.
  bool update(const TargetId& id, Step step, Survey* survey);
  static void begin_watching(Subject& target, SteadyTime at);
  bool update_causes();
  Diagnosis diagnosis(Survey* survey) {
    return {
        .symptoms = &symptoms, .causes = &causes, .episodes = of_causes().episodes.get(), .survey = survey};
  }
  void update_deferral(const TargetId& id);
  void check_invariants(const TargetId& id, const Episodes& episodes, const Problem* blinding);
  PlainAlerts plain_alerts_of(const TargetId& id) const {
    return plain_alerts.contains(id) ? plain_alerts.at(id) : PlainAlerts();
  }

  Policy policy;
  causes::Causes causes;
  bool causes_changed = false;
  Symptoms symptoms;
  Folds folds;
  Deferrals deferrals, of_rivals;
  bool deferrals_changed = false;
  Blindness blindness;
  Subjects subjects;
  std::map<TargetId, LagBounds> lag_bounds;
  std::set<TargetId> unpublished;
  std::optional<std::uint64_t> alerts_version;
  std::map<TargetId, PlainAlerts> plain_alerts;
  SteadyTime now, series_taken;
  WallTime wall;
  std::string broken_invariant;
};

void Verdict::Impl::check_invariants(const TargetId& id, const Episodes& episodes, const Problem* blinding) {
  if (!broken_invariant.empty()) return;
  broken_invariant = find_broken_invariant(episodes, blinding).value_or("");
  if (broken_invariant.empty()) return;
  log::error("The state of the alerts is inconsistent. Monitoring continues. Please report this as a bug.",
             {{"system", id.system}, {"target", id.name}, {"detail", broken_invariant}});
  assert(false && "an invariant of the verdict does not hold");
}

bool Verdict::Impl::update(const TargetId& id, Step step, Survey* survey) {
  auto& subject = subjects[id];
  step.now = wall;
  if (step.observed.empty() && subject.episodes->empty()) return false;

  auto next = std::make_shared<Episodes>(*subject.episodes);
  const auto* const blinding = step.blinding;
  const double elapsed = step.elapsed;
  advance(*next, std::move(step), policy);
  check_invariants(id, *next, blinding);
  folds.note_causes(*next, policy, now);
  folds.advance_alerts(*next, diagnosis(survey), policy, elapsed);
  update_texts(*next, wall);
  if (survey != nullptr) add_members(*next, *survey);
  const bool changed = reported_in(*next) != reported_in(*subject.episodes);
  subject.episodes = std::move(next);
  unpublished.insert(id);
  update_deferral(id);
  return changed;
}

void Verdict::Impl::update_deferral(const TargetId& id) {
  const auto subject = subjects.find(id);
  auto next = subject == subjects.end() ? "" : deferral_of(id, *subject->second.episodes);
  if (next.empty() && of_rivals.contains(id)) next = of_rivals.at(id);
  const auto known = deferrals.find(id);
  if (known == deferrals.end() ? next.empty() : known->second == next) return;

  if (next.empty()) {
    deferrals.erase(known);
  } else {
    deferrals[id] = std::move(next);
  }
  deferrals_changed = true;
  for (const auto& changed : {id, TargetId()}) {
    if (subjects.contains(changed)) unpublished.insert(changed);
  }
}

/// The signals of a new probe have no history, as after a restart.
void Verdict::Impl::begin_watching(Subject& target, SteadyTime at) {
  auto episodes = std::make_shared<Episodes>(*target.episodes);
  for (auto& [key, episode] : *episodes) {
    for (auto& problem : episode.problems) problem.warmed_up = 0;
  }
  target.episodes = std::move(episodes);
  target.watched_since = at;
  target.responding_rounds = 0;
}

bool Verdict::Impl::update_causes() {
  const auto updated = of_causes().updated;
  if (!updated) of_causes().watched_since = now;
  if (!std::exchange(causes_changed, false) && updated &&
      now - *updated < cause_interval(*of_causes().episodes))
    return false;

  CauseSurvey survey(causes, subjects, blindness, policy);
  Step step;
  step.elapsed = advance_time(of_causes(), now);
  step.observed = survey.find_problems();
  set_waits(step.observed, {.interval = step.elapsed, .watched = seconds(now - of_causes().watched_since)},
            policy);
  step.judge = [&](const Problem& problem) { return survey.judge(problem, now); };
  return update(TargetId(), std::move(step), nullptr);
}

Verdict::Verdict() : impl_(std::make_unique<Impl>()) {}
Verdict::~Verdict() = default;

Policy& Verdict::policy() {
  return impl_->policy;
}

const Policy& Verdict::policy() const {
  return impl_->policy;
}

void Verdict::on_causes(causes::Causes causes) {
  impl_->causes = std::move(causes);
  impl_->causes_changed = true;
  // The annotations name the causes, and must not wait for the target's next round.
  for (const auto& cause : impl_->causes) {
    for (const auto& affected : cause.affected) {
      const auto found = impl_->subjects.find(affected.target);
      if (found != impl_->subjects.end() && !found->second.episodes->empty())
        impl_->unpublished.insert(affected.target);
    }
  }
}

void Verdict::on_symptoms(RoundPtr series) {
  auto rivals = std::exchange(impl_->of_rivals, series ? find_rival_leaders(*series) : Deferrals());
  rivals.insert(impl_->of_rivals.begin(), impl_->of_rivals.end());
  for (const auto& [id, deferral] : rivals) impl_->update_deferral(id);
  impl_->symptoms.update(std::move(series));
}

std::map<TargetId, LagBounds>& Verdict::lag_bounds() {
  return impl_->lag_bounds;
}

std::map<TargetId, ConsumerHistories> Verdict::consumers() const {
  std::map<TargetId, ConsumerHistories> out;
  for (const auto& [id, subject] : impl_->subjects) {
    if (subject.consumers) out.emplace_hint(out.end(), id, subject.consumers);
  }
  return out;
}

void Verdict::restore_consumers(const TargetId& target, std::vector<ConsumerHistory> saved) {
  auto& known = impl_->subjects[target].consumers;
  known = merge_histories(known, std::move(saved));
}

RoundPtr Verdict::continue_lag(const RoundPtr& round) {
  const auto previous = impl_->subjects[round->target].updated.value_or(round->finished);
  const auto bounds = impl_->lag_bounds.try_emplace(round->target).first;
  auto out = health::continue_lag(bounds->second, round, seconds(round->finished - previous));
  if (bounds->second.empty()) impl_->lag_bounds.erase(bounds);
  return out;
}

bool Verdict::on_round(const Round& round, const causes::ReachedMembers& reached_by_peers) {
  auto& self = *impl_;
  self.now = std::max(self.now, round.finished);
  self.wall = round.at + (round.finished - round.started);
  auto& target = self.subjects[round.target];
  if (!target.updated || round.number == 1) Impl::begin_watching(target, round.finished);
  target.tuning = round.tuning;
  const auto labels = round.tuning ? round.tuning->labels : Labels();
  if (std::exchange(target.labels, labels) != labels || self.now - target.published >= kRenewGauges)
    self.unpublished.insert(round.target);

  Step step;
  step.elapsed = advance_time(target, round.finished);
  follow_listing(target, round, step.elapsed);

  if (!round.success) target.last_failed = round.finished;
  target.responding_rounds = round.success ? target.responding_rounds + 1 : 0;
  Survey survey(round, self.policy.machine, target.has_history(round.finished));
  // The other daemon judges the cluster, and this one only warns that it cannot reach the members.
  const bool is_relieved = self.policy.is_relieved && self.policy.is_relieved(round.target);
  if (is_relieved) target.memory.failed_rounds = 0;
  find_problems(survey, target.memory);
  find_late_consumers(survey, target.consumers, *target.episodes);
  demote_unused_consumers(survey, target.consumers, *target.episodes);
  if (target.gauges.set_consumers(find_consumers_in_use(survey, target.consumers)))
    self.unpublished.insert(round.target);
  cap_problems(survey.found(), *target.episodes, self.policy);
  describe_consumer_problems(survey, target.consumers);
  if (round.success) target.clock = &clock_profile(round.facts->traits.clock_profile);
  self.blindness.observe(survey);
  target.recent_elections = self.causes.empty() ? 0 : count_recent_elections(survey);
  target.members = self.causes.empty() && self.of_causes().episodes->empty() ? Members() : members_in(survey);

  step.blinding = self.blindness.judge(survey, target, self.causes, self.of_causes().episodes);
  set_waits(survey.found(), {.survey = &survey, .interval = step.elapsed}, self.policy);
  std::erase_if(survey.found(), [&](const Problem& problem) {
    return (is_relieved && problem.code->inferred) ||
           is_left_to_peers(problem, target.memory, reached_by_peers);
  });
  step.observed = std::move(survey.found());
  step.judge = [&](const Problem& problem) -> Judgement {
    if (is_relieved && problem.code->inferred) return {State::healthy};
    return judge_open_problem(problem, survey);
  };
  const bool is_blind = !round.success && (is_relieved || step.blinding != nullptr);
  std::optional<std::size_t> out_of_service;
  step.members_down = [&](const Problem& problem) -> std::optional<std::size_t> {
    if (is_blind) return std::nullopt;
    const auto member = problem.labels.get("member");
    // The other members do not matter to one that is down itself.
    if (survey.coverage().unreachable.contains(member)) return stable_hash(member);
    if (!out_of_service) out_of_service = hash_members_out_of_service(survey);
    return out_of_service;
  };
  step.excuse_for = [&](const Problem& problem, const Episodes& own) {
    return find_excuse(problem, own, self.diagnosis(&survey), self.policy);
  };
  const bool changed = self.update(round.target, std::move(step), &survey);
  const bool causes_changed = self.update_causes();
  return std::exchange(self.deferrals_changed, false) || causes_changed || changed;
}

void Verdict::on_pause(Nanoseconds pause) {
  for (auto& [id, subject] : impl_->subjects) {
    if (subject.updated) *subject.updated += pause;
    if (pause <= kAlertLifetime || subject.episodes->empty()) continue;
    auto episodes = std::make_shared<Episodes>(*subject.episodes);
    for (auto& [key, episode] : *episodes) expire(episode, impl_->policy);
    subject.episodes = std::move(episodes);
    impl_->unpublished.insert(id);
  }
}

void Verdict::on_alerts(std::uint64_t version, const std::function<std::map<TargetId, PlainAlerts>()>& find) {
  if (std::exchange(impl_->alerts_version, version) == version) return;
  auto alerts = find();
  std::vector<std::pair<TargetId, PlainAlerts>> changed;
  std::ranges::set_symmetric_difference(alerts, impl_->plain_alerts, std::back_inserter(changed));
  for (const auto& [id, of_target] : changed) {
    if (impl_->subjects.contains(id)) impl_->unpublished.insert(id);
  }
  impl_->plain_alerts = std::move(alerts);
}

void Verdict::forget_if(const std::function<bool(const TargetId&)>& is_gone) {
  std::erase_if(impl_->lag_bounds, [&is_gone](const auto& entry) { return is_gone(entry.first); });
  auto& subjects = impl_->subjects;
  const auto withdraw = [this](const TargetId& id) { impl_->unpublished.insert(id); };
  const auto removed = std::erase_if(subjects, [&](const auto& entry) {
    if (entry.first.name.empty() || !is_gone(entry.first)) return false;
    withdraw(entry.first);
    impl_->blindness.forget(entry.first);
    if (impl_->deferrals.erase(entry.first) > 0) impl_->unpublished.insert(TargetId());
    return true;
  });
  // Without a target, no round would end the causes.
  if (removed > 0 && subjects.size() == 1 && subjects.erase(TargetId()) > 0) withdraw(TargetId());
}

const std::set<TargetId>& Verdict::changed() const {
  return impl_->unpublished;
}

void Verdict::renew() {
  for (const auto& [id, subject] : impl_->subjects) impl_->unpublished.insert(id);
}

std::vector<ProblemAlert> Verdict::alerts_of(const TargetId& target) const {
  const auto found = impl_->subjects.find(target);
  if (found == impl_->subjects.end()) return {};
  return make_alerts(*found->second.episodes, {.symptoms = &impl_->symptoms,
                                               .subjects = &impl_->subjects,
                                               .deferrals = &impl_->deferrals,
                                               .plain = impl_->plain_alerts_of(target)});
}

std::vector<RoundPtr> Verdict::take_series(SteadyTime now) {
  // After a pause of the daemon, the rules may run before the first round has renewed the gauges.
  if (now - std::exchange(impl_->series_taken, now) >= kRenewGauges) renew();
  std::vector<RoundPtr> out;
  for (const auto& id : std::exchange(impl_->unpublished, {})) {
    const auto found = impl_->subjects.find(id);
    if (found == impl_->subjects.end()) {
      out.push_back(Gauges().make(id, std::nullopt, {}, {}, impl_->policy, {}, now, impl_->wall));
      continue;
    }
    auto& subject = found->second;
    subject.published = std::max(subject.published, now);
    out.push_back(subject.gauges.make(id, subject.labels, *subject.episodes,
                                      impl_->plain_alerts_of(id).levels, impl_->policy, impl_->deferrals,
                                      subject.published, impl_->wall));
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
             (problem.stage == Stage::reported || problem.state != State::healthy);
    });
  }
  for (auto& problem : out) problem.first_step = std::string(first_step_of(problem, impl_->deferrals));
  return out;
}

const Deferrals& Verdict::deferrals() const {
  return impl_->deferrals;
}

std::span<const ConsumersInUse::value_type> Verdict::consumers_in_use(const TargetId& target) const {
  const auto found = impl_->subjects.find(target);
  if (found == impl_->subjects.end()) return {};
  return found->second.gauges.consumers();
}

Problems Verdict::problems() const {
  Problems out;
  for (const auto& [id, subject] : impl_->subjects)
    std::ranges::move(problems_of(id), std::back_inserter(out));
  std::ranges::stable_sort(out, {}, [](const Problem& problem) {
    return std::tuple(-std::to_underlying(problem.severity), -std::to_underlying(problem.impact),
                      !problem.is_headline);
  });
  return out;
}

const std::string& Verdict::broken_invariant() const {
  return impl_->broken_invariant;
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
    impl_->update_deferral(id);
  }
}

}  // namespace qw::health
