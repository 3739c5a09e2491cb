#include "tests/simulator/run.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <boost/json.hpp>

#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/web/api/api_health.hpp"
#include "daemon/web/pages/problems.hpp"
#include "tests/simulator/monitor.hpp"

namespace qw::sim {
namespace {

/// No multiple of a probe interval, so that the samples meet every phase of a round.
int view_interval(const Scenario& scenario) {
  return (2 * scenario.evaluation) + 3;
}

int level_of(std::string_view severity) {
  return severity == "critical" ? 2 : severity == "warning" ? 1 : 0;
}

void sample_views(const replay::RulePlayer& player, Index daemon, int now, Run& into) {
  status::View view;
  view.snapshot = player.series().snapshot();
  view.alerts = status::alerts_of(player.engine(), {});
  view.problems = player.watch().problems();
  status::list_alerts(view);
  view.causes = player.causes();
  view.wall = wall_at(now);
  const auto api = boost::json::parse(*exporting::health_reply(view, {}, "").body);
  const auto alerts = player.engine().alerts(view.wall.time_since_epoch() / std::chrono::milliseconds(1), {});

  for (const auto& round : view.snapshot->rounds) {
    Shown shown{.at = now, .daemon = daemon, .target = round->target.name, .responds = round->success};
    for (const auto& target : api.at("targets").as_array()) {
      if (target.at("name").as_string() != shown.target) continue;
      shown.status = level_of(target.at("state").as_string());
      shown.summary = std::string_view(target.at("summary").as_string());
    }
    for (const auto& alert : alerts) {
      if (!alert->ends_at && !alert->handed_over && alert->labels.get("target") == shown.target)
        shown.firing = std::max(shown.firing, level_of(alert->labels.get("severity")));
    }
    const auto& verdict = player.engine().verdict();
    shown.has_problem = !verdict.problems_of(round->target).empty() || !verdict.problems_of({}).empty();
    for (const auto& derived : view.snapshot->derived) {
      for (const auto& [series, value] : derived->samples) {
        if (series->family->name == metric::kHealth && series->labels.get("target") == shown.target)
          shown.health.emplace(series->labels.get("impact"), value);
        if (series->family->name == "ALERTS" && series->labels.get("target") == shown.target)
          shown.has_problem = true;
      }
    }
    into.views.push_back(std::move(shown));
  }
}

void note_states(const health::Verdict& verdict, std::set<std::string>& into) {
  for (const auto& episodes : verdict.state()) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (problem.stage == health::Stage::reported) into.emplace(problem.code->name);
        if (problem.stage == health::Stage::hidden)
          into.insert(fmt::format("hidden:{}", name(problem.hidden_by)));
      }
    }
  }
}

void note_activities(Monitor::Clusters clusters, Run& into) {
  for (Index i = 0; i < clusters.size(); ++i) {
    const auto activities = clusters[i]->activities();
    for (Index consumer = 0; consumer < activities.size(); ++consumer)
      into.activities[i][consumer].push_back(activities[consumer]);
  }
}

Moment step_all(const Environment& environment, Monitor::Clusters clusters, Monitor::Peers monitors) {
  Moment out;
  for (const auto& cluster : clusters) out.harms.push_back(cluster->step());
  for (Index number = 0; number < monitors.size(); ++number) {
    auto& monitor = *monitors[number];
    monitor.step(monitors);
    const bool is_online = environment.is_online(environment.scenario().daemons[number]);
    out.daemons.push_back({.is_running = monitor.is_running(),
                           .can_deliver = monitor.can_deliver(),
                           .has_changed = monitor.has_changed(),
                           .loses_requests = !is_online ||
                                             environment.has(FaultKind::delivery_error, number) ||
                                             environment.has(FaultKind::delivery_timeout, number),
                           .is_isolated = !is_online || environment.has(FaultKind::daemon_cut_off, number)});
    for (Index i = 0; i < clusters.size(); ++i) {
      const bool is_removed = environment.has(FaultKind::target_removed, i);
      out.daemons.back().sights.push_back(is_removed ? Sight() : clusters[i]->sight_of(number));
      out.daemons.back().sights.back().is_probed = monitor.has_probed(i);
    }
  }
  for (Index i = 0; i < clusters.size(); ++i) {
    const auto sees = [i](const Moment::Daemon& daemon) {
      return daemon.is_running && daemon.sights[i].has_response;
    };
    out.harms[i].set(Harm::unseen, std::ranges::any_of(out.daemons, &Moment::Daemon::is_running) &&
                                       std::ranges::none_of(out.daemons, sees));
    // docs/limits.md: no daemon measures the clock of a single server that its own host's daemon has taken.
    const auto shares_clock = [i](const auto& monitor) { return monitor->probes_only_own_host(i); };
    if (clusters[i]->plan().one_node && std::ranges::any_of(monitors, shares_clock)) {
      for (auto& daemon : out.daemons) daemon.sights[i].decidable.reset(Harm::clock_skew);
    }
  }
  return out;
}

}  // namespace

Run simulate(Scenario scenario) {
  Run run{.scenario = std::move(scenario)};
  Environment environment(run.scenario);
  Receiver receiver;
  std::vector<std::unique_ptr<Cluster>> clusters;
  for (Index i = 0; i < run.scenario.clusters.size(); ++i) clusters.push_back(make_cluster(environment, i));
  std::vector<std::unique_ptr<Monitor>> monitors;
  for (Index i = 0; i < run.scenario.daemons.size(); ++i)
    monitors.push_back(std::make_unique<Monitor>(environment, clusters, i, receiver));

  const int end = run.scenario.repaired_at() + run.scenario.tail;
  run.moments.reserve(static_cast<Index>(end));
  for (const auto& cluster : run.scenario.clusters) run.activities.emplace_back(cluster.consumers().size());
  for (int now = 0; now < end; ++now) {
    environment.set_time(now);
    run.moments.push_back(step_all(environment, clusters, monitors));
    note_activities(clusters, run);
    receiver.flush(now);
    for (Index i = 0; i < monitors.size() && now % view_interval(run.scenario) == 0; ++i) {
      if (!monitors[i]->is_running()) continue;
      sample_views(monitors[i]->player(), i, now, run);
      const auto& verdict = monitors[i]->player().engine().verdict();
      note_states(verdict, run.reached);
      if (run.broken_invariant.empty()) run.broken_invariant = verdict.broken_invariant();
    }
  }
  run.notices = receiver.notices();
  std::ranges::stable_sort(run.notices, {},
                           [](const Notice& notice) { return std::tie(notice.arrived, notice.labels); });
  for (const auto& notice : run.notices) {
    if (notice.is_page && notice.notified != kNever) run.reached.emplace(notice.alert());
  }
  return run;
}

std::set<std::string> all_states() {
  std::set<std::string> out;
  for (const auto& code : health::codes()) out.emplace(code.name);
  for (const auto reason : health::kHiddenByNames) out.insert(fmt::format("hidden:{}", reason));
  return out;
}

std::set<std::string> critical_alerts() {
  std::set<std::string> out;
  const auto shipped = load_rules(config::Config());
  for (const auto& group : shipped.groups) {
    for (const auto& rule : group.rules) {
      if (rules::print_labels_of(*rule).contains("severity=critical"))
        out.insert(rule->name.substr(std::string_view("Quorumwatch").size()));
    }
  }
  return out;
}

std::string_view name_of(Harm harm) {
  static constexpr std::array<std::string_view, kHarms> kNames{"outage",
                                                               "unseen",
                                                               "database_full",
                                                               "locked_writes",
                                                               "shards_degraded",
                                                               "shards_offline",
                                                               "more_shards_offline",
                                                               "split_brain",
                                                               "lost_writes",
                                                               "no_failover",
                                                               "clock_offset",
                                                               "clock_skew",
                                                               "packet_loss",
                                                               "heavy_packet_loss",
                                                               "slow_path",
                                                               "member_down",
                                                               "replica_lag",
                                                               "lost_slot",
                                                               "isolated_leader",
                                                               "consumer_lag",
                                                               "stopped_consumer",
                                                               "hung_consumer",
                                                               "stuck_consumer",
                                                               "slow_consumer"};
  return kNames.at(std::to_underlying(harm));
}

std::string print_timeline(const Run& run) {
  std::multimap<int, std::string> lines;
  for (Index cluster = 0; cluster < run.scenario.clusters.size(); ++cluster) {
    Harms before;
    for (int now = 0; now < run.length(); ++now) {
      auto harms = run.at(now).harms[cluster];
      // The backlogs of habits would fill the timeline.
      if (!run.scenario.clusters[cluster].listed.empty()) harms.reset(Harm::consumer_lag);
      if (std::exchange(before, harms) == harms) continue;
      auto text = fmt::format("truth    c{}{}", cluster, harms == Harms() ? " healthy" : "");
      for (Index number = 0; number < kHarms; ++number) {
        const auto harm = static_cast<Harm>(number);
        for (Index part = 0; part < kMaxParts; ++part) {
          if (!harms.has(harm, part)) continue;
          text += fmt::format(" {}", name_of(harm));
          if (is_of_member(harm) || is_of_consumer(harm)) text += fmt::format(":{}", part);
        }
      }
      lines.emplace(now, text);
    }
  }
  for (const auto& notice : run.notices) {
    const bool is_sent = notice.notified != kNever;
    auto text = fmt::format("{:8} {}",
                            !is_sent         ? "unsent"
                            : notice.is_page ? "page"
                                             : "ticket",
                            notice.alert());
    for (const auto& [label, value] : notice.labels) {
      if (label != "alertname" && label != "severity" && label != "system")
        text += fmt::format(" {}={}", label, value);
    }
    text += fmt::format(", incident {}, raised at {}", notice.incident, notice.began);
    if (notice.ended < run.length())
      text += fmt::format(", {} at {}", notice.has_expired ? "expired" : "resolved", notice.ended);
    if (notice.saw_no_recovery) text += " with no recovery seen";
    lines.emplace(is_sent ? notice.notified : notice.arrived, text);
  }
  std::string out;
  for (const auto& [at, text] : lines) out += fmt::format("{:6}  {}\n", at, text);
  return out;
}

}  // namespace qw::sim
