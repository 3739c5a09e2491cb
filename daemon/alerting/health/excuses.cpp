#include "daemon/alerting/health/excuses.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/subject.hpp"
#include "daemon/alerting/health/waits.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// How long a replica may catch up in total, after outages that have ended without an alert.
constexpr double kWaitForCatchUp = 120;
/// How long a restarted daemon may take to find a cause again.
constexpr double kWaitForDiagnosis = 60;
/// How long heavy packet loss waits for the page about its link.
constexpr double kWaitForLinkPage = 60;

/// The problem of this code with these labels, or null.
auto* find_beside(auto& episodes, ProblemCode code, const Problem& other, Labels labels) {
  Problem wanted;
  wanted.code = &code_of(code);
  wanted.target = other.target;
  wanted.labels = std::move(labels);
  const auto found = episodes.find(episode_key(wanted));
  return found == episodes.end() || found->second.problems.empty() ? nullptr
                                                                   : &found->second.problems.front();
}

auto* find_of_member(auto& episodes, ProblemCode code, const Problem& other, std::string_view scope = {}) {
  return find_beside(episodes, code, other,
                     {{"member", std::string(other.labels.get("member"))}, {"scope", std::string(scope)}});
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

bool awaits_page_of_link(const Sample* symptom, const Code& code, const Diagnosis& diagnosis,
                         const Policy& policy) {
  return code.id == ProblemCode::heavy_packet_loss &&
         std::ranges::any_of(problems_of_cause(symptom, diagnosis), [&](const Problem& cause) {
           return cause.code->id == ProblemCode::link_failing && cause.state == State::failing &&
                  cause.wait_reason != WaitReason::overridden && policy.covers(cause, code);
         });
}

bool is_member_down(const Sample* symptom, const Diagnosis& diagnosis) {
  return is_caused_by_downtime(symptom) &&
         diagnosis.survey->coverage().unreachable.contains(label(symptom, "member"));
}

/// A symptom outlasts its cause, whose alert can then no longer come.
bool is_catching_up(const Sample* symptom, const Problem& problem, const Diagnosis& diagnosis) {
  return problem.code->metric == metric::kReplicationLagSeconds && is_caused_by_downtime(symptom) &&
         std::ranges::none_of(*diagnosis.causes, [&](const causes::Cause& cause) {
           return cause.find(problem.target) != nullptr &&
                  labels_of_cause(cause).get("cause") == label(symptom, "cause");
         });
}

/// A single process has no alert of its own, but the warning about its member.
bool has_warning_of_cause(const Sample* symptom, const Episodes& own, const Diagnosis& diagnosis,
                          const Policy& policy) {
  const auto& warning = code_of(ProblemCode::member_unanswered);
  if (label(symptom, "cause") != name(causes::Kind::process_unresponsive))
    return has_alert_of_cause(symptom, warning, diagnosis, policy);
  return find_problem(own, [&](const Problem& other) {
           return other.code == &warning && is_sent_for(&other, warning, policy);
         }) != nullptr;
}

std::optional<Excuse> excuse_by_cause(const Sample* symptom, const Problem& problem, const Episodes& own,
                                      const Diagnosis& diagnosis, const Policy& policy) {
  if (has_alert_of_cause(symptom, *problem.code, diagnosis, policy)) return Excuse{};
  if (problem.severity == Severity::critical && !is_member_down(symptom, diagnosis)) {
    if (!awaits_page_of_link(symptom, *problem.code, diagnosis, policy)) return std::nullopt;
    return Excuse{.patience = kWaitForLinkPage};
  }
  if (has_warning_of_cause(symptom, own, diagnosis, policy)) return Excuse{};
  return Excuse{.patience = is_catching_up(symptom, problem, diagnosis) ? kWaitForCatchUp : kWaitForCause};
}

bool has_page_of_consumer(const Problem& lag, const Episodes& own, const Policy& policy) {
  const auto pages = own.find({Group::consumer, identity_of(lag)});
  return pages != own.end() && std::ranges::any_of(pages->second.problems, [&](const Problem& page) {
           return is_sent_for(&page, *lag.code, policy);
         });
}

/// After a restart, the alert of a cause continues before a diagnosis has listed its symptoms again.
bool awaits_restored_cause(const Problem& problem, const Diagnosis& diagnosis, const Policy& policy) {
  const auto member = problem.labels.get("member");
  const auto is_concerned = [&](const std::string& witness) {
    return member.empty() ? !diagnosis.survey->select(metric::kMemberUp, "member", witness).empty()
                          : witness == member;
  };
  return !problem.symptom.empty() && find_problem(*diagnosis.episodes, [&](const Problem& cause) {
                                       return cause.warmed_up && cause.state == State::unknown &&
                                              is_sent_for(&cause, *problem.code, policy) &&
                                              std::ranges::any_of(cause.witnesses, is_concerned);
                                     }) != nullptr;
}

bool has_alert_of_status(const Problem& problem, const Episodes& own, const Policy& policy) {
  if (!problem.implied_by) return false;
  if (has_page_of_consumer(problem, own, policy)) return true;
  constexpr std::pair<ConsumerStatus, std::string_view> kRules[] = {
      {ConsumerStatus::poison, "QuorumwatchConsumerPoisoned"},
      {ConsumerStatus::unattended, "QuorumwatchQueueUnattended"},
      {ConsumerStatus::abandoned, "QuorumwatchMessagesAbandoned"}};
  return std::ranges::any_of(kRules, [&](const auto& rule) {
    return problem.implied_by == rule.first && policy.covers(rule.second, problem.labels, *problem.code);
  });
}

bool is_lag_of_unreachable_member(const Problem& lag, const Episodes& own, const Policy& policy) {
  const auto* const member = find_of_member(own, ProblemCode::member_unanswered, lag);
  if (member == nullptr || member->state != State::failing || !policy.covers(*member, *member->code))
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
  index_.clear();
  series_ = std::move(series);
}

Survey::Selection Symptoms::select(std::string_view metric, const TargetId& target,
                                   std::optional<std::string_view> place) {
  if (series_ && index_.empty()) {
    for (const auto& sample : series_->samples) {
      const auto family = sample.series->family->name;
      const auto at = label(&sample, family == metric::kCauseSymptomSeconds ? "member" : "host");
      index_.emplace(Key(family, label(&sample, "system"), label(&sample, "target"), at), &sample);
    }
  }
  Survey::Selection out;
  for (auto next = index_.lower_bound({metric, target.system, target.name, place.value_or("")});
       next != index_.end(); ++next) {
    if (next->first != Key(metric, target.system, target.name, place.value_or(std::get<3>(next->first))))
      break;
    out.push_back(next->second);
  }
  return out;
}

Survey::Selection Symptoms::of(const Problem& problem) {
  if (problem.symptom.empty()) return {};
  // A slot's `member` is the server that has it, whereas its cause lies with its consumer.
  const auto member = problem.labels.get("slot").empty() ? problem.labels.get("member") : "";
  auto out = select(metric::kCauseSymptomSeconds, problem.target, member);
  std::erase_if(out, [&problem](const Sample* sample) { return label(sample, "kind") != problem.symptom; });
  return out;
}

bool has_alert_of_cause(const Sample* symptom, const Code& code, const Diagnosis& diagnosis,
                        const Policy& policy) {
  return std::ranges::any_of(problems_of_cause(symptom, diagnosis),
                             [&](const Problem& cause) { return is_sent_for(&cause, code, policy); });
}

bool is_caused_by_downtime(const Sample* symptom) {
  const auto cause = label(symptom, "cause");
  return cause == name(causes::Kind::process_unresponsive) || cause == name(causes::Kind::host_unreachable);
}

std::optional<Excuse> find_excuse(const Problem& problem, const Episodes& own, const Diagnosis& diagnosis,
                                  const Policy& policy) {
  const bool is_lag = problem.code->metric == metric::kReplicationLagSeconds;
  std::optional<Excuse> out;
  if (has_alert_of_status(problem, own, policy)) return Excuse{.by = HiddenBy::status};
  if (is_lag && is_lag_of_isolated_member(problem, own, diagnosis, policy)) return Excuse{};
  for (const auto* symptom : diagnosis.symptoms->of(problem)) {
    const auto excuse = excuse_by_cause(symptom, problem, own, diagnosis, policy);
    if (excuse && !excuse->patience) return excuse;
    if (excuse) out = excuse;
  }
  if (!out && awaits_restored_cause(problem, diagnosis, policy)) out = Excuse{.patience = kWaitForDiagnosis};
  // The member's warning is hastened only if no cause will report it.
  if (is_lag && is_lag_of_unreachable_member(problem, own, policy))
    return Excuse{.by = out ? HiddenBy::cause : HiddenBy::member};
  return out;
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
