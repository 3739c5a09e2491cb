#include "daemon/app/commands/once.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <ostream>
#include <span>

#include <ranges>
#include <string>
#include <vector>
#include "daemon/alerting/causes/finder.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/app/commands/find_members.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/commands/round_table.hpp"
#include "daemon/app/commands/signal_tables.hpp"
#include "daemon/app/commands/threshold_table.hpp"
#include "daemon/app/machine_finder.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/unmeasured_signals.hpp"
#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/watch.hpp"
#include "daemon/peers/peer_daemons.hpp"
#include "daemon/targets/target_plan.hpp"
#include "daemon/web/api/api_health.hpp"
#include "daemon/web/server/site.hpp"

namespace qw {
namespace {

Task<void> measure_into(probes::Target& target, Nanoseconds timeout, Round& into) {
  into = co_await target.measure(std::chrono::steady_clock::now() + timeout);
}

bool reads_others(const config::TargetConfig& target) {
  const auto kinds = probes::probe_kinds();
  return (*std::ranges::find(kinds, target.common.system, &probes::ProbeKind::system))->reads_others;
}

/// All at the same time, but for those that read the others; each ends by its own deadline.
Result<std::vector<Round>> measure_all(const std::vector<config::TargetConfig>& configs,
                                       const config::PlacementOptions& placement) {
  const auto peer_api = make_peer_api(placement).value_or(nullptr);
  asio::io_context io(1);
  const SystemClock clock;
  net::Resolver resolver(io.get_executor(), {});
  net::Net net(io.get_executor(), resolver);
  std::vector<std::unique_ptr<probes::Target>> targets;
  std::vector<RoundPtr> others;
  const auto last_rounds = [&others](std::string_view system) {
    auto rounds = others;
    if (system != probes::kAllSystems)
      std::erase_if(rounds, [system](const RoundPtr& round) { return round->target.system != system; });
    return rounds;
  };
  for (const auto& config : configs) {
    auto made =
        make_target(config, {.net = net, .clock = clock, .last_rounds = last_rounds, .peer_api = [&peer_api] {
                               return peer_api;
                             }});
    if (!made) return std::unexpected(made.error().within(config.common.system + " " + config.common.name));
    targets.push_back(std::move(*made));
  }
  std::vector<Round> rounds(targets.size());
  std::string bug;
  async::TaskGroup tasks(io.get_executor(), [&](std::string_view task, const std::string& what) {
    bug = fmt::format("{}: {}", task, what);
  });
  const auto measure = [&](bool readers) {
    for (std::size_t i = 0; i < targets.size(); ++i) {
      if (reads_others(configs[i]) == readers)
        tasks.spawn(targets[i]->id().name, measure_into(*targets[i], configs[i].common.timeout, rounds[i]));
    }
    io.restart();
    while (tasks.size() > 0) io.run_one();
  };
  measure(false);
  others.reserve(rounds.size());
  for (const auto& round : rounds) others.push_back(std::make_shared<const Round>(round));
  measure(true);
  if (!bug.empty()) return fail(ErrorKind::internal, bug);
  return rounds;
}

Machines find_machines(const std::vector<RoundPtr>& rounds, const config::Config& config,
                       std::span<const config::TargetConfig> targets) {
  asio::io_context io(1);
  const SystemClock clock;
  net::Resolver resolver(io.get_executor(), {});
  MachineFinder finder(clock, resolver, nullptr);
  async::TaskGroup tasks(io.get_executor(), [](std::string_view task, const std::string& what) {
    log::error("an internal task failed (this is a bug)", {{"task", std::string(task)}, {"what", what}});
  });
  tasks.spawn("machines", finder.update(rounds, config.causes.hosts, pods_of(targets)));
  while (tasks.size() > 0) io.run_one();
  return *finder.machines();
}

/// "probe failed for 2 of 300 targets: etcd a, redis b"; empty: all did.
std::string silent_ones(const std::vector<Round>& rounds) {
  constexpr std::size_t kMost = 20;
  std::vector<std::string> names;
  for (const auto& round : rounds) {
    if (!round.success) names.push_back(round.target.system + " " + sanitize(round.target.name));
  }
  if (names.empty()) return "";
  return fmt::format("probe failed for {} of {} target{}: {}", names.size(), rounds.size(),
                     rounds.size() == 1 ? "" : "s", name_some(names, kMost));
}

/// Last, so that it is still on the screen.
void print_causes(const causes::Causes& all, std::ostream& out) {
  for (const auto& cause : all) {
    out << "\nCause: " << cause.summary << '\n';
    for (const auto& observation : cause.evidence) out << "  " << observation << '\n';
  }
}

/// Prints the problems that reach the severity of --fail-on, and returns whether there are any.
bool report_failures(const std::vector<journal::ProblemList>& problems, std::string_view fail_on,
                     std::ostream& err) {
  const auto least = journal::severity(fail_on);
  if (!least) return false;
  bool any = false;
  for (const auto& listed : problems | std::views::join) {
    const auto& problem = *listed;
    if (problem.severity < *least) continue;
    err << fmt::format("quorumwatch: {}: {} {}: {}{}{}\n", name(problem.severity), problem.target.system,
                       problem.target.name, problem.subject, problem.subject.empty() ? "" : ": ",
                       problem.text);
    any = true;
  }
  return any;
}

}  // namespace

std::vector<journal::ProblemList> problems_in(const std::vector<Round>& rounds,
                                              const causes::Causes& causes) {
  health::Verdict verdict;
  for (const auto& round : rounds) {
    verdict.on_causes(causes);
    verdict.on_round(round);
  }
  std::map<TargetId, health::Problems> problems;
  for (auto& problem : verdict.problems()) {
    // The daemon gives an election time to finish, but a single round cannot wait.
    if (problem.code->id == ProblemCode::no_leader) problem.entry.may_be_routine = false;
    problems[problem.target].push_back(problem);
  }
  std::vector<journal::ProblemList> out;
  for (const auto& round : rounds) {
    journal::Watch watch;
    watch.follow(verdict);
    watch.on_round(round, problems[round.target]);
    auto& listed = out.emplace_back(watch.problems());
    std::erase_if(listed, [&round](const auto& problem) {
      return problem->target != round.target ||
             (problem->is_brief && problem->severity == journal::Severity::info);
    });
  }
  return out;
}

int run_once(const Flags& flags, const config::Config& config, std::ostream& out, std::ostream& err,
             bool color) {
  const auto found = find_members(config, std::span(&flags.target, flags.target.empty() ? 0 : 1), err);
  if (found.targets.empty() && !found.complete) return 1;
  if (found.targets.empty() && !flags.target.empty()) {
    err << "quorumwatch: " << unknown_target(config, flags.target) << '\n';
    return 2;
  }
  const auto rounds = measure_all(found.targets, config.placement);
  if (!rounds) {
    err << "quorumwatch: " << rounds.error().message() << '\n';
    return rounds.error().kind() == ErrorKind::config ? 2 : 1;
  }
  const auto silent = silent_ones(*rounds);
  const auto causes = causes::find_in(*rounds);
  const auto problems = problems_in(*rounds, causes);
  if (flags.json) {
    for (std::size_t i = 0; i < rounds->size(); ++i)
      out << exporting::round_json((*rounds)[i], exporting::verdict_json((*rounds)[i], problems[i])) << '\n';
  } else {
    std::vector<std::string> notes;
    std::vector<RoundPtr> all;
    for (const auto& round : *rounds) all.emplace_back(RoundPtr(), &round);
    const auto machines = find_machines(all, config, found.targets);
    const auto with_clocks = hosts_with_clocks(all, machines);
    for (std::size_t i = 0; i < all.size(); ++i)
      out << (i == 0 ? "" : "\n") << print_round(*all[i], problems[i], color, notes)
          << print_member_rtts(*all[i], color) << print_threshold_table(*all[i], color)
          << print_unmeasured_signals(*all[i], with_clocks, color, notes);
    const bool many = rounds->size() > 1;
    if (many && !notes.empty()) out << '\n';
    out << print_notes(notes, color);
    for (const auto& advice : machines.advice()) out << '\n' << sanitize(advice, advice.size()) << '\n';
    if (many && !silent.empty()) out << '\n' << silent << '\n';
    print_causes(causes, out);
  }
  out.flush();
  if (report_failures(problems, flags.fail_on, err)) return 3;
  return silent.empty() && found.complete ? 0 : 1;
}

}  // namespace qw
