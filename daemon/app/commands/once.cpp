#include "daemon/app/commands/once.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <ostream>
#include <span>

#include <string>
#include <vector>
#include "daemon/alerting/causes/finder.hpp"
#include "daemon/app/commands/find_members.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/commands/round_table.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/watch.hpp"
#include "daemon/peers/peer_daemons.hpp"
#include "daemon/targets/target_plan.hpp"
#include "daemon/web/server/site.hpp"

namespace qw {
namespace {

/// The problems in one probe round that make `once --fail-on` fail: one line for each problem of at least
/// this severity. Severities are those of the status page.
std::vector<std::string> failing_conditions(const Round& round, journal::Severity least) {
  std::vector<std::string> out;
  const auto add = [&](journal::Severity severity, std::string_view subject, std::string_view text) {
    if (severity < least) return;
    out.push_back(fmt::format("{}: {} {}: {}{}{}", name(severity), round.target.system,
                              sanitize(round.target.name), sanitize(subject), subject.empty() ? "" : ": ",
                              sanitize(text, 500)));
  };
  // The daemon gives an election time to finish. One round cannot wait, so a missing leader is critical.
  std::vector<std::string> leaderless;
  for (const auto& row : leaderships_of(round.samples)) {
    const bool is_lock = row.held.has_value();
    if (is_lock || row.absent_seconds.value_or(0) <= 0 || row.in_use == 0.0) continue;
    add(journal::Severity::critical, row.scope, "no leader");
    leaderless.push_back(row.scope);
  }
  journal::Watch watch;
  watch.on_round(round);
  for (const auto& condition : watch.conditions()) {
    if (condition.what == "no_leader" && std::ranges::count(leaderless, condition.subject) > 0) continue;
    add(condition.severity, condition.subject, condition.text);
  }
  return out;
}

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
  for (const auto& config : configs) {
    auto made = make_target(config, {.net = net,
                                     .clock = clock,
                                     .last_rounds = [&others] { return others; },
                                     .peer_api = [&peer_api] { return peer_api; }});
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
bool report_failures(const std::vector<Round>& rounds, std::string_view fail_on, std::ostream& err) {
  const auto least = journal::severity(fail_on);
  if (!least) return false;
  bool any = false;
  for (const auto& round : rounds) {
    for (const auto& line : failing_conditions(round, *least)) {
      err << "quorumwatch: " << line << '\n';
      any = true;
    }
  }
  return any;
}

}  // namespace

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
  if (flags.json) {
    for (const auto& round : *rounds) out << exporting::round_json(round) << '\n';
  } else {
    std::vector<std::string> notes;
    for (const auto& round : *rounds)
      out << (&round == rounds->data() ? "" : "\n") << print_round(round, color, notes);
    const bool many = rounds->size() > 1;
    if (many && !notes.empty()) out << '\n';
    out << print_notes(notes, color);
    if (many && !silent.empty()) out << '\n' << silent << '\n';
    print_causes(causes::find_in(*rounds), out);
  }
  out.flush();
  if (report_failures(*rounds, flags.fail_on, err)) return 3;
  return silent.empty() && found.complete ? 0 : 1;
}

}  // namespace qw
