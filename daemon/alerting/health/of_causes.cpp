#include <fmt/format.h>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/words.hpp"

namespace qw::health {
namespace {

/// Loss is confirmed over a longer time than its ratio covers, so the ratio may be 0.
constexpr double kLeastStatedLoss = 0.01;

struct CauseWords {
  std::optional<ProblemCode> code;
  std::string effect;
  std::string first_step;
};

std::string step_for_path(const causes::Cause& cause) {
  if (has_several_paths(cause))
    return "Check the links and routers that these paths share for errors, drops, saturation, or a changed "
           "route or MTU. The status page lists the measurements.";
  const auto [host, peer] = cause.ends();
  const bool is_degraded = cause.kind == causes::Kind::bad_path;
  return fmt::format(
      "Check {} on {}{}{}.{}",
      is_degraded ? "the network interfaces for errors, drops and saturation"
                  : "the latest changes to the firewall, the routes and the MTU",
      host.empty() ? "the quorumwatch host" : host, peer.empty() ? "" : " and ", peer,
      is_degraded ? "" : " If there is a split brain, follow that runbook before you repair the network.");
}

CauseWords words_for(const causes::Cause& cause, bool is_critical, const ClockProfile& clock) {
  using enum causes::Kind;
  const auto& host = cause.host;
  switch (cause.kind) {
    case monitor_isolated:
      return {ProblemCode::monitor_isolated, " Their state is unknown to this daemon.",
              fmt::format("Check from another host whether the clusters are up, then check the network of "
                          "{}. Do not fail over because of this alert.",
                          name_own_host(host))};
    case login_rejected:
    case resolver_failing:
      return {
          is_critical ? ProblemCode::probing_blocked : ProblemCode::probing_at_risk,
          is_critical ? " The state of at least one cluster is unknown." : " Most members are still probed.",
          fmt::format("Check the {}. Do not fail over because of this alert.",
                      cause.kind == login_rejected
                          ? "password or certificate that quorumwatch uses, update it and reload the daemon"
                          : "DNS servers that the quorumwatch host uses")};
    case host_unreachable:
      if (!cause.hosts.empty())
        return {ProblemCode::host_unreachable, "",
                "Check what these hosts share, such as a switch, a power supply or a zone. The status page "
                "lists them all."};
      return {ProblemCode::host_unreachable, "",
              fmt::format("Check whether {} is running and connected, and start it or repair its network. If "
                          "it ran a primary that was replaced manually, keep clients away from it first.",
                          host)};
    case host_partitioned:
      return {ProblemCode::host_partitioned, " Its members may serve stale data.",
              fmt::format("Check the firewall and the routes of {}. Leave it in service, because it may run "
                          "the only primary of a cluster. If there is a split brain, follow that runbook "
                          "before you repair the network.",
                          host)};
    case disk_fault:
      return {is_critical ? ProblemCode::leader_disk_fault : ProblemCode::disk_fault,
              is_critical ? " The leaders on this host may be unable to write." : "",
              fmt::format("Check the free space and the kernel log on {}, and extend the disk if it is full. "
                          "Never delete a WAL or transaction log manually.",
                          host)};
    case link_fault:
    case bad_path:
      return {is_critical ? ProblemCode::link_failing : ProblemCode::link_degraded, "", step_for_path(cause)};
    case clock_skewed:
      return {ProblemCode::clock_skewed, fmt::format(" At this offset, {}.", clock.harm_of_page()),
              fmt::format("Check the time service on {}, for example with `chronyc tracking`. Do not step "
                          "the clock under a running database.",
                          host)};
    case process_unresponsive:
    case member_isolated:
      break;
  }
  return {};
}

/// Each team must find its own targets.
std::string describe_affected(const causes::Cause& cause) {
  std::vector<std::string> targets;
  targets.reserve(cause.affected.size());
  for (const auto& affected : cause.affected) targets.push_back(causes::describe(affected.target));
  return fmt::format("This affects {}.", words::list(std::move(targets), cause.affected.size()));
}

}  // namespace

Labels labels_of_cause(const causes::Cause& cause) {
  Labels out;
  const auto [host, peer] = cause.ends();
  out.set("cause", name(cause.kind == causes::Kind::bad_path ? causes::Kind::link_fault : cause.kind));
  if (!host.empty()) out.set("host", host);
  if (!peer.empty()) out.set("peer", peer);
  if (!cause.hosts.empty()) out.set("kind", has_several_paths(cause) ? "several_paths" : "lost_together");
  return out;
}

std::optional<Problem> problem_of(const causes::Cause& cause, bool is_critical, const ClockProfile& clock) {
  // If one target rejects the login, its own alerts state that.
  if (cause.kind == causes::Kind::login_rejected && cause.affected.size() < 2) return std::nullopt;
  auto wording = words_for(cause, is_critical, clock);
  if (!wording.code) return std::nullopt;
  Problem problem;
  problem.code = &code_of(*wording.code);
  problem.labels = labels_of_cause(cause);
  problem.since = cause.since;
  for (const auto& affected : cause.affected) {
    problem.affected.push_back(affected.target);
    problem.witnesses.insert(affected.members.begin(), affected.members.end());
  }
  problem.text = cause.summary;
  if (cause.loss >= kLeastStatedLoss) {
    problem.figures = {"about " + words::percent(cause.loss)};
    problem.text += fmt::format(" In the last minute, {} of the packets were lost.", problem.figures.front());
  }
  problem.text += fmt::format("{} {}", wording.effect, describe_affected(cause));
  problem.first_step = std::move(wording.first_step);
  problem.impact = problem.code->impact;
  return problem;
}

std::optional<Problem> warning_of_recurring(const Problem& page, const causes::Cause& cause) {
  const bool is_own = page.code->id == ProblemCode::monitor_isolated;
  if (!is_own && page.code->id != ProblemCode::host_partitioned) return std::nullopt;
  const auto host =
      is_own ? name_own_host(page.labels.get("host")) : fmt::format("host {}", page.labels.get("host"));
  auto warning = page;
  warning.code = &code_of(ProblemCode::link_degraded);
  warning.impact = warning.code->impact;
  warning.is_recurring = false;
  warning.text =
      fmt::format("The network connection of {} comes and goes. {}", host, describe_affected(cause));
  warning.first_step =
      fmt::format("Check the network interfaces of {} for errors, drops and saturation.", host);
  return warning;
}

}  // namespace qw::health
