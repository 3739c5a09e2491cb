#include "daemon/journal/cause_watch.hpp"

#include <set>

#include "daemon/base/rfc3339.hpp"
#include "daemon/journal/event_json.hpp"
#include "daemon/journal/open_events.hpp"

namespace qw::journal {
namespace {

Event event_of_cause(const causes::Cause& cause, WallTime at) {
  Event event{.at = at,
              .kind = Kind::cause,
              .change = Change::began,
              .severity = causes::is_critical(cause.kind) ? Severity::critical : Severity::warning,
              .target = {},
              .subject = cause.member.empty() ? cause.host : cause.member,
              .what = std::string(causes::name(cause.kind)),
              .text = cause.summary,
              .evidence = {{"since", print_timestamp(cause.since)}}};
  if (!cause.host.empty()) event.evidence.emplace_back("host", cause.host);
  std::string targets;
  for (const auto& affected : cause.affected) {
    const auto name = (targets.empty() ? "" : ", ") + affected.target.system + "/" + affected.target.name;
    if (targets.size() + name.size() <= kMaxEvidenceText) targets += name;
  }
  event.evidence.emplace_back("targets", std::move(targets));
  for (const auto& observation : cause.evidence) event.evidence.emplace_back("observed", observation);
  make_safe(event);
  return event;
}

}  // namespace

std::vector<Event> CauseWatch::on_causes(const causes::Causes& all, WallTime at) {
  std::vector<Event> events;
  std::set<std::pair<std::string, std::string>> current;
  for (const auto& cause : all) {
    auto event = event_of_cause(cause, at);
    const auto key = *current.emplace(event.what, event.subject).first;
    const auto [open, is_new] = open_.try_emplace(key, Open{.began = event});
    open->second.found = true;
    if (is_new) events.push_back(std::move(event));
  }
  std::erase_if(open_, [&](const auto& one) {
    if (!one.second.found || current.contains(one.first)) return false;
    events.push_back(end_of(one.second.began, at, "the cause is no longer observed"));
    return true;
  });
  return events;
}

void CauseWatch::restore(const Event& began) {
  open_[{began.what, began.subject}].began = began;
}

std::vector<Event> CauseWatch::settle(WallTime at) {
  std::vector<Event> events;
  std::erase_if(open_, [&](const auto& one) {
    if (!one.second.found) events.push_back(end_of(one.second.began, at, "ended while the daemon was down"));
    return !one.second.found;
  });
  return events;
}

}  // namespace qw::journal
