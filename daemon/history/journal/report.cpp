#include "daemon/history/journal/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <tuple>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/excerpt.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"

namespace qw::journal {
namespace {

/// A report that nobody can read helps nobody. Of each part the newest lines are told, and how many there are
/// besides.
constexpr std::size_t kMostLines = 2000;
/// What flaps would bury all else.
constexpr std::size_t kMostRepeats = 3;
/// Items of data at risk, in the opening lines.
constexpr std::size_t kMostNamed = 3;
constexpr std::string_view kAskForLess = "select a shorter time range or a single target";

std::string date_time(WallTime time) {
  const auto text = print_timestamp(time);
  return text.substr(0, 10) + " " + text.substr(11, 8);
}
/// To the millisecond.
std::string time_of_day(WallTime time) {
  return print_timestamp(time).substr(11, 12);
}
std::string day_of(WallTime time) {
  return print_timestamp(time).substr(0, 10);
}
std::string spoken(Nanoseconds duration) {
  return spoken_duration(seconds(duration));
}

std::string name_target(const TargetId& target) {
  if (target.system.empty() && target.name.empty()) return "";
  return escape_markdown(target.system + " " + target.name);
}
std::string name_targets(const std::vector<TargetId>& targets) {
  std::vector<std::string> names;
  std::ranges::transform(targets, std::back_inserter(names), name_target);
  return name_some(names);
}
/// "**etcd control-plane** 10.0.0.1:2379"
std::string whom(const Event& event) {
  auto out = name_target(event.target);
  if (!out.empty()) out = "**" + out + "**";
  if (!event.subject.empty()) out += (out.empty() ? "" : " ") + escape_markdown(event.subject);
  return out.empty() ? "quorumwatch" : out;
}
std::string sentence(const Event& event, bool has_ended = false) {
  auto text = timeline_entry(event).text;
  if (has_ended) text = in_past_tense(text);
  if (event.kind == Kind::cause && event.change != Change::ended)
    return "**cause**: " + escape_markdown(text);
  return text.empty() ? whom(event) : whom(event) + ": " + escape_markdown(text);
}

/// An autolink needs no escapes, so the address also works if it is copied from the raw text.
std::string markdown_link(std::string_view url) {
  const auto is_plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view("-._~:/?#[]@!$&'()+,;=%").contains(c);
  };
  const bool is_web = url.starts_with("http://") || url.starts_with("https://");
  return is_web && std::ranges::all_of(url, is_plain) ? fmt::format("<{}>", url) : escape_markdown(url);
}

std::string evidence_of(const Event& event) {
  std::string out;
  for (const auto& [fact, value] : event.evidence) {
    if (is_redundant_evidence(fact) || fact == kUpdate) continue;
    out += fmt::format("{}{} = {}", out.empty() ? "" : ", ", escape_markdown(fact), escape_markdown(value));
  }
  return out;
}

bool concerns(const Event& event, std::string_view wanted) {
  if (is_about(event.target, wanted)) return true;
  return event.kind == Kind::cause &&
         std::ranges::any_of(targets_of_cause(event),
                             [wanted](const TargetId& target) { return is_about(target, wanted); });
}

/// Pending alerts page nobody, and the table of alerts shows the deliveries.
bool is_routine(const Event& event) {
  return (event.kind == Kind::alert && event.what == "pending") ||
         (event.kind == Kind::delivery && event.what == "acknowledged");
}

std::string describe_cause(const IncidentRecord& record) {
  auto out = escape_markdown(record.cause());
  const auto causes = record.headline_causes();
  if (causes.empty()) return out.empty() ? "cause not identified" : out;
  const auto& cause = *causes.front();
  if (const auto observed = evidence_named(cause.diagnosis, "observed"); !observed.empty())
    out += fmt::format(" Evidence: {}.", escape_markdown(cause.ended ? in_past_tense(observed) : observed));
  // It cannot explain what came before it.
  if (const auto delay = cause.since - record.headline_period.since; delay > std::chrono::seconds(10))
    out += fmt::format(" The cause appeared {} into the incident.", spoken(delay));
  return out;
}

bool endangers_data(const Event& event) {
  // Threshold rules report these, so the verdict gives them no impact.
  constexpr std::string_view kDamage[] = {
      "messages_lost",    "truncated",      "canary_lost",         "slot_lost",    "errant",
      "epoch_regression", "events_missing", "events_out_of_order", "without_lock", "takeover"};
  return event.kind != Kind::alert &&
         (impact_of(event) == health::Impact::data || std::ranges::count(kDamage, event.what) > 0);
}

/// The other targets measure the machines and the network.
std::string name_clusters(std::vector<TargetId> targets) {
  std::erase_if(targets, [](const TargetId& id) {
    return id.system == "nodes" || id.system == "clocks" || id.system == "host";
  });
  return targets.empty() ? "none" : name_targets(targets);
}

/// One line of the timeline, with the repeats that follow it and are not listed.
struct TimelineLine {
  const Event* event = nullptr;
  std::size_t repeats = 0;
  WallTime last = {};
};

std::vector<TimelineLine> join_repeats(const std::vector<const Event*>& events) {
  struct Run {
    std::size_t line = 0, length = 0;
  };
  std::map<std::pair<About, Change>, Run> runs;
  std::vector<TimelineLine> out;
  for (const auto* event : events) {
    auto& run = runs[{about(*event), event->change}];
    if (run.length > 0 && event->at - out[run.line].last > kBefore) run.length = 0;
    if (++run.length <= kMostRepeats || event->kind == Kind::daemon) {
      run.line = out.size();
      out.push_back({.event = event, .last = event->at});
    } else {
      ++out[run.line].repeats;
      out[run.line].last = event->at;
    }
  }
  return out;
}

using Records = std::vector<const IncidentRecord*>;

class Report {
 public:
  Report(std::vector<Event> events, const ReportOptions& options)
      : events_(std::move(events)), options_(options), gaps_(find_gaps(events_, options)) {
    // Rounds of several targets end in another order than they begin. From here on all points into them.
    if (!std::ranges::is_sorted(events_, {}, &Event::at)) std::ranges::stable_sort(events_, {}, &Event::at);
    for (const auto& event : events_) {
      if (event.kind == Kind::delivery && event.what == "acknowledged") acknowledged_.push_back(&event);
      if (is_update(event) || is_routine(event)) continue;
      if (!shown_.empty() && is_superseded(*shown_.back(), event)) shown_.pop_back();
      const bool within = event.at >= options.from && event.at <= options.to;
      if (within && (event.kind == Kind::daemon || concerns(event, options.target))) shown_.push_back(&event);
    }
    for (const auto& one : find_incidents(events_, options.from, options.to)) {
      if (concerns(*one.worst, options.target)) incidents_.push_back(one);
    }
    problems_ = find_problems(incidents_, shown_);
  }

  std::string write(const Records& records) {
    head(records);
    first_steps();
    incident_table(records);
    summary();
    timeline();
    alerts();
    unknown();
    gaps();
    return std::move(out_);
  }

 private:
  template <class... Args>
  void line(fmt::format_string<Args...> format, Args&&... args) {
    fmt::format_to(std::back_inserter(out_), format, std::forward<Args>(args)...);
    out_ += '\n';
  }

  void head(const Records& records) {
    line("# Incident report\n");
    if (!records.empty()) {
      // A fault that continues matters most, but a standing warning must not hide a past outage.
      const auto& record = *std::ranges::max(records, {}, [this](const IncidentRecord* incident) {
        const bool is_new_fault = !incident->causes.empty() && incident->since >= options_.from;
        return std::tuple(
            !incident->ended && (incident->worst.severity == Severity::critical || is_new_fault),
            incident->worst.severity, impact_of(incident->worst), incident->since);
      });
      line("* **Incident:** {} ({}, {})", escape_markdown(record.headline()), name(record.worst.severity),
           record.notification());
      line("* **Cause:** {}", describe_cause(record));
      line("* **Start:** {} UTC", date_time(record.headline_period.since));
      line("* **Duration:** {}", describe_duration(record));
      line("* **Affected clusters:** {}", name_clusters(record.targets));
      line("* **Data at risk:** {}\n", describe_risk());
    } else {
      line("No incident was observed.\n");
    }
    line("This report covers {} to {} UTC ({}), {}.{}\n", date_time(options_.from), date_time(options_.to),
         spoken(options_.to - options_.from),
         options_.is_of_one_incident ? "and only this incident"
         : options_.target.empty()   ? "all targets"
                                     : "target " + escape_markdown(options_.target),
         records.size() > 1
             ? fmt::format(" It has {} incidents; the data at risk is that of all of them.", records.size())
             : "");
    if (options_.skipped_lines > 0) {
      line("Corrupt journal lines skipped: {}.\n", options_.skipped_lines);
    }
  }

  /// For an ongoing problem, whose figures may have grown since they were journaled.
  std::string date_if_old(const Event& event) const {
    if (options_.to - event.at < std::chrono::minutes(1)) return "";
    return fmt::format(" (as of {})", format_time_of_day(event.at));
  }

  std::string describe_risk() const {
    std::vector<const Incident*> at_risk;
    std::set<About> seen;
    bool is_incomplete = false;
    for (const auto& problem : problems_ | std::views::reverse) {
      if (endangers_data(*problem.worst) && seen.insert(about(*problem.worst)).second)
        at_risk.push_back(&problem);
      is_incomplete = is_incomplete || problem.began->what.ends_with("silent");
    }
    if (at_risk.empty())
      return is_incomplete ? "none observed, but some members could not be probed" : "none observed";
    std::ranges::stable_sort(at_risk, {}, [](const Incident* problem) {
      return std::pair(-static_cast<int>(problem->worst->severity), problem->worst->what != "unfenced");
    });
    std::string out;
    for (const auto* problem : at_risk | std::views::take(kMostNamed)) {
      out += (out.empty() ? "" : " ") + sentence(*problem->worst, problem->ended != nullptr);
      out += problem->ended == nullptr ? date_if_old(*problem->worst) : "";
      if (!out.ends_with('.')) out += '.';
    }
    if (at_risk.size() > kMostNamed)
      out += fmt::format(" The summary lists {} more.", at_risk.size() - kMostNamed);
    return out;
  }

  bool is_running() const { return gaps_.empty() || gaps_.back().to < options_.to; }

  std::string describe_duration(const IncidentRecord& record) const {
    auto out = describe_period(record.headline_period);
    if (record.headline_period.is_repeated) out += ", one of several occurrences";
    if (record.exceeds_headline())
      out += fmt::format(" (with related problems: {})",
                         describe_period({.since = record.since, .ended = record.ended}));
    return out;
  }

  std::string describe_period(const Period& period) const {
    const auto duration = spoken(period.duration(is_running() ? options_.to : gaps_.back().from));
    if (period.ended) return fmt::format("{}, until {} UTC", duration, date_time(*period.ended));
    return is_running() ? duration + " so far, **ongoing**"
                        : fmt::format("at least {}; quorumwatch is not running", duration);
  }

  void incident_table(const Records& records) {
    if (records.empty()) return;
    line(
        "## Incidents\n\n| ID | severity | incident | cause | start (UTC) | duration "
        "|\n|---|---|---|---|---|---|");
    for (const auto* record : records | std::views::take(kMostLines)) {
      const auto cause = escape_markdown(record->cause());
      line("| {} | {} | {} | {} | {} | {} |", escape_markdown(record->id), name(record->worst.severity),
           escape_markdown(record->headline()), cause.empty() ? "not identified" : cause,
           date_time(record->headline_period.since), describe_duration(*record));
    }
    out_ += '\n';
  }

  /// Whether it is open, over, or over as far as anybody knows.
  std::string state_of(const Incident& one) const {
    if (one.ended && one.ended->change == Change::happened)
      return one.times > 1 ? "last at " + date_time(one.ended->at) : "-";
    if (one.ended) return "ended " + date_time(one.ended->at);
    if (has_recovered(*one.worst)) return "no longer observed, but its alert stays";
    return is_running() ? "**ongoing**" : "unknown: quorumwatch is not running";
  }

  /// The last ones; of how many there were before them it tells.
  template <class T>
  std::span<const T> newest(const std::vector<T>& all, std::string_view what) {
    if (all.size() <= kMostLines) return all;
    line("{} earlier {} are omitted; {}.\n", all.size() - kMostLines, what, kAskForLess);
    return std::span(all).last(kMostLines);
  }

  /// The same of what lasted, in order of time; what is still so is not left out for what is over.
  std::vector<Incident> newest_incidents(std::vector<Incident> all, std::string_view what) {
    if (all.size() <= kMostLines) return all;
    std::ranges::stable_sort(all, {}, [](const Incident& one) { return one.ended == nullptr; });
    const auto told = newest(all, what);
    std::vector<Incident> out(told.begin(), told.end());
    std::ranges::stable_sort(out, {}, [](const Incident& one) { return one.began->at; });
    return out;
  }

  void summary_row(const Incident& one) {
    const auto until = one.ended ? one.ended->at : options_.to;
    auto duration =
        one.began == one.ended ? "-" : spoken(until - one.began->at) + (one.ended ? "" : " so far");
    if (one.times > 1) duration = fmt::format("{} times in {}", one.times, duration);
    // The figures of an open condition are those of its last update.
    const bool dated = one.ended == nullptr && one.worst != one.began;
    line("| {} | {}{} | {} | {} | {} |", name(one.worst->severity),
         sentence(*one.worst, one.ended != nullptr || has_recovered(*one.worst)),
         dated ? fmt::format(" (as of {})", date_time(one.worst->at).substr(11)) : "",
         date_time(one.began->at), duration, state_of(one));
  }

  void summary() {
    line("## Summary\n");
    std::vector<Incident> wrong;
    for (const auto& one : problems_) {
      if (one.began->kind != Kind::alert) wrong.push_back(one);
    }
    if (wrong.empty()) {
      line("No problems were observed.\n");
    } else {
      auto rows = newest_incidents(std::move(wrong), "problems");
      std::ranges::stable_sort(rows, {}, [](const Incident& one) {
        return std::tuple(one.began->kind != Kind::cause, -static_cast<int>(one.worst->severity),
                          one.ended != nullptr);
      });
      line("| severity | problem | start (UTC) | duration | status |\n|---|---|---|---|---|");
      for (const auto& one : rows) summary_row(one);
      out_ += '\n';
    }
    const auto count = [&](Kind kind, std::string_view what) {
      return std::ranges::count_if(shown_, [&](const Event* e) {
        return e->kind == kind && e->what == what && e->change != Change::ended;
      });
    };
    line(
        "Elections: {} planned, {} unplanned, {} of unknown cause, {} failed (an event with several "
        "elections counts once). Alerts that started firing: {}.\n",
        count(Kind::election, "planned"), count(Kind::election, "unplanned"),
        count(Kind::election, "unknown"), count(Kind::election, "failed"), count(Kind::alert, "firing"));
  }

  /// Of the alerts that fire still: the critical ones before the others, and the oldest first.
  void first_steps() {
    constexpr std::size_t kMostSteps = 10;
    std::vector<const Incident*> firing;
    // Data is lost for as long as two lead, whatever began it.
    std::map<TargetId, WallTime> split;
    for (const auto& one : incidents_) {
      if (one.ended) continue;
      if (one.began->kind == Kind::alert && one.began->what == "firing") firing.push_back(&one);
      if (one.began->kind == Kind::split_brain && endangers_data(*one.worst))
        split.emplace(one.began->target, one.began->at);
    }
    if (firing.empty()) return;
    std::ranges::stable_sort(firing, {}, [&split](const Incident* one) {
      const auto since = split.find(one->began->target);
      return std::pair(-static_cast<int>(one->worst->severity),
                       since == split.end() || one->began->at < since->second);
    });
    line("## What to do first\n");
    line(
        "These alerts are still firing. Critical alerts come first, starting with those raised during a "
        "split brain.\n");
    // Alerts that differ only in a label, such as a team's, are one step.
    std::set<std::pair<std::string_view, std::string>> steps;
    for (const auto* one : firing) {
      const auto& event = *one->worst;
      const auto description = evidence_named(event, "description");
      const auto alert = evidence_named(event, "alertname");
      const auto text = description.empty() ? sentence(event) : escape_markdown(description);
      if (!steps.emplace(alert, name_target(event.target) + text).second || steps.size() > kMostSteps)
        continue;
      line("{}. **{}** ({}): {}{}", steps.size(), escape_markdown(alert.empty() ? event.subject : alert),
           name(event.severity), text, description.empty() ? "" : date_if_old(event));
      if (const auto step = evidence_named(event, "first_step"); !step.empty())
        line("   First step: {}", escape_markdown(step));
      if (const auto runbook = evidence_named(event, "runbook_url"); !runbook.empty())
        line("   Runbook: {}", markdown_link(runbook));
    }
    if (steps.size() > kMostSteps) line("\n{} more are listed below.", steps.size() - kMostSteps);
    out_ += '\n';
  }

  void timeline() {
    line("## Timeline\n");
    line("{}", shown_.empty()
                   ? "No events."
                   : "Each time is the start of the probe round that detected the event, by the quorumwatch "
                     "host's clock. The order of events less than one probe interval apart is uncertain.\n");
    std::string day;
    const auto lines = join_repeats(shown_);
    for (const auto& [event, repeats, last] : newest(lines, "events")) {
      if (const auto today = day_of(event->at); today != day) {
        line("{}### {}\n", day.empty() ? "" : "\n", today);
        day = today;
      }
      const auto label = timeline_entry(*event).label;
      const auto change = label.empty() ? "" : fmt::format(" *{}*", label);
      const auto more =
          repeats == 0 ? "" : fmt::format(" (and {} more like this until {})", repeats, time_of_day(last));
      line("* **{}** {}{} {}{}", time_of_day(event->at), name(event->severity), change, sentence(*event),
           more);
      const bool important =
          event->kind == Kind::cause || (event->severity == Severity::critical && event->kind != Kind::alert);
      if (const auto evidence = important ? evidence_of(*event) : ""; !evidence.empty())
        line("  ({})", evidence);
    }
    out_ += '\n';
  }

  /// When an Alertmanager took what had changed at `at`; the first to do so.
  std::string acknowledged(WallTime at) const {
    if (at < options_.from - kBefore) return "not known for an alert from before this report";
    const auto first =
        std::ranges::lower_bound(acknowledged_, at, {}, [](const Event* event) { return event->at; });
    if (first == acknowledged_.end()) return "no";
    return fmt::format("after {} by {}", spoken((*first)->at - at), escape_markdown((*first)->subject));
  }

  void alerts() {
    line("## Alerts and delivery\n");
    std::vector<Incident> fired;
    for (const auto& one : incidents_) {
      if (one.began->kind == Kind::alert && one.began->what == "firing") fired.push_back(one);
    }
    if (fired.empty()) line("No alert fired.");
    const auto rows = newest_incidents(std::move(fired), "alerts");
    if (!rows.empty())
      line("| alert | firing since (UTC) | duration | accepted by Alertmanager |\n|---|---|---|---|");
    for (const auto& [began, ended, worst, times] : rows) {
      line("| {} | {} | {}{} | {} |", whom(*began), date_time(began->at),
           spoken((ended ? ended->at : options_.to) - began->at), ended ? "" : ", still firing",
           acknowledged(began->at));
    }
    out_ += '\n';
    std::vector<const Event*> troubles;
    for (const auto& event : events_) {
      if (event.kind != Kind::delivery || event.what == "acknowledged") continue;
      if (event.at >= options_.from && event.at <= options_.to) troubles.push_back(&event);
    }
    for (const auto* const event : newest(troubles, "delivery problems"))
      line("* **{}** {}", time_of_day(event->at), sentence(*event));
    if (!troubles.empty()) out_ += '\n';
  }

  void unknown() {
    line("## Periods without data\n");
    std::vector<Incident> unknown;
    for (const auto& one : incidents_) {
      const auto& [kind, what] = std::tie(one.began->kind, one.began->what);
      const bool silent = kind == Kind::target && (what == "silent" || what == "member_silent");
      if (silent || (kind == Kind::alert && what == "unknown")) unknown.push_back(one);
    }
    if (unknown.empty()) line("No failed probes were recorded.");
    for (const auto& [began, ended, worst, times] : newest_incidents(std::move(unknown), "periods")) {
      line("* {} to {}: {}", date_time(began->at), ended ? date_time(ended->at) : "now", sentence(*began));
    }
    out_ += '\n';
  }

  void gaps() {
    line("## quorumwatch downtime\n");
    if (gaps_.empty()) line("No downtime was recorded.");
    for (const auto& gap : newest(gaps_, "periods")) {
      line("* {} to {} UTC ({}): {}", date_time(gap.from), date_time(gap.to), spoken(gap.to - gap.from),
           gap.in_order ? "clean shutdown" : "unclean shutdown (crash, kill or host failure)");
    }
  }

  std::vector<Event> events_;
  const ReportOptions& options_;
  std::vector<Gap> gaps_;
  std::vector<const Event*> shown_, acknowledged_;
  std::vector<Incident> incidents_, problems_;
  std::string out_;
};

}  // namespace

std::string escape_markdown(std::string_view text) {
  constexpr std::string_view kMeaningful = "\\`*_[]()<>#!|~&@$";
  const auto safe = sanitize(text, kMaxText);
  std::string out;
  for (std::size_t i = 0; i < safe.size(); ++i) {
    // What would become a link by itself.
    const auto rest = std::string_view(safe).substr(i);
    const bool link = rest.starts_with("://") || (rest.starts_with('.') && out.ends_with("www"));
    if (link || kMeaningful.contains(safe[i])) out += '\\';
    out += safe[i];
  }
  return out;
}

std::string without_markdown(std::string_view report) {
  std::string out;
  for (std::size_t i = 0; i < report.size(); ++i) {
    if (report[i] == '\\' && i + 1 < report.size()) {
      out += report[++i];
      continue;
    }
    const bool is_bullet =
        report.substr(i).starts_with("* ") && (out.ends_with('\n') || out.ends_with("\n  "));
    if (report[i] != '*' || is_bullet) out += report[i];
  }
  return out;
}

bool is_about(const TargetId& target, std::string_view wanted) {
  if (wanted.empty() || wanted == target.name) return true;
  return wanted == target.system + "/" + target.name;
}

std::vector<const IncidentRecord*> incidents_in(const IncidentIndex& index, const ReportOptions& options) {
  auto out = index.list();
  std::erase_if(out, [&options](const IncidentRecord* record) {
    return record->since > options.to || record->ended.value_or(options.to) < options.from ||
           !record->affects(options.target);
  });
  return out;
}

std::string write_report(std::vector<Event> events, const IncidentIndex& index,
                         const ReportOptions& options) {
  return Report(std::move(events), options).write(incidents_in(index, options));
}

std::string write_report(IncidentDetails incident, WallTime now) {
  ReportOptions options;
  options.from = std::ranges::fold_left(incident.events | std::views::transform(&Event::at),
                                        incident.record.since, std::ranges::min);
  options.to = incident.record.ended.value_or(now);
  options.is_of_one_incident = true;
  return Report(std::move(incident.events), options).write({&incident.record});
}

}  // namespace qw::journal
