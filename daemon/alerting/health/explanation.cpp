#include "daemon/alerting/health/explanation.hpp"

#include <fmt/format.h>

#include <cmath>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/effective_thresholds.hpp"

namespace qw::health {
namespace {

std::string_view describe_wait(WaitReason reason) {
  switch (reason) {
    case WaitReason::confirmation:
      break;
    case WaitReason::failover:
      return "because a failover may still end it";
    case WaitReason::still_serving:
      return "because the write check still succeeds";
    case WaitReason::blindness:
      return "because the daemon's own connection may be at fault";
    case WaitReason::starting:
      return "because the daemon may have started before its network";
    case WaitReason::overridden:
      return "as set in rules.overrides";
    case WaitReason::lag:
      return "because this warning replaces the alert about the member's lag";
  }
  return "because a shorter problem is not reported";
}

std::string explain_problem(const Problem& problem, bool names_alert) {
  constexpr std::size_t kMaxLine = 2000;
  const auto subject = problem.target.name.empty() ? "" : causes::describe(problem.target) + ": ";
  auto out =
      fmt::format("  {}\n    {}{}\n", sanitize(subject + problem.text, kMaxLine),
                  names_alert ? fmt::format("{}: ", problem.code->alert) : "", describe_stage(problem));
  if (!problem.members.empty()) out += fmt::format("    {}\n", sanitize(problem.members, kMaxLine));
  if (problem.state != State::failing)
    out += fmt::format("    not observed for {}\n", spoken_duration(problem.absent));
  for (const auto& [source, value] : problem.entry.evidence)
    out += fmt::format("    {}\n", sanitize(fmt::format("{} = {}", source, value), kMaxLine));
  return out;
}

}  // namespace

std::string describe_unconfirmed(WallTime since) {
  return fmt::format(" This is the last known state, unconfirmed since {}.",
                     print_shortest(std::chrono::floor<std::chrono::seconds>(since)));
}

bool is_requested(const TargetId& target, std::string_view requested) {
  return requested.empty() || target.name.empty() || requested == target.name ||
         requested == target.system + "/" + target.name;
}

bool includes_consumer(const Labels& labels, std::string_view requested) {
  if (requested.empty()) return true;
  const auto name = consumer_name(labels.get("consumer_group"), labels.get("topic"));
  return name.empty() || name == requested;
}

std::string describe_wait_origin(const Problem& problem, const Tuning* tuning) {
  if (problem.wait_reason == WaitReason::overridden) return "`for`, set in rules.overrides";
  const auto& no_leader = spec_of(Threshold::no_leader);
  if (problem.code->alert == no_leader.alert && problem.wait_reason == WaitReason::failover) {
    const auto threshold = effective_threshold(tuning, no_leader.threshold);
    if (threshold.value == problem.wait) return fmt::format("{}, {}", no_leader.key, threshold.origin);
  }
  if (problem.wait_reason != WaitReason::confirmation) return std::string(describe_wait(problem.wait_reason));
  if (problem.wait == problem.code->wait) return "built-in default";
  return fmt::format("built-in default of {}, adjusted by the daemon", spoken_duration(problem.code->wait));
}

std::string describe_stage(const Problem& problem) {
  if (problem.is_firing()) return "reported";
  if (problem.stage == Stage::reported) return "due, but " + describe_progress(problem);
  if (problem.stage == Stage::waiting)
    return fmt::format("waiting: it has lasted {:.0f} of {:.0f} s, {}", problem.lasted, problem.wait,
                       describe_wait(problem.wait_reason));
  return fmt::format("hidden: {}", describe_hiding(problem.hidden_by));
}

std::string describe_progress(const Problem& problem) {
  if (problem.progress == Progress::absent) return "the alert of its cause stands for it";
  return fmt::format("the alert waits another {}, in which a cause can fold it",
                     spoken_duration(std::ceil(problem.code->hold - problem.pending_for)));
}

std::string_view describe_hiding(HiddenBy reason) {
  switch (reason) {
    case HiddenBy::headline:
      break;
    case HiddenBy::wider_outage:
      return "a wider outage of the target implies it";
    case HiddenBy::blindness:
      return "the daemon cannot see the cluster, and reports that instead";
    case HiddenBy::cause:
      return "a diagnosed cause explains it";
    case HiddenBy::member:
      return "the member is unreachable, which QuorumwatchMemberUnanswered reports instead";
    case HiddenBy::status:
      return "the alert about the consumer's status implies it";
  }
  return "another alert for the same fault implies it";
}

std::vector<const Problem*> problems_of_alert(std::span<const std::shared_ptr<const Episodes>> state,
                                              std::string_view alert, std::string_view target,
                                              std::string_view consumer) {
  std::vector<const Problem*> out;
  for (const auto& episodes : state) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (problem.stage != Stage::reported && problem.state == State::healthy) continue;
        const bool is_of_alert =
            alert.empty() ? !problem.labels.get("topic").empty() : problem.code->alert == alert;
        if (is_of_alert && is_requested(problem.target, target) &&
            includes_consumer(problem.labels, consumer))
          out.push_back(&problem);
      }
    }
  }
  return out;
}

std::string explain_problems(std::span<const std::shared_ptr<const Episodes>> state, std::string_view alert,
                             std::string_view target, std::string_view consumer) {
  constexpr std::size_t kMaxExplained = 10;
  std::string out;
  std::size_t count = 0;
  for (const auto* problem : problems_of_alert(state, alert, target, consumer)) {
    if (++count <= kMaxExplained) out += explain_problem(*problem, alert.empty());
  }
  if (count > kMaxExplained) out += fmt::format("  ... and {} more\n", count - kMaxExplained);
  return out.empty() ? out : "\nthe problems that the daemon has found:\n" + out;
}

}  // namespace qw::health
