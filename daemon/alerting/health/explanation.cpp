#include "daemon/alerting/health/explanation.hpp"

#include <fmt/format.h>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"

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
  }
  return "because a shorter problem is not reported";
}

std::string describe_stage(const Problem& problem) {
  if (problem.stage == Stage::reported) return "reported";
  if (problem.stage == Stage::waiting)
    return fmt::format("waiting: it has lasted {:.0f} of {:.0f} s, {}", problem.lasted, problem.wait,
                       describe_wait(problem.wait_reason));
  if (problem.hidden_by == HiddenBy::blindness)
    return "hidden: the daemon cannot see the cluster, and reports that instead";
  return problem.hidden_by == HiddenBy::headline ? "hidden: another alert for the same fault implies it"
                                                 : "hidden: a wider outage of the target implies it";
}

std::string explain_problem(const Problem& problem) {
  constexpr std::size_t kMaxLine = 2000;
  const auto subject = problem.target.name.empty() ? "" : causes::describe(problem.target) + ": ";
  auto out =
      fmt::format("  {}\n    {}\n", sanitize(subject + problem.text, kMaxLine), describe_stage(problem));
  if (problem.presence != Presence::observed)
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

std::string explain_problems(std::span<const std::shared_ptr<const Episodes>> state, std::string_view alert) {
  constexpr std::size_t kMaxExplained = 10;
  std::string out;
  std::size_t count = 0;
  for (const auto& episodes : state) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (problem.stage != Stage::reported && problem.presence == Presence::recovered) continue;
        if (problem.code->alert == alert && ++count <= kMaxExplained) out += explain_problem(problem);
      }
    }
  }
  if (count > kMaxExplained) out += fmt::format("  ... and {} more\n", count - kMaxExplained);
  return out.empty() ? out : "\nthe problems that the daemon has found:\n" + out;
}

}  // namespace qw::health
