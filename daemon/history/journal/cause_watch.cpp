#include "daemon/history/journal/cause_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {
namespace {

/// A diagnosis that keeps changing must not fill the journal.
constexpr unsigned kMaxCauseUpdates = 8;
/// Limits on repeated evidence, so that all of it fits into kMaxEvidence.
constexpr std::size_t kMaxTargetLines = 4, kMaxObserved = 5, kMaxAffected = 8;

std::string subject_of_cause(const causes::Cause& cause) {
  if (!cause.member.empty()) return cause.member;
  const auto [first, second] = cause.ends();
  return second.empty() ? std::string(first) : fmt::format("{} and {}", first, second);
}

/// Lists the targets in as many "targets" values as their length requires.
void add_cause_targets(const causes::Cause& cause, Event& event) {
  std::vector<std::string> lines(1);
  for (const auto& affected : cause.affected) {
    const auto name = affected.target.system + "/" + affected.target.name;
    if (!lines.back().empty() && lines.back().size() + 2 + name.size() > kMaxEvidenceText) {
      if (lines.size() == kMaxTargetLines) break;
      lines.emplace_back();
    }
    lines.back() += (lines.back().empty() ? "" : ", ") + name;
  }
  for (auto& line : lines) event.evidence.emplace_back("targets", std::move(line));
}

Event event_of_cause(const causes::Cause& cause, WallTime at) {
  Event event{.at = at,
              .kind = Kind::cause,
              .change = Change::began,
              .severity = cause.critical ? Severity::critical : Severity::warning,
              .target = {},
              .subject = subject_of_cause(cause),
              .what = std::string(causes::name(cause.kind)),
              .text = cause.summary,
              .evidence = {{"since", print_timestamp(cause.since)}}};
  if (!cause.host.empty()) event.evidence.emplace_back("host", cause.host);
  if (!cause.peer.empty()) event.evidence.emplace_back("peer", cause.peer);
  event.evidence.emplace_back(kFaultEvidence, cause.incident);
  if (std::ranges::any_of(cause.affected, &causes::Affected::can_damage))
    event.evidence.emplace_back("can_damage", "1");
  event.evidence.emplace_back("episode", std::to_string(cause.episodes));
  add_cause_targets(cause, event);
  for (const auto& observation : cause.evidence | std::views::take(kMaxObserved))
    event.evidence.emplace_back("observed", observation);
  for (const auto& affected : cause.affected | std::views::take(kMaxAffected)) {
    if (affected.members.empty()) continue;
    event.evidence.emplace_back("members", fmt::format("{}/{}: {}", affected.target.system,
                                                       affected.target.name, name_some(affected.members)));
  }
  make_safe(event);
  return event;
}

bool differs_in(const Event& event, const Event& other, std::string_view evidence) {
  return evidence_named(event, evidence) != evidence_named(other, evidence);
}

}  // namespace

WallTime start_of(const Event& cause) {
  return std::min(cause.at, parse_timestamp(evidence_named(cause, "since")).value_or(cause.at));
}

std::vector<TargetId> targets_of_cause(const Event& cause) {
  std::vector<TargetId> out;
  for (const auto& [fact, value] : cause.evidence) {
    if (fact != "targets") continue;
    for (const auto part : split(value, ',')) {
      const auto target = trim(part);
      if (const auto slash = target.find('/'); slash != std::string_view::npos)
        out.push_back(
            {.system = std::string(target.substr(0, slash)), .name = std::string(target.substr(slash + 1))});
    }
  }
  return out;
}

std::string_view members_of_cause(const Event& cause, const TargetId& target) {
  const auto prefix = fmt::format("{}/{}: ", target.system, target.name);
  for (const auto& [fact, value] : cause.evidence) {
    if (fact == "members" && value.starts_with(prefix)) return std::string_view(value).substr(prefix.size());
  }
  return {};
}

std::string_view fault_of(const Event& cause) {
  const auto id = evidence_named(cause, kFaultEvidence);
  return id.empty() ? evidence_named(cause, "incident") : id;
}

std::optional<Event> CauseWatch::Open::observe(Event now) {
  found = true;
  targets = targets_of_cause(now);
  now.severity = std::max(now.severity, journaled.severity);
  // The next run continues the incident from the journal, so these changes are always written.
  const bool is_due = now.severity > journaled.severity || fault_of(now) != fault_of(journaled) ||
                      differs_in(now, journaled, "episode");
  withheld.reset();
  if (!is_due && now.text == journaled.text && targets == targets_of_cause(journaled)) return std::nullopt;
  if (!is_due && ++updates > kMaxCauseUpdates) {
    withheld = std::move(now);
    return std::nullopt;
  }
  journaled.severity = now.severity;
  journaled.text = now.text;
  journaled.evidence = now.evidence;
  return as_update(std::move(now), "diagnosis");
}

std::vector<Event> CauseWatch::on_causes(const causes::Causes& all, WallTime at) {
  std::vector<Event> events;
  std::set<std::pair<std::string, std::string>> current;
  for (const auto& cause : all) {
    auto event = event_of_cause(cause, at);
    const auto [key, is_first] = current.emplace(event.what, event.subject);
    if (!is_first) continue;
    const auto open = open_.find(*key);
    if (open == open_.end()) {
      open_[*key] = {.journaled = event, .found = true, .targets = targets_of_cause(event)};
      events.push_back(std::move(event));
    } else if (auto update = open->second.observe(std::move(event))) {
      events.push_back(std::move(*update));
    }
  }

  std::erase_if(open_, [&](const auto& entry) {
    const Open& open = entry.second;
    if (!open.found || current.contains(entry.first)) return false;
    if (open.withheld) {
      events.push_back(as_update(*open.withheld, "final"));
      events.back().at = at;
    }
    events.push_back(end_of(open.journaled, at, "the cause is no longer observed"));
    return true;
  });
  return events;
}

void CauseWatch::restore(const Event& began) {
  open_[{began.what, began.subject}].journaled = began;
}

std::vector<Event> CauseWatch::settle(WallTime at, const std::function<bool(const TargetId&)>& is_healthy) {
  std::vector<Event> events;
  std::erase_if(open_, [&](const auto& entry) {
    const Open& open = entry.second;
    if (open.found) return false;
    if (is_healthy) {
      const auto targets = targets_of_cause(open.journaled);
      if (targets.empty() || !std::ranges::all_of(targets, is_healthy)) return false;
    }
    events.push_back(end_of(open.journaled, at, "ended while the daemon was down"));
    return true;
  });
  return events;
}

std::vector<causes::PastEpisode> past_episodes(const std::vector<Event>& recent,
                                               const std::vector<Event>& open, WallTime started) {
  std::vector<causes::PastEpisode> out;
  const auto add = [&out](const Event& began, std::optional<WallTime> ended) {
    const auto id = fault_of(began);
    constexpr std::uint64_t kMaxEpisodes = 1'000'000;
    const auto episodes = std::min(parse_uint64(evidence_named(began, "episode")).value_or(1), kMaxEpisodes);
    if (!id.empty())
      out.push_back({.incident = std::string(id),
                     .episodes = static_cast<unsigned>(episodes),
                     .since = start_of(began),
                     .ended = ended});
  };
  std::map<About, const Event*> begun;
  for (const auto& event : recent) {
    if (event.kind != Kind::cause || event.at >= started) continue;
    if (event.change != Change::ended) begun[about(event)] = &event;
    const auto began = begun.find(about(event));
    if (event.change == Change::ended && began != begun.end()) add(*began->second, event.at);
  }
  for (const auto& event : open) {
    if (event.kind == Kind::cause) add(event, std::nullopt);
  }
  return out;
}

}  // namespace qw::journal
