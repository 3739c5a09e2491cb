#include "daemon/alerting/health/folds.hpp"

#include <algorithm>

#include "daemon/alerting/health/subject.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// Clusters need time to recover after the alert of a cause has ended.
constexpr Nanoseconds kRecovery = std::chrono::seconds(150);

/// The symptoms whose cause can stand for the problem.
Survey::Selection symptoms_behind(const Problem& problem, Symptoms& symptoms) {
  using enum ProblemCode;
  const auto id = problem.code->id;
  const auto& system = problem.target.system;
  // These targets have no clients, so the alert about their host is enough.
  const bool is_down_with_host = (id == target_down || id == target_unobserved) &&
                                 (system == "certificates" || system == "clocks" || system == "nodes");
  if (problem.code->hold == 0 && !is_down_with_host) return {};

  const auto member =
      id == monitoring_incomplete ? std::nullopt : std::optional(problem.labels.get("member"));
  auto out = symptoms.select(metric::kCauseSymptomSeconds, problem.target, member);
  std::erase_if(out, [&](const Sample* symptom) {
    const auto kind = label(symptom, "kind");
    if (is_down_with_host) return label(symptom, "cause") != name(causes::Kind::host_unreachable);
    if (id != monitoring_incomplete) return kind != (id == member_unanswered ? "reachability" : "redundancy");
    // Requests that need an unreachable member fail on the other members too.
    const auto reason = problem.labels.get("reason");
    return kind != "visibility" &&
           (kind != "reachability" || (reason != "timeout" && reason != "unavailable"));
  });
  return out;
}

/// The warning about the link of a member that is cut off from its peers stands for the reduced tolerance.
bool is_risk_of_isolated_member(const Problem& risk, const Episodes& own, Symptoms& symptoms,
                                const Policy& policy) {
  const auto is_isolation = [](const Sample* cause) {
    return label(cause, "cause") == name(causes::Kind::member_isolated);
  };
  return risk.code->id == ProblemCode::quorum_at_risk &&
         std::ranges::any_of(symptoms.select(metric::kCauseInfo, risk.target), is_isolation) &&
         find_problem(own, [&](const Problem& link) {
           return link.code->id == ProblemCode::link_down && link.stage == Stage::reported &&
                  link.labels.get("scope") == risk.labels.get("scope") && policy.covers(link, *link.code);
         }) != nullptr;
}

/// After a restart, the alert of a cause continues before a diagnosis has listed its symptoms again.
bool is_under_restored_cause(const Problem& problem, const Diagnosis& diagnosis, const Policy& policy) {
  const auto member = problem.labels.get("member");
  return problem.code->hold > 0 &&
         find_problem(*diagnosis.episodes, [&](const Problem& cause) {
           return cause.warmed_up && cause.state == State::unknown && cause.stage == Stage::reported &&
                  policy.covers(cause, *problem.code) && std::ranges::contains(cause.witnesses, member);
         }) != nullptr;
}

}  // namespace

void Folds::note_causes(const Episodes& episodes, const Policy& policy, SteadyTime now) {
  for (const auto& [key, episode] : episodes) {
    for (const auto& problem : episode.problems) {
      // A single process has no alert of its own, but the warning about its member.
      const bool is_process = problem.code->id == ProblemCode::member_unanswered;
      if (problem.stage != Stage::reported || (!is_process && problem.code->group != Group::cause) ||
          !policy.covers(problem, *problem.code))
        continue;
      const auto& labels = problem.labels;
      reported_[{std::string(is_process ? name(causes::Kind::process_unresponsive) : labels.get("cause")),
                 std::string(labels.get("host")),
                 is_process ? causes::describe(problem.target) : std::string(labels.get("peer"))}] = now;
    }
  }
  std::erase_if(reported_, [now](const auto& entry) { return now - entry.second > kRecovery; });
}

bool Folds::is_reported(const Sample* symptom) const {
  const auto of = [symptom](std::string_view name) { return std::string(label(symptom, name)); };
  const bool is_process = of("cause") == name(causes::Kind::process_unresponsive);
  return reported_.contains(
      {of("cause"), of("host"), is_process ? causes::describe({of("system"), of("target")}) : of("peer")});
}

bool Folds::is_folded(const Problem& problem, const Episodes& own, const Diagnosis& diagnosis,
                      const Policy& policy) const {
  // A warning that an override has made a page is folded only under a page, or while its member is down.
  const bool is_raised = problem.code->hold > 0 && policy.severity_label(*problem.code) == "critical";
  if (!is_raised && is_risk_of_isolated_member(problem, own, *diagnosis.symptoms, policy)) return true;
  if (!is_raised && is_under_restored_cause(problem, diagnosis, policy)) return true;
  return std::ranges::any_of(symptoms_behind(problem, *diagnosis.symptoms), [&](const Sample* symptom) {
    if (is_raised && (!is_caused_by_downtime(symptom) || label(symptom, "member").empty()))
      return has_alert_of_cause(symptom, *problem.code, diagnosis, policy);
    return symptom->value < kWaitForCause || is_reported(symptom);
  });
}

void Folds::advance_alerts(Episodes& episodes, const Diagnosis& diagnosis, const Policy& policy,
                           double elapsed) const {
  for (auto& [key, episode] : episodes) {
    for (auto& problem : episode.problems) {
      if (problem.is_firing()) continue;
      if (problem.stage != Stage::reported || is_folded(problem, episodes, diagnosis, policy)) {
        problem.progress = Progress::absent;
        problem.pending_for = 0;
      } else if (problem.state != State::unknown) {
        // A problem that was stored before a restart may have ended, so only an observation advances its
        // alert.
        if (problem.progress == Progress::pending) problem.pending_for += elapsed;
        // The alert fires in the round that is nearest to the end of the hold.
        const bool is_due = problem.pending_for + elapsed / 2 >= policy.hold_of(*problem.code);
        problem.progress = is_due ? Progress::firing : Progress::pending;
      }
    }
  }
}

}  // namespace qw::health
