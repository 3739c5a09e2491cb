#include "daemon/alerting/health/deferral.hpp"

#include <fmt/format.h>

#include "daemon/alerting/health/subject.hpp"
#include "daemon/alerting/health/survey.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

constexpr std::string_view kReasonToDefer =
    "Starting a server or repairing the network can erase the writes of one side.";

std::string word_deferral(const TargetId& target, std::string_view verb, std::string_view alert) {
  return fmt::format("{} {} a split brain, so follow the runbook of {} before you act on this alert. {}",
                     causes::describe(target), verb, alert, kReasonToDefer);
}

}  // namespace

std::string deferral_of(const TargetId& target, const Episodes& episodes) {
  const auto* split = find_problem(episodes, [](const Problem& problem) {
    return problem.code->group == Group::split && problem.state != State::healthy;
  });
  if (split != nullptr) {
    const bool is_suspected = split->code->id == ProblemCode::isolated_leader;
    return word_deferral(target, is_suspected ? "may have" : "has", split->code->alert);
  }
  // The alert of a split that has ended asks for a copy of the stopped side before it rejoins.
  split = find_problem(episodes, [](const Problem& problem) {
    return problem.code->shortest > 0 && problem.stage == Stage::reported;
  });
  return split == nullptr ? "" : word_deferral(target, "had", split->code->alert);
}

Deferrals find_rival_leaders(const Round& cause_series) {
  Deferrals out;
  for (const auto& sample : cause_series.samples) {
    if (sample.series->family->name != metric::kRivalLeader) continue;
    const TargetId target{.system = std::string(label(&sample, "system")),
                          .name = std::string(label(&sample, "target"))};
    out.emplace(target, word_deferral(target, "has", "QuorumwatchSplitBrainAcrossDaemons"));
  }
  return out;
}

std::string_view first_step_of(const Problem& problem, const Deferrals& deferrals) {
  // The report of diverged writes has the split brain's own step.
  if (problem.code->group == Group::split || problem.code->id == ProblemCode::diverged_writes)
    return problem.first_step;
  if (const auto own = deferrals.find(problem.target); own != deferrals.end()) return own->second;
  for (const auto& target : problem.affected) {
    if (const auto found = deferrals.find(target); found != deferrals.end()) return found->second;
  }
  return problem.first_step;
}

bool is_deferral(std::string_view first_step) {
  return first_step.ends_with(kReasonToDefer);
}

}  // namespace qw::health
