#include "daemon/journal/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <span>
#include <tuple>

#include "daemon/base/duration.hpp"
#include "daemon/base/rfc3339.hpp"
#include "daemon/base/stable_sort.hpp"
#include "daemon/base/text.hpp"
#include "daemon/journal/event_json.hpp"
#include "daemon/journal/excerpt.hpp"
#include "daemon/journal/incidents.hpp"
#include "daemon/journal/open_events.hpp"
#include "daemon/journal/timeline_entry.hpp"

namespace qw::journal {
namespace {

/// A report that nobody can read helps nobody. Of each part the newest lines are told, and how many there are
/// besides.
constexpr std::size_t kMostLines = 2000;
/// What flaps would bury all else.
constexpr std::size_t kMostRepeats = 3;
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

std::string target_of(const Event& event) {
  if (event.target.system.empty() && event.target.name.empty()) return "";
  return escape_markdown(event.target.system + " " + event.target.name);
}
/// "**etcd control-plane** 10.0.0.1:2379"
std::string whom(const Event& event) {
  auto out = target_of(event);
  if (!out.empty()) out = "**" + out + "**";
  if (!event.subject.empty()) out += (out.empty() ? "" : " ") + escape_markdown(event.subject);
  return out.empty() ? "quorumwatch" : out;
}
std::string sentence(const Event& event) {
  const auto text = timeline_entry(event).text;
  return text.empty() ? whom(event) : whom(event) + ": " + escape_markdown(text);
}

std::string evidence_of(const Event& event) {
  std::string out;
  for (const auto& [fact, value] : event.evidence) {
    if (is_told_in_words(fact)) continue;
    out += fmt::format("{}{} = {}", out.empty() ? "" : ", ", escape_markdown(fact), escape_markdown(value));
  }
  return out;
}

bool is_of_alerts(Kind kind) {
  return kind == Kind::alert || kind == Kind::delivery || kind == Kind::daemon;
}

class Report {
 public:
  Report(std::vector<Event> events, const ReportOptions& options)
      : events_(std::move(events)), options_(options), gaps_(find_gaps(events_, options)) {
    // Rounds of several targets end in another order than they begin. From here on all points into them.
    if (!std::ranges::is_sorted(events_, {}, &Event::at)) sort_stably(events_, &Event::at);
    for (const auto& event : events_) {
      if (event.kind == Kind::delivery && event.what == "acknowledged") acknowledged_.push_back(&event);
      if (!shown_.empty() && is_superseded(*shown_.back(), event)) shown_.pop_back();
      const bool within = event.at >= options.from && event.at <= options.to;
      if (within && (event.kind == Kind::daemon || is_about(event.target, options.target)))
        shown_.push_back(&event);
    }
    for (const auto& one : find_incidents(events_, options.from, options.to)) {
      if (is_about(one.began->target, options.target)) incidents_.push_back(one);
    }
  }

  std::string write() {
    head();
    summary();
    first_steps();
    sequences();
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

  void head() {
    line("# Incident report\n");
    line("{} to {} UTC ({}), {}.\n", date_time(options_.from), date_time(options_.to),
         spoken(options_.to - options_.from),
         options_.target.empty() ? "all targets" : "target " + escape_markdown(options_.target));
    line(
        "Generated from the quorumwatch journal. Each time is the start of the probe round that detected the "
        "event, by the quorumwatch host's clock. The event may have begun up to one probe interval earlier, "
        "so the order of events less than one interval apart is uncertain.\n");
    if (options_.skipped_lines > 0) {
      line("Corrupt journal lines skipped: {}.\n", options_.skipped_lines);
    }
  }

  /// Whether it is open, over, or over as far as anybody knows.
  std::string state_of(const Incident& one) const {
    if (one.ended) return "ended " + date_time(one.ended->at);
    const bool watched = gaps_.empty() || gaps_.back().to < options_.to;
    return watched ? "**ongoing**" : "unknown: quorumwatch is not running";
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
    sort_stably(all, [](const Incident& one) { return one.ended == nullptr; });
    const auto told = newest(all, what);
    std::vector<Incident> out(told.begin(), told.end());
    sort_stably(out, [](const Incident& one) { return one.began->at; });
    return out;
  }

  void summary() {
    line("## Summary\n");
    std::vector<Incident> wrong;
    for (const auto& one : incidents_) {
      if (!is_of_alerts(one.began->kind)) wrong.push_back(one);
    }
    if (wrong.empty()) {
      line("No lasting problems were observed.\n");
    } else {
      auto rows = newest_incidents(std::move(wrong), "problems");
      sort_stably(rows, [](const Incident& one) {
        return std::pair(one.ended != nullptr, -static_cast<int>(one.began->severity));
      });
      line("| severity | problem | start (UTC) | duration | status |\n|---|---|---|---|---|");
      std::map<About, std::size_t> told;
      std::size_t repeats = 0;
      for (const auto& one : rows) {
        if (++told[about(*one.began)] > kMostRepeats) {
          ++repeats;
          continue;
        }
        const auto until = one.ended ? one.ended->at : options_.to;
        line("| {} | {} | {} | {}{} | {} |", name(one.began->severity), sentence(*one.began),
             date_time(one.began->at), spoken(until - one.began->at), one.ended ? "" : " so far",
             state_of(one));
      }
      if (repeats > 0) line("\nRepeats listed only in the timeline: {}.", repeats);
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
    std::vector<const Event*> firing;
    for (const auto& [began, ended] : incidents_) {
      if (began->kind == Kind::alert && began->what == "firing" && !ended) firing.push_back(began);
    }
    if (firing.empty()) return;
    // Data is lost for as long as two lead, whatever began it.
    std::map<TargetId, WallTime> split;
    for (const auto& [began, ended] : incidents_) {
      if (began->kind == Kind::split_brain && began->severity == Severity::critical && !ended)
        split.emplace(began->target, began->at);
    }
    sort_stably(firing, [&split](const Event* one) {
      const auto since = split.find(one->target);
      return std::pair(-static_cast<int>(one->severity), since == split.end() || one->at < since->second);
    });
    line("## What to do first\n");
    line(
        "These alerts are still firing. Critical alerts come first, starting with those raised during a "
        "split brain.\n");
    for (std::size_t i = 0; i < firing.size() && i < kMostSteps; ++i) {
      const auto& event = *firing[i];
      const auto description = evidence_named(event, "description");
      const auto alert = evidence_named(event, "alertname");
      line("{}. **{}** ({}): {}", i + 1, escape_markdown(alert.empty() ? event.subject : alert),
           name(event.severity), description.empty() ? sentence(event) : escape_markdown(description));
      if (const auto runbook = evidence_named(event, "runbook_url"); !runbook.empty())
        line("   Runbook: {}", escape_markdown(runbook));
    }
    if (firing.size() > kMostSteps) line("\n{} more are listed below.", firing.size() - kMostSteps);
    out_ += '\n';
  }

  void sequences() {
    line("## Events before each loss of leader or quorum\n");
    const auto found = find_sequences(events_, shown_);
    if (found.list.empty()) {
      line("No leader or quorum was lost, or nothing was observed in the preceding 5 minutes.\n");
      return;
    }
    line("Events from all targets are included. An earlier event is not necessarily the cause.\n");
    if (found.left_out > 0)
      line("{} earlier losses of a leader or a quorum are omitted; {}.\n", found.left_out, kAskForLess);
    std::map<About, std::size_t> told;
    for (const auto& [effect, before] : found.list) {
      const auto times = ++told[about(*effect)];
      if (times == kMostRepeats + 1)
        line("* **{}** {}: happened again; further repeats are listed only in the timeline",
             time_of_day(effect->at), whom(*effect));
      if (times > kMostRepeats) continue;
      line("* **{}** {}", time_of_day(effect->at), sentence(*effect));
      for (const auto& one : before) {
        if (one.before == Nanoseconds(0)) {
          line("  * in the same probe round: {}", sentence(*one.event));
        } else {
          line("  * {} earlier{}: {}", spoken(one.before), one.open ? ", ongoing at the time" : "",
               sentence(*one.event));
        }
      }
    }
    out_ += '\n';
  }

  void timeline() {
    line("## Timeline\n");
    if (shown_.empty()) line("No events.");
    std::string day;
    for (const auto* const event : newest(shown_, "events")) {
      if (const auto today = day_of(event->at); today != day) {
        line("{}### {}\n", day.empty() ? "" : "\n", today);
        day = today;
      }
      const auto label = timeline_entry(*event).label;
      const auto change = label.empty() ? "" : fmt::format(" *{}*", label);
      line("* **{}** {}{} {}", time_of_day(event->at), name(event->severity), change, sentence(*event));
      if (const auto evidence = evidence_of(*event); !evidence.empty()) line("  ({})", evidence);
    }
    out_ += '\n';
  }

  /// When an Alertmanager took what had changed at `at`; the first to do so.
  std::string acknowledged(WallTime at) const {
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
    if (!rows.empty()) line("| alert | firing since (UTC) | duration | delivered |\n|---|---|---|---|");
    for (const auto& [began, ended] : rows) {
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
    for (const auto& [began, ended] : newest_incidents(std::move(unknown), "periods")) {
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
  std::vector<Incident> incidents_;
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

bool is_about(const TargetId& target, std::string_view wanted) {
  if (wanted.empty() || wanted == target.name) return true;
  return wanted == target.system + "/" + target.name;
}

std::string write_report(std::vector<Event> events, const ReportOptions& options) {
  return Report(std::move(events), options).write();
}

}  // namespace qw::journal
