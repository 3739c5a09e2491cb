#include "daemon/app/commands/replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ostream>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/alerting/notify/simulated_delivery.hpp"
#include "daemon/alerting/pipeline/backlog_checks.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/commands/replay_json.hpp"
#include "daemon/app/commands/suggest.hpp"
#include "daemon/app/commands/text_table.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/recording/files.hpp"
#include "daemon/history/replay/replay.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

using replay::Fired;
using replay::Span;

std::string time_of(WallTime time) {
  return print_shortest(std::chrono::floor<std::chrono::seconds>(time));
}
std::string length_of(const Fired& fired, const Span& span) {
  return spoken_duration(seconds(fired.lasted(span.to)));
}
std::vector<Cell> cells_of(const Fired& fired, const Span& span) {
  return {sanitize(fired.subject), fmt::format("{} {}", fired.target.system, sanitize(fired.target.name)),
          time_of(fired.from), fired.to ? time_of(*fired.to) : "ongoing", length_of(fired, span)};
}

void print_fired(const std::vector<Fired>& now, const std::optional<std::vector<Fired>>& then,
                 const Span& span, std::ostream& out) {
  std::vector<Cell> header{"ALERT", "TARGET", "FROM", "TO", "DURATION"};
  if (then) header.emplace_back("FIRED ORIGINALLY");
  TextTable table(std::move(header));
  for (const auto& fired : now) {
    auto row = cells_of(fired, span);
    if (then) {
      const auto* same = find_same(fired, *then, replay::kSlack);
      row.emplace_back(same ? fmt::format("{}, {}", time_of(same->from), length_of(*same, span)) : "no");
    }
    table.add(std::move(row));
  }
  if (table.size() > 0) out << table.print(false);
  if (!then) return;
  TextTable gone({"FIRED ORIGINALLY, NOT IN REPLAY", "TARGET", "FROM", "TO", "DURATION"});
  for (const auto& fired : *then) {
    if (!find_same(fired, now, replay::kSlack)) gone.add(cells_of(fired, span));
  }
  if (gone.size() > 0) out << '\n' << gone.print(false);
}

/// Prints one line for each request to Alertmanager.
replay::OnAlerts request_printer(const notify::Options& options, const Flags& flags, std::ostream& out) {
  const auto print = [&out](WallTime at, const std::string& body) {
    out << fmt::format(R"({{"at":"{}","alerts":{}}})", format_time(at), body) << '\n';
  };
  auto delivery = std::make_shared<notify::SimulatedDelivery>(
      options, notify::recorded_transport(flags.undelivered, print));
  const auto is_dropped = [options](Labels labels) { return !options.dress(labels); };
  return [delivery, is_dropped](const std::vector<AlertPtr>& alerts, WallTime at, Pipeline* started) {
    if (started != nullptr) {
      delivery->restart(backlog_checks(*started));
      started->engine().verdict().policy().is_dropped = is_dropped;
    }
    delivery->publish(alerts, at);
  };
}

void print_cause_events(const std::vector<journal::Event>& events, std::ostream& out) {
  TextTable table({"CAUSE", "FROM", "TO", "SUMMARY"});
  for (const auto& cause : journal::find_incidents(events, WallTime::min(), WallTime::max())) {
    table.add({cause.began->what, time_of(cause.began->at),
               cause.ended != nullptr ? time_of(cause.ended->at) : std::string("ongoing"),
               cause.worst->text});
  }
  if (table.size() > 0) out << '\n' << table.print(false);
}

/// What the status page and the report would have shown.
void print_problems(std::vector<journal::Event> events, std::ostream& out) {
  std::ranges::stable_sort(events, {}, &journal::Event::at);
  std::vector<const journal::Event*> all;
  all.reserve(events.size());
  for (const auto& event : events) all.push_back(&event);
  TextTable table({"SEVERITY", "TARGET", "FROM", "TO", "PROBLEM"});
  for (const auto& problem :
       journal::find_problems(journal::find_incidents(events, WallTime::min(), WallTime::max()), all)) {
    const auto& worst = *problem.worst;
    if (worst.severity == journal::Severity::info) continue;
    auto text = sanitize(worst.subject.empty() ? worst.text : worst.subject + ": " + worst.text);
    if (problem.times > 1) text += fmt::format(" ({} times)", problem.times);
    table.add({std::string(name(worst.severity)),
               fmt::format("{} {}", worst.target.system, sanitize(worst.target.name)),
               time_of(problem.began->at),
               problem.ended != nullptr ? time_of(problem.ended->at) : std::string("ongoing"), text});
  }
  if (table.size() > 0) out << '\n' << table.print(false);
}

void print_unrecorded(const replay::Unrecorded& unrecorded, std::ostream& out) {
  if (unrecorded.empty()) return;
  out << "\nThese alerts cannot be replayed, because they read metrics that are not recorded:";
  for (const auto& [alert, metric] : unrecorded) out << ' ' << sanitize(alert);
  out << '\n';
}

void print_sums(const std::vector<Fired>& now, const Span& span, std::ostream& out) {
  std::map<std::string, std::pair<int, Nanoseconds>> sums;
  for (const auto& fired : now) {
    auto& [count, time] = sums[fired.alert];
    ++count;
    time += fired.lasted(span.to);
  }
  TextTable table({"RULE", "FIRED", "TOTAL DURATION"});
  for (const auto& [alert, sum] : sums)
    table.add({sanitize(alert), fmt::format("{} time{}", sum.first, sum.first == 1 ? "" : "s"),
               spoken_duration(seconds(sum.second))});
  if (table.size() > 0) out << '\n' << table.print(false);
}

/// The alerts that fire in only one of the two, or for longer in one.
void print_differences(const std::vector<Fired>& first, const std::vector<Fired>& second, const Span& span,
                       std::ostream& out) {
  TextTable table({"ALERT", "TARGET", "FROM", "TO", "DURATION", "FIRES"});
  const auto add = [&](const std::vector<Fired>& all, const std::vector<Fired>& others,
                       std::string_view with) {
    for (const auto& fired : all) {
      if (find_same(fired, others, Nanoseconds(0))) continue;
      auto row = cells_of(fired, span);
      row.emplace_back(with);
      table.add(std::move(row));
    }
  };
  add(second, first, "only with --compare");
  add(first, second, "only without --compare");
  out << (table.size() > 0 ? table.print(false) : "Both rule sets fire the same alerts.\n");
}

int print_suggestions(const Replayer& play, const replay::Tunings& tunings, std::ostream& out,
                      std::ostream& err) {
  const auto text = suggest_thresholds(play, tunings);
  if (!text) {
    err << fmt::format("quorumwatch: {}\n", text.error().message());
    return 1;
  }
  out << *text << std::flush;
  return out ? 0 : 1;
}

/// `since` and `now` bound the requested time range. Empty if the recording covers its start.
std::string describe_short_recording(const Span& span, WallTime since, WallTime now) {
  if (!span.from || *span.from - since < replay::kSlack) return "";
  return fmt::format(
      "The recording reaches back only {} of the requested {}. The daemon keeps at most "
      "`recording.max_bytes`.\n",
      spoken_duration(seconds(now - *span.from)), spoken_duration(seconds(now - since)));
}

bool load(const std::vector<std::string>& files, std::vector<rules::RuleGroup>& into, std::ostream& err) {
  auto loaded = load_rules(files);
  for (const auto& problem : loaded.problems) err << problem.print() << '\n';
  into = std::move(loaded.groups);
  return loaded.problems.empty();
}

}  // namespace

int replay_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  const auto state = flags.target.empty() ? state_folder(flags.storage_path) : flags.storage_path;
  if (flags.target.empty() && state.empty()) {
    err << "quorumwatch: replay needs a FILE written by `quorumwatch record`, or the daemon's --storage.path "
           "(/var/lib/quorumwatch for the systemd service)\n";
    return kBadUsage;
  }
  if (flags.suggest && !flags.compare.empty()) {
    err << "quorumwatch: --suggest cannot be combined with --compare\n";
    return kBadUsage;
  }
  if (flags.json && (flags.suggest || !flags.compare.empty())) {
    err << "quorumwatch: --output=json cannot be combined with --suggest or --compare\n";
    return kBadUsage;
  }
  if ((flags.sends && !flags.json) || (!flags.undelivered.empty() && !flags.sends)) {
    err << "quorumwatch: --sends needs --output=json, and --undelivered needs --sends\n";
    return kBadUsage;
  }
  Inputs inputs;
  if (!read_inputs(flags, inputs)) return kBadUsage;
  std::vector<rules::RuleGroup> compared;
  if (!flags.rules.empty() && !load(flags.rules, inputs.rules, err)) return kBadUsage;
  if (!flags.compare.empty() && !load(flags.compare, compared, err)) return kBadUsage;
  if (inputs.rules.empty()) {
    err << "quorumwatch: no rules to evaluate; pass --rules, or a --config.file that loads rules\n";
    return kBadUsage;
  }
  std::vector<std::vector<rules::RuleGroup>> tried{std::move(inputs.rules)};
  if (!compared.empty()) tried.push_back(std::move(compared));

  ReplayedAlerts replayed;
  replay::OnAlerts on_alerts;
  if (flags.sends) {
    auto options = notify_options(inputs.config);
    if (!options) {
      err << fmt::format("quorumwatch: {}\n", options.error().message());
      return kBadUsage;
    }
    on_alerts = request_printer(*options, flags, out);
  } else if (flags.json) {
    on_alerts = [&replayed](const auto& alerts, WallTime at, const Pipeline*) {
      replayed.observe(alerts, at);
    };
  }

  const SystemClock clock;
  const std::chrono::hours by_default(flags.suggest ? 7 * 24 : 1);
  const auto started = clock.wall();
  const auto since = flags.target.empty() ? started - flags.since.value_or(by_default) : WallTime();
  const auto read = [&](recording::Reader& into) {
    return flags.target.empty() ? read_directory(recording::recording_directory(state), since, into)
                                : recording::read_file(flags.target, into);
  };
  std::string shortfall;
  const auto play = [&](const replay::Tunings& tunings, const replay::OnRound& on_round) {
    auto result =
        replay::play(read, since, tried, settings_of(inputs.config, ""), {}, tunings, on_round, on_alerts);
    if (result && flags.target.empty()) shortfall = describe_short_recording(result->span, since, started);
    return result;
  };
  if (flags.suggest) {
    const int status = print_suggestions(play, replay::tunings_without_discovery(inputs.config), out, err);
    if (!shortfall.empty()) out << "# " << shortfall << std::flush;
    return status;
  }
  const auto played = play(replay::tunings_without_discovery(inputs.config), {});
  if (!played) {
    err << fmt::format("quorumwatch: {}\n", played.error().message());
    return 1;
  }
  const auto& [span, fired, unrecorded, outcome, cause_events, events, failed_rules] = *played;
  if (outcome.skipped > 0) {
    err << fmt::format("quorumwatch: {} line{} of the recording cannot be read: {}\n", outcome.skipped,
                       outcome.skipped == 1 ? "" : "s", outcome.problem);
  }
  if (outcome.cuts > 0) {
    err << fmt::format(
        "quorumwatch: the recording is truncated or damaged {}{}; probe rounds are missing\n",
        outcome.first_cut_after ? "after " + time_of(*outcome.first_cut_after) : "at its start",
        outcome.cuts > 1 ? fmt::format(", and in {} more places", outcome.cuts - 1) : "");
  }
  if (span.rounds == 0) {
    err << "quorumwatch: the recording has no data for that time range\n";
    return 1;
  }
  for (const auto& [rule, error] : failed_rules) {
    err << fmt::format("quorumwatch: the result is incomplete, because the rule {} failed: {}\n",
                       sanitize(rule), sanitize(error, 500));
  }
  if (flags.json) {
    replayed.print(out);
    return out.flush() && failed_rules.empty() ? 0 : 1;
  }
  out << fmt::format("{} probe round{} of {} target{}, {} to {}\n\n", span.rounds,
                     span.rounds == 1 ? "" : "s", span.targets.size(), span.targets.size() == 1 ? "" : "s",
                     time_of(*span.from), time_of(span.to));
  const auto& now = fired.front();
  if (fired.size() > 1) {
    print_differences(now, fired[1], span, out);
  } else {
    std::optional<std::vector<Fired>> then;
    if (!state.empty()) {
      auto raised = replay::raised_then(journal_folder(state), span);
      if (!raised) {
        err << fmt::format("quorumwatch: {}\n", raised.error().message());
        return 1;
      }
      then = std::move(*raised);
    }
    if (now.empty()) out << "No alert fires.\n";
    print_fired(now, then, span, out);
    print_sums(now, span, out);
    print_cause_events(cause_events, out);
    if (events.size() >= replay::kMaxEvents)
      err << "quorumwatch: there are too many events; later problems are not listed\n";
    print_problems(events, out);
  }
  print_unrecorded(unrecorded, out);
  if (!shortfall.empty()) out << '\n' << shortfall;
  return out.flush() && failed_rules.empty() ? 0 : 1;
}

}  // namespace qw
