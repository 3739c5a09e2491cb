#include "daemon/alerting/health/episode.hpp"

#include <algorithm>
#include <ranges>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/excuses.hpp"
#include "daemon/alerting/health/implies.hpp"
#include "daemon/alerting/health/waits.hpp"
#include "daemon/alerting/health/worsening.hpp"

namespace qw::health {
namespace {

/// Rounds do not finish exactly one interval apart.
constexpr double kJitter = 0.25;
/// What a healthy second takes off the outage clock. Failing for a quarter of 5 minutes leaves about 45 s.
constexpr double kRecoveryRate = 0.125;
/// Separate failures must exceed the wait by this much, because a rolling restart has several elections.
constexpr double kInterruptedMargin = 15;
/// For the gaps of an episode, and for an unreported problem without evidence.
constexpr double kRemembered = 300;
/// How long a problem that is due waits for a page that would include it.
constexpr double kWaitForWider = 30;
/// The part of its wait that an expired problem repeats: three rounds at the default interval.
constexpr double kReconfirmation = 10;
/// A resolved alert has the annotations of its last evaluation, so they must announce an end without
/// evidence. Two minutes are enough for a scrape and an evaluation by Prometheus.
constexpr double kAnnouncedAfter = seconds(kLongestUnknown) - 120;
/// The stay of a problem that has come back after a long pause, and of an alert that has returned.
constexpr double kStayAfterLongGap = 120, kStayOfReturned = 300;
/// After a longer gap, the next one may well exceed kMaxCalm.
constexpr double kLongGap = 60;

using Pointers = std::vector<const Problem*>;

bool is_observed(const Problem& problem) {
  return problem.state == State::failing;
}
bool has_recovered(const Problem& problem) {
  return problem.state == State::healthy;
}
bool is_reported(const Problem& problem) {
  return problem.stage == Stage::reported;
}

bool can_hide(const Problem& reported, const Problem& other, const Policy& policy) {
  return stands_for(reported, other) && policy.covers(reported, *other.code);
}

bool runs_clock(const Problem& problem) {
  // The finder has counted the time of these, which says nothing about the wait of a page about lag.
  if (problem.code->group == Group::consumer && problem.wait == 0) return false;
  return problem.code->adds_up() && is_observed(problem) && !problem.is_excused() &&
         (problem.impact != Impact::blind || problem.code->group == Group::cause);
}

bool runs_blind_clock(const Problem& problem) {
  return is_observed(problem) && problem.impact == Impact::blind && problem.code->inferred &&
         problem.code->severity == Severity::critical;
}

/// Consumers, including those of a slot, pause and catch up by habit.
bool counts_occurrences(const Problem& problem) {
  return problem.code->group == Group::cause ||
         (!problem.code->has_timers_of_page() && !problem.code->alert.empty() &&
          problem.labels.get("topic").empty() && problem.labels.get("slot").empty());
}

/// The cluster responds, and may never show more.
bool has_lost_symptom(const Problem& problem) {
  return problem.doubt == Doubt::remains || problem.doubt == Doubt::idle;
}

void count_unknown_time(Episode& episode, Problem& problem, double elapsed) {
  if (problem.doubt == Doubt::warm_up && problem.warmed_up) *problem.warmed_up += elapsed;
  if (problem.doubt != Doubt::member_down && !has_lost_symptom(problem)) return;
  const bool is_announced = problem.unconfirmed >= kAnnouncedAfter;
  problem.unconfirmed += elapsed;
  // A long probe interval must not skip the announcement.
  if (!is_announced) problem.unconfirmed = std::min(problem.unconfirmed, seconds(kLongestUnknown) - kJitter);
  // After a recovery, the alert needs further evaluations, which withdraw the announcement.
  if (will_end_without_evidence(problem)) episode.stay = std::max(episode.stay, kMaxCalm);
}

/// The page about a member that stays down is not endless, and neither is an alert whose symptom is gone.
bool is_bounded(const Problem& problem) {
  return problem.severity == Severity::critical || problem.code->has_timers_of_page() ||
         has_lost_symptom(problem);
}
bool is_given_up(const Problem& problem) {
  return is_bounded(problem) && problem.unconfirmed >= seconds(kLongestUnknown);
}

/// The state of the previous step is assumed to have lasted until this one.
void count_time(Episode& episode, double elapsed) {
  const bool is_calm = std::ranges::all_of(episode.problems, has_recovered);
  const auto is_own_failure = [](const Problem& problem) {
    return is_observed(problem) && !problem.is_excused();
  };
  episode.recurrence.pass_time(elapsed, std::ranges::any_of(episode.problems, is_own_failure), is_calm);
  if (std::ranges::any_of(episode.problems, runs_clock)) {
    episode.failing += elapsed;
  } else if (std::ranges::any_of(episode.problems, runs_blind_clock)) {
    episode.blind += elapsed;
  } else if (is_calm) {
    // A long blindness in the past must not make the next timeout a page.
    if (episode.calm > kMaxCalm) episode.blind = std::min(episode.blind, kWaitWhenBlind / 2);
    // The two clocks add up, so a healthy second counts only once.
    const double recovery = elapsed * kRecoveryRate;
    episode.blind = std::max(0.0, episode.blind - std::max(0.0, recovery - episode.failing));
    episode.failing = std::max(0.0, episode.failing - recovery);
    episode.calm += elapsed;
  }
  for (auto& problem : episode.problems) {
    const bool counts = problem.state != State::unknown && !problem.is_excused();
    if (counts || problem.code->period > 0) problem.lasted += elapsed;
    if (problem.state == State::unknown) count_unknown_time(episode, problem, elapsed);
    if (is_observed(problem)) {
      problem.state = State::unknown;
    } else {
      problem.absent += elapsed;
    }
  }
}

void continue_problem(Problem& known, Problem found) {
  if (found.lasted == 0) found.lasted = has_recovered(known) ? kJitter : known.lasted;
  // Losing sight of a confirmed outage does not make it doubtful.
  if (is_reported(known)) found.impact = std::max(found.impact, known.impact);
  if (is_reported(known) && known.target.name.empty()) found.labels = known.labels;
  // A replica that has just returned is far behind, and usually catches up within the wait.
  if (known.code->is_measured() && (known.is_excused() || known.entry.may_be_routine))
    found.entry.may_be_routine = true;
  found.since = known.since;
  found.notified = std::move(known.notified);
  found.stage = known.stage;
  found.progress = known.progress;
  found.pending_for = known.pending_for;
  found.is_headline = known.is_headline;
  if (known.wait_reason == WaitReason::lag && known.lasted < known.wait + kLeadOfMemberWarning) {
    // Its alert is still pending, and fires only if the lag lasts.
    found.hastened_wait = known.wait;
    found.stage = Stage::waiting;
    found.is_headline = false;
  }
  found.witnesses.merge(known.witnesses);
  found.denied.merge(known.denied);
  known = std::move(found);
}

/// A missing leader counts from the last probe that found one, and a long interval exceeds the whole wait.
void await_second_probe(Problem& found, double elapsed) {
  if (found.code->inferred && found.wait_reason != WaitReason::overridden && found.lasted <= 2 * elapsed)
    found.wait = std::max(found.wait, found.lasted + kJitter);
}

/// A problem that comes back after `gap` healthy seconds may do so again, so its alert must stay for longer.
void extend_stay(Episode& episode, const Problem& found, double gap) {
  const bool is_remembered = gap <= kMaxCalm || episode.failing > 0 || episode.recurrence.is_repeated();
  if (!is_remembered && episode.problems.empty()) episode.stay = 0;
  const bool adds_up = found.code->calm > 0 || found.impact == Impact::blind;
  if (is_remembered && adds_up && gap >= kShortestRecovery)
    episode.stay = std::max(episode.stay, gap > kLongGap ? kStayAfterLongGap : kMaxCalm);
}

void note_failure(Episode& episode, const Problem& found, const Step& step) {
  const double gap = std::exchange(episode.calm, 0);
  if (counts_occurrences(found)) {
    const auto down = step.members_down ? step.members_down(found) : 0;
    episode.recurrence.note_failure({.gap = gap,
                                     .down = down.value_or(0),
                                     .age = found.since == WallTime() ? 0 : seconds(step.now - found.since),
                                     .counts = down && found.impact == found.code->impact});
  }
  // A stall or a timeout shows only in hindsight, so the clock has taken its beginning for healthy time.
  if (found.code->id == ProblemCode::writes_failing && found.impact == Impact::outage)
    episode.failing += std::min({found.lasted, gap, step.elapsed}) * (1 + kRecoveryRate);
  // A job that empties its queue on each run does no more harm by running often.
  if (found.built_up_in && *found.built_up_in <= gap + kInterruptedMargin) {
    episode.failing = 0;
    return;
  }
  // The targets have seen the gaps of such a cause.
  const double known_gap = found.is_recurring ? std::max(gap, found.code->calm) : gap;
  if (known_gap <= kMaxCalm) episode.longest_gap = std::max(episode.longest_gap, known_gap);
  extend_stay(episode, found, known_gap);
}

void add_observation(Episode& episode, Problem found, const Step& step, const Policy& policy) {
  note_failure(episode, found, step);
  if (found.impact != found.code->impact) {
    // The rounds before the diagnosis were blind too.
    double doubted = 0;
    for (auto& earlier : episode.problems) {
      if (!earlier.code->inferred || is_reported(earlier)) continue;
      if (std::exchange(earlier.impact, found.impact) == Impact::outage)
        doubted = std::clamp(earlier.lasted, doubted, episode.failing);
    }
    episode.failing -= doubted;
    episode.blind += doubted;
  }
  found.last_observed = step.now;
  found.severity = policy.severity_of(*found.code);

  auto& problems = episode.problems;
  for (auto& problem : problems) problem.warmed_up.reset();
  const auto known = std::ranges::find_if(problems, [&found](const Problem& problem) {
    return problem.code == found.code && identity_of(problem) == identity_of(found);
  });
  if (known != problems.end()) {
    if (!is_observed(*known)) continue_problem(*known, std::move(found));
    return;
  }
  found.since =
      step.now - std::chrono::duration_cast<Nanoseconds>(std::chrono::duration<double>(found.lasted));
  found.lasted = std::max(found.lasted, kJitter);
  await_second_probe(found, step.elapsed);
  const auto place = std::ranges::upper_bound(problems, found.code, {}, &Problem::code);
  problems.insert(place, std::move(found));
}

/// Whether the finder has dropped the problem only because it has found a worse form of it.
bool has_become_worse(const Problem& problem, const Episodes& all) {
  if (!is_reported(problem) || !has_worse_forms(*problem.code)) return false;
  return std::ranges::any_of(all | std::views::values, [&problem](const Episode& episode) {
    return std::ranges::any_of(episode.problems, [&problem](const Problem& other) {
      return !has_recovered(other) && is_worse_form(other, problem);
    });
  });
}

void apply_judgement(Problem& problem, const Episodes& all, const Step& step, const Policy& policy) {
  Judgement judgement{State::healthy};
  if (policy.keep_without_data) judgement = step.judge(problem);
  if (judgement.state == State::healthy && has_become_worse(problem, all))
    judgement = {State::unknown, Doubt::worse};
  problem.doubt = judgement.doubt;
  if (judgement.state == State::healthy || is_given_up(problem)) problem.state = State::healthy;
  // The warnings that it implies must not keep the page.
  if (is_given_up(problem)) problem.is_headline = false;
}

/// A headline stands for the other symptoms of its outage, so it has not recovered while one of them is idle.
/// It then counts the same time, and ends without evidence too.
void share_doubt_with_headline(Episode& episode) {
  const auto idle = std::ranges::find_if(episode.problems, [](const Problem& problem) {
    return problem.state == State::unknown && problem.doubt == Doubt::idle && !is_reported(problem);
  });
  if (idle == episode.problems.end() || std::ranges::any_of(episode.problems, is_observed)) return;
  for (auto& headline : episode.problems) {
    if (!headline.is_headline || !has_recovered(headline) || !stands_for(headline, *idle)) continue;
    headline.state = State::unknown;
    headline.doubt = Doubt::idle;
    headline.unconfirmed = idle->unconfirmed;
  }
}

/// A repair must not start an alert. Only the warning about a recurring problem may start between two
/// failures.
void withdraw_if_unsent(Problem& problem, const Policy& policy) {
  if (!is_reported(problem) || !has_recovered(problem) || problem.code->impact == Impact::data) return;
  // A hastened warning is still pending.
  const auto progress =
      problem.wait_reason == WaitReason::lag ? Progress::absent : policy.progress_of(problem);
  const bool has_recurred = problem.lasted - problem.absent < problem.wait;
  if (progress == Progress::firing || (progress == Progress::pending && has_recurred)) return;
  problem.stage = Stage::waiting;
  problem.is_headline = false;
}

/// The two ways in which an alert ends. `is_calm` says whether all problems of the episode have recovered.
bool has_alert_ended(const Episode& episode, const Problem& problem, bool is_calm) {
  if (is_given_up(problem)) return true;
  const bool is_healthy = problem.is_headline ? is_calm : has_recovered(problem);
  const double healthy_for = problem.is_headline ? episode.calm : problem.absent;
  return is_healthy && healthy_for + kJitter >= std::max(problem.code->calm, episode.stay) &&
         problem.lasted >= problem.code->shortest;
}

void note_end(Episode& episode, const Problem& problem, bool is_calm, const Policy& policy) {
  if (problem.is_headline && problem.severity == Severity::critical)
    episode.ended_page = std::make_shared<const Problem>(problem);
  // The symptoms of one outage take turns, which is no recurrence.
  if (!is_calm) return;
  if (policy.progress_of(problem) == Progress::firing) episode.recurrence.note_end_of(problem.code->alert);
  // The next failure continues the clock, but a single failed probe must not raise the alert again.
  episode.failing = std::min(episode.failing, problem.wait);
  episode.blind = std::min(episode.blind, kWaitWhenBlind / 2);
  episode.postponed = 0;
}

void remove_ended(Episode& episode, const Policy& policy) {
  const bool is_calm = std::ranges::all_of(episode.problems, has_recovered);
  const bool was_reported = std::ranges::any_of(episode.problems, is_reported);
  for (auto& headline : episode.problems) {
    if (is_calm || !headline.is_headline) continue;
    // Harm that has an alert of its own must not prolong this one.
    headline.is_headline = std::ranges::any_of(episode.problems, [&headline](const Problem& other) {
      return !has_recovered(other) && (stands_for(headline, other) || !is_reported(other));
    });
  }
  const auto has_ended = [&](const Problem& problem) {
    if (is_reported(problem)) return has_alert_ended(episode, problem, is_calm);
    return has_recovered(problem) || (!was_reported && problem.absent > kRemembered);
  };
  for (const auto& problem : episode.problems) {
    if (is_reported(problem) && has_ended(problem)) note_end(episode, problem, is_calm, policy);
  }
  std::erase_if(episode.problems, has_ended);
  if (was_reported && std::ranges::none_of(episode.problems, is_reported)) episode.stay = 0;
  if (episode.problems.empty() && episode.calm > kRemembered)
    episode.failing = episode.blind = episode.postponed = episode.longest_gap = episode.stay = 0;
}

/// Whether the outage clock has run out for this problem, although it has not lasted without a break.
bool is_due_by_clock(const Episode& episode, const Problem& problem) {
  double wait = problem.wait;
  // A single failover keeps its allowance if another symptom appears for a moment.
  for (const auto& other : episode.problems) {
    if (episode.longest_gap == 0 && is_observed(other) && other.wait_reason != WaitReason::overridden)
      wait = std::max(wait, other.wait);
  }
  if (runs_blind_clock(problem))
    return episode.longest_gap > 0 && episode.blind + episode.failing >= wait + kInterruptedMargin;
  return runs_clock(problem) && episode.failing >= wait + kInterruptedMargin;
}

/// Whether the problem's third occurrence raises its alert. A warning about the whole cluster, such as a
/// quorum at risk, recurs with any of its members, whose own warning is enough.
bool is_due_by_recurrence(const Episode& episode, const Problem& problem) {
  const auto& code = *problem.code;
  const bool applies = code.group == Group::cause
                           ? !code.has_timers_of_page() || code.recurs
                           : code.is_measured() || !problem.labels.get("member").empty();
  // The user's own wait cannot be shortened.
  return applies && problem.wait_reason != WaitReason::overridden && episode.recurrence.is_confirmed();
}

bool is_due_now(const Episode& episode, const Problem& problem) {
  if (problem.awaits_diagnosis) return false;
  if (problem.lasted >= problem.wait || is_due_by_recurrence(episode, problem)) return true;
  if (problem.code->has_timers_of_page() || !counts_occurrences(problem))
    return is_due_by_clock(episode, problem);
  // The failures of two rolling restarts must not add up to a warning.
  return episode.recurrence.length() >= problem.wait ||
         (episode.recurrence.is_repeated() && is_due_by_clock(episode, problem));
}

/// A report of a past event has a fixed period, and a problem without an alert cannot return.
bool has_returned(const Episode& episode, const Code& code) {
  return code.period == 0 && !code.alert.empty() && episode.recurrence.time_since_end_of(code.alert);
}

/// The problems whose alerts might report another problem.
struct Covers {
  const Problem* headline;  ///< of the same episode; null unless it implies that problem
  const Pointers* wider;    ///< the outages that would include the episode
  const Problem* blinding;  ///< may be null
};

/// The only place that hides a problem.
std::optional<HiddenBy> find_cover(const Problem& problem, bool is_due, const Covers& covers,
                                   const Policy& policy) {
  if (problem.is_excused()) return problem.hidden_by;
  const bool is_overdue = problem.lasted >= problem.wait;
  const auto is_in_time = [&](const Problem& other) {
    const bool may_wait = problem.lasted < problem.wait + kWaitForWider;
    // A blindness that returns is diagnosed later than its symptoms.
    if (is_reported(other)) return !is_long_over(other) || (&other == covers.blinding && may_wait);
    return is_observed(other) && is_overdue && may_wait;
  };

  if (const auto* cause = covers.blinding; cause != nullptr && problem.impact == Impact::blind &&
                                           problem.code->inferred && is_in_time(*cause) &&
                                           policy.covers(*cause, *problem.code))
    return HiddenBy::blindness;
  if (covers.headline != nullptr) return HiddenBy::headline;
  const auto includes_it = [&](const Problem* other) {
    return is_in_time(*other) && can_hide(*other, problem, policy);
  };
  if (is_due && std::ranges::any_of(*covers.wider, includes_it)) return HiddenBy::wider_outage;
  return std::nullopt;
}

void choose_headline(Episode& episode, const Episodes& all, const Pointers& wider, const Problem* blinding,
                     const Policy& policy) {
  for (auto& problem : episode.problems) {
    if (!is_observed(problem) || problem.is_headline) continue;
    const auto cover = std::ranges::find_if(episode.problems, [&](const Problem& other) {
      return other.is_headline && can_hide(other, problem, policy);
    });
    const bool is_covered = cover != episode.problems.end();
    if (!is_reported(problem)) {
      const bool is_due = is_due_now(episode, problem);
      const Covers covers{.headline = is_covered ? &*cover : nullptr, .wider = &wider, .blinding = blinding};
      const auto hidden_by = find_cover(problem, is_due, covers, policy);
      if (hidden_by) problem.hidden_by = *hidden_by;
      problem.stage = hidden_by ? Stage::hidden : is_due ? Stage::reported : Stage::waiting;
      if (is_reported(problem)) {
        note_worse_kind(problem, all);
        if (has_returned(episode, *problem.code)) episode.stay = kStayOfReturned;
      }
    }
    if (!is_reported(problem) || is_covered) continue;

    for (auto& other : episode.problems) {
      if (other.is_headline && can_hide(problem, other, policy)) other.is_headline = false;
    }
    problem.is_headline = true;
  }
}

void excuse_problems(Episodes& episodes, const Step& step, const Policy& policy) {
  for (auto& [key, episode] : episodes) {
    for (auto& problem : episode.problems) {
      if (!problem.code->is_measured() || !is_observed(problem) || is_reported(problem)) continue;
      const auto excuse = step.excuse_for(problem, episodes);
      if (!excuse || (excuse->patience && episode.postponed >= *excuse->patience)) continue;
      if (excuse->patience) episode.postponed += step.elapsed;
      problem.hidden_by = excuse->by;
      if (excuse->by == HiddenBy::member) hasten_member_warning(problem, episodes, step.now, policy);
    }
  }
}

}  // namespace

bool will_end_without_evidence(const Problem& problem) {
  return problem.state == State::unknown && is_bounded(problem) && problem.unconfirmed >= kAnnouncedAfter;
}

bool is_repeatedly_blind(const Episode& episode) {
  return episode.blind > 0 && episode.longest_gap > 0 && episode.blind + episode.failing >= kWaitWhenBlind;
}

void expire(Episode& episode, const Policy& policy) {
  episode.failing = episode.blind = episode.stay = 0;
  episode.recurrence = {};
  for (auto& problem : episode.problems) {
    if (reports_lost_data(problem.code->alert)) continue;
    const double wait = policy.wait_of(*problem.code).value_or(problem.code->wait);
    problem.lasted = std::clamp(wait - kReconfirmation, 0.0, problem.lasted);
    if (is_observed(problem)) problem.state = State::unknown;
    problem.stage = Stage::waiting;
    problem.is_headline = false;
  }
}

Labels identity_of(const Problem& problem) {
  Labels out;
  if (problem.target.name.empty()) {
    // A host keeps its clock when it joins or leaves a lost group.
    out = problem.labels;
    out.set("kind", "");
    return out;
  }
  for (const auto name : kIdentityLabels) {
    if (const auto value = problem.labels.get(name); !value.empty()) out.set(name, value);
  }
  return out;
}

Episodes::key_type episode_key(const Problem& problem) {
  const auto group = problem.code->group;
  if (group == Group::cause || group == Group::consumer) return {group, identity_of(problem)};
  if (group != Group::none) return {group, Labels{{"scope", std::string(problem.labels.get("scope"))}}};
  auto labels = identity_of(problem);
  labels.set("code", problem.code->name);
  return {group, std::move(labels)};
}

void advance(Episodes& episodes, Step step, const Policy& policy) {
  for (auto& [key, episode] : episodes) count_time(episode, step.elapsed);
  for (auto& problem : step.observed) {
    auto& episode = episodes[episode_key(problem)];
    add_observation(episode, std::move(problem), step, policy);
  }
  for (auto& [key, episode] : episodes) {
    for (auto& problem : episode.problems) {
      if (problem.state == State::unknown) apply_judgement(problem, episodes, step, policy);
      withdraw_if_unsent(problem, policy);
    }
    share_doubt_with_headline(episode);
    remove_ended(episode, policy);
  }
  std::erase_if(episodes, [](const auto& entry) {
    return entry.second.problems.empty() && entry.second.calm > kRemembered &&
           entry.second.recurrence.empty();
  });

  if (step.excuse_for) excuse_problems(episodes, step, policy);

  // From the widest outage to the narrowest, so that a part never hides the whole.
  Pointers wider;
  std::vector<const Episode*> decided;
  for (const auto group : {Group::service, Group::shards}) {
    const auto whole = episodes.find({group, Labels{{"scope", ""}}});
    if (whole == episodes.end()) continue;
    choose_headline(whole->second, episodes, wider, step.blinding, policy);
    decided.push_back(&whole->second);
    for (const auto& problem : whole->second.problems) wider.push_back(&problem);
  }
  for (auto& [key, episode] : episodes) {
    if (std::ranges::count(decided, &episode) == 0)
      choose_headline(episode, episodes, wider, step.blinding, policy);
  }
  note_further_subjects(episodes, step.now);
  note_worse_extent(episodes, step.elapsed);
}

}  // namespace qw::health
