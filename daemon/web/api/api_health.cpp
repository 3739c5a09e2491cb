#include "daemon/web/api/api_health.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <span>
#include <utility>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/blind_spots.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/unmeasured_signals.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/api/consumer_line.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "daemon/web/pages/cluster.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/incident_state.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/recent_events.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::exporting {
namespace {

struct TargetVerdict {
  TargetId id;
  const Round* round = nullptr;
  bool is_known = false;
  journal::Severity severity = journal::Severity::info;
  health::Impact impact = health::Impact::degraded;
  std::string summary = {};

  const Tuning* tuning() const { return round != nullptr ? round->tuning.get() : nullptr; }
  bool has_problem() const { return severity > journal::Severity::info; }
  std::string_view state() const { return has_problem() ? name(severity) : is_known ? "healthy" : "unknown"; }

  void add(const status::TargetProblems& problems) {
    const auto& worst = *problems.problems.front();
    if (worst.severity <= severity) return;
    severity = worst.severity;
    impact = worst.impact;
    summary = worst.kind == journal::Kind::alert ? worst.title : status::describe(worst);
  }
};

void write_text_or_null(std::string_view text, JsonStream& out) {
  text.empty() ? out.value(nullptr) : out.text(text);
}

void write_verdict(const TargetVerdict& target, JsonStream& out) {
  out.key("state").text(target.state());
  write_text_or_null(target.has_problem() ? name(target.impact) : "", out.key("impact"));
  out.key("summary").text(status::with_host_names(target.tuning(), target.summary));
}

void write_blind_spots(const Round* round, JsonStream& out) {
  const auto spots = round != nullptr ? blind_spots(*round) : std::vector<BlindSpot>();
  out.key("blind_spots").objects(spots, [](const BlindSpot& spot, JsonStream& entry) {
    entry.key("kind").text(spot.id());
    entry.key("title").text(spot.title());
    entry.key("advice").text(spot.advice);
  });
}

void write_refusing_replicas(const TargetVerdict& target, JsonStream& out) {
  if (target.round == nullptr) return;
  for (const auto& reading : target.round->facts->readings) {
    if (reading.family->name == metric::kRefusedWritesTotal && !reading.detail.empty() &&
        !reading.labels.empty())
      out.text(status::with_host_names(target.tuning(), reading.labels.front().second));
  }
}

void write_recent_events(const status::View& view, std::string_view wanted, JsonStream& out) {
  constexpr std::size_t kMaxRecentEvents = 20;
  auto events = status::recent_events(view, kMaxRecentEvents, wanted);
  std::ranges::move(status::ended_problems(view, kMaxRecentEvents, wanted), std::back_inserter(events));
  out.objects(events, [&view](const status::RecentEvent& recent, JsonStream& entry) {
    entry.key("system").text(recent.event->target.system);
    entry.key("target").text(recent.event->target.name);
    entry.key("time").text(format_time(recent.event->at));
    entry.key("age_seconds")
        .value(std::max<Nanoseconds>(view.wall - recent.event->at, {}) / std::chrono::seconds(1));
    entry.key("text").text(recent.text);
  });
}

void write_target_health(const TargetVerdict& target, JsonStream& out) {
  out.key("name").text(target.id.name);
  out.key("system").text(target.id.system);
  write_verdict(target, out);
  write_blind_spots(target.round, out);
  const auto members = target.round != nullptr ? status::cluster_of(*target.round).members
                                               : std::vector<status::ClusterMember>();
  out.key("leaders").array([&] {
    for (const auto& member : members) {
      if (member.leads) out.text(member.name);
    }
  });
  out.key("leader_names").array([&] {
    for (const auto& member : members) {
      if (member.leads) out.text(status::with_host_names(target.tuning(), member.name));
    }
  });
  const auto up = std::ranges::count(members, std::optional(true), &status::ClusterMember::is_up);
  const auto probed = up + std::ranges::count(members, std::optional(false), &status::ClusterMember::is_up);
  // Both are unknown until a member has been probed.
  out.key("members").value(probed > 0 ? boost::json::value(probed) : boost::json::value());
  out.key("members_up").value(probed > 0 ? boost::json::value(up) : boost::json::value());
  out.key("refusing_writes").array([&] { write_refusing_replicas(target, out); });
  write_text_or_null(target.round != nullptr ? describe_unlisted_voters(target.round->facts->warnings) : "",
                     out.key("unlisted_voters"));
}

void write_unmeasured(const Round& round, const status::View& view, JsonStream& out) {
  out.key("unmeasured")
      .objects(unmeasured_signals(round, hosts_with_clocks(view.snapshot->rounds, *view.machines)),
               [](const auto& signal, JsonStream& entry) {
                 entry.key("signal").text(signal.id);
                 entry.key("title").text(signal.title);
                 entry.key("advice").text(signal.advice);
               });
}

void write_worst_consumers(const Round& round, JsonStream& out) {
  const auto all = consumers_of(round.samples);
  const auto worst = std::span(all).first(std::min(all.size(), kMaxConsumerLines));
  out.key("consumers").objects(worst, [](const ConsumerRow& row, JsonStream& entry) {
    const auto line = consumer_line(row);
    entry.key("group").text(line.group);
    entry.key("topic").text(line.topic);
    entry.key("backlog").text(line.backlog);
    entry.key("lag").text(line.lag);
    entry.key("status").text(line.status);
    entry.key("reason").text(line.reason);
  });
  out.key("omitted_consumers").value(all.size() - worst.size());
}

/// Empty if no alert fires.
std::string_view delivery_of_incident(const status::IncidentState& state) {
  if (state.alerts.empty()) return {};
  const auto& alert = *state.alerts.front();
  return alert.suppression == rules::Suppression::none ? alert.delivery
                                                       : rules::suppression_note(alert.suppression);
}

void write_open_incident(const journal::IncidentRecord& incident, const status::View& view, JsonStream& out) {
  const auto state = status::state_of(incident, view);
  out.key("id").text(incident.id);
  out.key("severity").text(name(state.severity));
  out.key("headline").text(incident.headline());
  out.key("targets").array([&] {
    for (const auto& target : incident.targets) out.text(target.name);
  });
  out.key("start").text(format_time(incident.since));
  out.key("duration_seconds").value(incident.duration(view.wall) / std::chrono::seconds(1));
  const auto& period = incident.headline_period;
  out.key("headline_since").text(format_time(period.since));
  write_text_or_null(period.ended ? format_time(*period.ended) : "", out.key("headline_ended"));
  out.key("headline_duration_seconds").value(period.duration(view.wall) / std::chrono::seconds(1));
  out.key("notified").value(incident.alert.has_value());
  out.key("paged").value(incident.has_paged());
  write_text_or_null(incident.alert ? "" : state.disabled_alert(), out.key("disabled_alert"));
  write_text_or_null(delivery_of_incident(state), out.key("delivery"));
  const auto* const alert = state.leading_alert();
  write_text_or_null(alert != nullptr ? std::string_view(alert->description) : "", out.key("description"));
  write_text_or_null(incident.cause(), out.key("cause"));
  write_text_or_null(state.first_step(), out.key("first_step"));
  out.key("path").text(status::path_of(incident));
}

/// Worst first. The entry without a name has the alerts about hosts and about the daemon.
std::vector<TargetVerdict> target_verdicts(const status::View& view, const std::vector<TargetId>& probed) {
  std::map<TargetId, TargetVerdict> all;
  for (const auto& [id, standing] : view.placement) all[id].summary = "another daemon probes this target";
  for (const auto& id : probed) all[id].summary = "not probed yet";
  for (const auto& round : view.snapshot->rounds)
    all[round->target] = {.id = {}, .round = round.get(), .is_known = true};
  for (const auto& problem : status::problems_by_target(view)) all[problem.target].add(problem);
  std::vector<TargetVerdict> out;
  for (auto& [id, target] : all) {
    target.id = id;
    out.push_back(std::move(target));
  }
  std::ranges::stable_sort(out, {}, [](const TargetVerdict& target) {
    return std::pair(-static_cast<int>(target.severity), target.id.name);
  });
  return out;
}

}  // namespace

net::ServerReply health_reply(const status::View& view, const std::vector<TargetId>& probed,
                              std::string_view wanted) {
  auto targets = target_verdicts(view, probed);
  const auto is_other = [wanted](const TargetVerdict& target) {
    return !journal::is_about(target.id, wanted);
  };
  if (!wanted.empty() && std::ranges::all_of(targets, is_other)) {
    std::vector<std::string_view> names;
    names.reserve(targets.size());
    for (const auto& target : targets) names.push_back(target.id.name);
    const auto shown = sanitize(wanted);
    const auto near = nearest(shown, names);
    return net::text_reply(404, fmt::format("unknown target '{}'{}\n", shown,
                                            near ? fmt::format("; did you mean '{}'?", *near) : ""));
  }
  std::erase_if(targets, is_other);
  auto incidents = *view.incidents;
  std::erase_if(incidents, [wanted](const auto& incident) { return !incident.affects(wanted); });

  TargetVerdict overall;
  overall.severity = status::overall_severity(view, wanted);
  std::erase_if(targets, [](const TargetVerdict& target) { return target.id.name.empty(); });
  overall.is_known = std::ranges::all_of(targets, [&](const TargetVerdict& target) {
    return target.is_known || (wanted.empty() && std::ranges::count(probed, target.id) == 0);
  });
  const auto healthy = std::ranges::count(targets, "healthy", &TargetVerdict::state);
  return net::json_reply(
      200, json_object([&](JsonStream& out) {
             out.key("verdict").object([&] {
               out.key("state").text(overall.state());
               out.key("summary").text(fmt::format("{} of {} healthy, {}.", healthy,
                                                   status::count(targets.size(), "target"),
                                                   status::count(incidents.size(), "open incident")));
             });
             write_text_or_null(view.delivery_note, out.key("delivery_note"));
             write_text_or_null(view.heartbeat_note, out.key("heartbeat_note"));
             out.key("configuration_warnings")
                 .objects(view.configuration_warnings,
                          [](const auto& text, JsonStream& entry) { entry.key("text").text(text); });
             out.key("incidents").objects(incidents, [&view](const auto& incident, JsonStream& entry) {
               write_open_incident(incident, view, entry);
             });
             out.key("targets").objects(targets, [&](const TargetVerdict& target, JsonStream& entry) {
               write_target_health(target, entry);
               if (wanted.empty() || target.round == nullptr) return;
               write_unmeasured(*target.round, view, entry);
               write_worst_consumers(*target.round, entry);
             });
             write_recent_events(view, wanted, out.key("recent"));
           }) + '\n');
}

std::string verdict_json(const Round& round, journal::ProblemList problems) {
  status::View view;
  view.problems = std::move(problems);
  TargetVerdict verdict{.id = {}, .is_known = true};
  for (const auto& problem : status::problems_by_target(view)) verdict.add(problem);
  return json_object([&](JsonStream& out) {
    write_verdict(verdict, out);
    write_blind_spots(&round, out);
  });
}

}  // namespace qw::exporting
