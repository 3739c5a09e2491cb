#include "daemon/alerting/health/problem_alerts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/description.hpp"
#include "daemon/alerting/health/excuses.hpp"
#include "daemon/alerting/health/subject.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

std::string describe_causes_of_lag(const Problem& lag, const Episodes& own, const PlainAlerts& plain) {
  const auto* const offline = find_problem(own, [](const Problem& other) {
    return other.is_firing() && other.code->alert == code_of(ProblemCode::partitions_leaderless).alert;
  });
  const bool rebalances = plain.rebalancing_groups.contains(std::string(lag.labels.get("consumer_group")));
  return fmt::format("{}{}", offline != nullptr ? "The cluster has partitions without a leader. " : "",
                     rebalances ? "The consumer group keeps rebalancing. " : "");
}

std::string describe_causes(const Problem& problem, CauseOf scope, Symptoms& series) {
  std::optional<std::string_view> host;
  if (scope == CauseOf::host) host = problem.labels.get("host");
  if (scope == CauseOf::member) host = problem.host;
  const bool is_of_damage = scope == CauseOf::damage;
  std::set<std::string_view> reasons;
  for (const auto* cause :
       series.select(is_of_damage ? metric::kCauseOfDamageInfo : metric::kCauseInfo, problem.target, host)) {
    if (is_of_damage || label(cause, "cause") != name(causes::Kind::clock_skewed))
      reasons.insert(label(cause, "reason"));
  }
  std::string out;
  for (const auto reason : reasons) out.append(reason).append(" ");
  return out;
}

/// The elections of the targets that have a member behind the same degraded path.
std::string describe_effects(const Problem& loss, const Circumstances& circumstances) {
  const auto is_bad_path = [](const Sample* cause) {
    return label(cause, "cause") == name(causes::Kind::bad_path);
  };
  std::string out;
  for (const auto& [id, target] : *circumstances.subjects) {
    const double count = target.recent_elections;
    if (count < 1 ||
        std::ranges::none_of(circumstances.symptoms->select(metric::kCauseInfo, id, loss.host), is_bad_path))
      continue;
    out += fmt::format("{} has a member behind this path, and had {} in the last 15 minutes. ",
                       causes::describe(id),
                       count == 1 ? "an election" : fmt::format("{:.0f} elections", count));
  }
  return out;
}

std::string host_unless_in_address(const Problem& problem) {
  const auto member = problem.labels.get("member");
  const auto name = member.substr(0, member.rfind(':'));
  return member == problem.host || name == problem.host || name == "[" + problem.host + "]" ? ""
                                                                                            : problem.host;
}

Labels annotations_of(const Problem& problem, const Episode& episode, const Episodes& own,
                      const Circumstances& circumstances) {
  const auto& alert = find_alert(problem.code->alert, problem.code->severity);
  std::string subject;
  if (!problem.target.name.empty()) {
    const auto scope =
        alert.subject.contains("scope") && !alert.text_has_scope ? problem.labels.get("scope") : "";
    subject = fmt::format("{}{}{}: ", causes::describe(problem.target), scope.empty() ? "" : " ", scope);
  }
  Labels out{{"description", subject + describe_problem(episode, problem)},
             {"first_step", shorten(first_step_of(problem, *circumstances.deferrals), kMaxProblemText)}};
  out.set(kResolutionAnnotation, will_end_without_evidence(problem) ? kNoRecoverySeen : "");
  if (alert.details.contains("members")) out.set("members", shorten(problem.members, kMaxProblemText));
  if (alert.details.contains("sides")) out.set("sides", shorten_lines(problem.sides));
  if (alert.details.contains("effects")) out.set("effects", describe_effects(problem, circumstances));
  if (alert.details.contains("host")) out.set("host", host_unless_in_address(problem));
  if (alert.cause == CauseOf::lag) {
    out.set("cause", describe_causes_of_lag(problem, own, circumstances.plain));
  } else if (alert.cause != CauseOf::nothing) {
    out.set("cause", describe_causes(problem, alert.cause, *circumstances.symptoms));
  }
  return out;
}

}  // namespace

std::vector<ProblemAlert> make_alerts(const Episodes& episodes, const Circumstances& circumstances) {
  std::vector<ProblemAlert> out;
  for (const auto& [key, episode] : episodes) {
    for (const auto& problem : episode.problems) {
      if (!problem.is_firing() || problem.code->alert.empty()) continue;
      const auto annotations = annotations_of(problem, episode, episodes, circumstances);
      const double size = problem.value.value_or(seconds(problem.worded - problem.since));
      for (const auto& worsened : problem.notified.alerts) {
        out.push_back(
            {.code = problem.code, .labels = problem.labels, .annotations = annotations, .size = size});
        if (!worsened.empty()) out.back().labels.set(kWorsenedLabel, worsened);
      }
    }
  }
  std::ranges::stable_sort(out, {}, [](const ProblemAlert& alert) { return -alert.size; });
  return out;
}

}  // namespace qw::health
