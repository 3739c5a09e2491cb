#include "daemon/alerting/health/excuses.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "daemon/alerting/health/subject.hpp"
#include "daemon/alerting/health/waits.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// How long a warning waits for the alert of its cause, so that a cause never produces silence.
constexpr double kWaitForCause = 330;
/// How long heavy packet loss waits for the page about its link.
constexpr double kWaitForLinkPage = 60;

/// The problem of this code about the member of `other`, or null.
auto* find_of_member(auto& episodes, ProblemCode code, const Problem& other, std::string_view scope = {}) {
  Problem wanted;
  wanted.code = &code_of(code);
  wanted.target = other.target;
  wanted.labels = {{"member", std::string(other.labels.get("member"))}, {"scope", std::string(scope)}};
  const auto found = episodes.find(episode_key(wanted));
  return found == episodes.end() || found->second.problems.empty() ? nullptr
                                                                   : &found->second.problems.front();
}

bool is_sent_for(const Problem* reported, const Code& other, const Policy& policy) {
  return reported != nullptr && reported->stage == Stage::reported && policy.covers(*reported, other);
}

std::span<const Problem> problems_of_cause(const Sample* symptom, const Diagnosis& diagnosis) {
  Problem wanted;
  for (const auto& [name, value] : symptom->series->labels) {
    if (name != "system" && name != "target" && name != "member") wanted.labels.set(name, value);
  }
  const auto episode = diagnosis.episodes->find({Group::cause, identity_of(wanted)});
  if (episode == diagnosis.episodes->end()) return {};
  return episode->second.problems;
}

bool has_alert_of_cause(const Sample* symptom, const Code& code, const Diagnosis& diagnosis,
                        const Policy& policy) {
  return std::ranges::any_of(problems_of_cause(symptom, diagnosis),
                             [&](const Problem& cause) { return is_sent_for(&cause, code, policy); });
}

/// The wait of a link's page starts again when further paths change the diagnosis.
bool awaits_page_of_link(const Sample* symptom, const Code& code, const Diagnosis& diagnosis,
                         const Policy& policy) {
  return code.id == ProblemCode::heavy_packet_loss && symptom->value < kWaitForLinkPage &&
         std::ranges::any_of(
             problems_of_cause(symptom, diagnosis),
             [&](const Problem& cause) {
               return cause.code->id == ProblemCode::link_failing && cause.presence == Presence::observed &&
                      cause.wait_reason != WaitReason::overridden && policy.covers(cause, code);
             });
}

/// A symptom outlasts its cause by 2 minutes, in which the cluster recovers.
bool has_cause_ended(const Sample* symptom, const TargetId& target, const causes::Causes& all) {
  return std::ranges::none_of(all, [&](const causes::Cause& cause) {
    return cause.find(target) != nullptr && labels_of_cause(cause).get("cause") == label(symptom, "cause");
  });
}

bool is_explained_by(const Sample* symptom, const Problem& problem, const Episodes& own,
                     const Diagnosis& diagnosis, const Policy& policy) {
  if (has_alert_of_cause(symptom, *problem.code, diagnosis, policy) ||
      awaits_page_of_link(symptom, *problem.code, diagnosis, policy))
    return true;
  // Only a page hides a page, except for the lag and the lost packets of a member that is down.
  const auto cause = label(symptom, "cause");
  const bool is_process = cause == name(causes::Kind::process_unresponsive);
  const bool is_down =
      (is_process || cause == name(causes::Kind::host_unreachable)) && !label(symptom, "member").empty();
  if (problem.severity == Severity::critical && !is_down) return false;

  const auto& warning = code_of(ProblemCode::member_unanswered);
  const auto reports_process = [&](const Problem& other) {
    return other.code == &warning && is_sent_for(&other, warning, policy);
  };
  return symptom->value < kWaitForCause || has_cause_ended(symptom, problem.target, *diagnosis.causes) ||
         (is_process ? find_problem(own, reports_process) != nullptr
                     : has_alert_of_cause(symptom, warning, diagnosis, policy));
}

bool is_lag_of_unreachable_member(const Problem& lag, const Episodes& own, const Policy& policy) {
  const auto* const member = find_of_member(own, ProblemCode::member_unanswered, lag);
  if (member == nullptr || member->presence != Presence::observed || !policy.covers(*member, *member->code))
    return false;
  // The user's own wait cannot be shortened.
  return member->wait_reason != WaitReason::overridden || member->stage == Stage::reported;
}

/// The warning about the link is the only alert that this cause has.
bool is_lag_of_isolated_member(const Problem& lag, const Episodes& own, const Diagnosis& diagnosis,
                               const Policy& policy) {
  const auto* const link = find_of_member(own, ProblemCode::link_down, lag, lag.labels.get("scope"));
  return is_sent_for(link, *lag.code, policy) &&
         std::ranges::any_of(*diagnosis.causes, [&lag](const causes::Cause& cause) {
           return cause.kind == causes::Kind::member_isolated && cause.find(lag.target) != nullptr;
         });
}

}  // namespace

void Symptoms::update(RoundPtr series) {
  if (series == series_) return;
  index_.reset();
  series_ = std::move(series);
}

const std::vector<const Sample*>& Symptoms::of(const Problem& problem) {
  static const std::vector<const Sample*> kNone;
  if (!series_ || problem.symptom.empty()) return kNone;
  if (!index_) {
    index_.emplace();
    for (const auto* sample : Survey(*series_).select(metric::kCauseSymptomSeconds)) {
      (*index_)[{label(sample, "system"), label(sample, "target"), label(sample, "member"),
                 label(sample, "kind")}]
          .push_back(sample);
    }
  }
  // A slot's `member` is the server that has it, whereas its cause lies with its consumer.
  const auto member = problem.labels.get("slot").empty() ? problem.labels.get("member") : "";
  const auto found = index_->find({problem.target.system, problem.target.name, member, problem.symptom});
  return found == index_->end() ? kNone : found->second;
}

std::optional<HiddenBy> find_excuse(const Problem& problem, const Episodes& own, const Diagnosis& diagnosis,
                                    const Policy& policy) {
  const bool is_lag = problem.code->metric == metric::kReplicationLagSeconds;
  if (policy.explain) {
    if (problem.has_status_alert) return HiddenBy::status;
    for (const auto* symptom : diagnosis.symptoms->of(problem)) {
      if (is_explained_by(symptom, problem, own, diagnosis, policy)) return HiddenBy::cause;
    }
  }
  if (is_lag && is_lag_of_unreachable_member(problem, own, policy)) return HiddenBy::member;
  if (is_lag && policy.explain && is_lag_of_isolated_member(problem, own, diagnosis, policy))
    return HiddenBy::cause;
  return std::nullopt;
}

void hasten_member_warning(const Problem& lag, Episodes& own, WallTime now, const Policy& policy) {
  auto* const member = find_of_member(own, ProblemCode::member_unanswered, lag);
  if (member == nullptr || member->stage == Stage::reported || !policy.has_alert(*lag.code) ||
      seconds(now - lag.since) + kLeadOfMemberWarning < lag.wait)
    return;
  member->wait = member->hastened_wait.value_or(member->lasted);
  member->wait_reason = WaitReason::lag;
}

}  // namespace qw::health
