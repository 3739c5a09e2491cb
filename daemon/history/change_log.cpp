#include "daemon/history/change_log.hpp"

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/timeline_entry.hpp"

namespace qw {
namespace {

/// Whole milliseconds say enough of how long something lasted.
std::string lasted(SteadyTime since, SteadyTime now) {
  return format_duration(std::chrono::duration_cast<std::chrono::milliseconds>(now - since));
}

void log_alert_event(const journal::Event& event) {
  const bool fires = event.change == journal::Change::began;
  const auto entry = journal::timeline_entry(event);
  // A description is in the present tense, so it would be wrong for a resolved alert.
  const auto description = fires ? journal::evidence_named(event, "description") : "";
  const auto space = std::min(event.subject.find(' '), event.subject.size());
  log::write(fires && event.severity != journal::Severity::info ? log::Level::warning : log::Level::info,
             "alert " + entry.label,
             {{"alert", event.subject.substr(0, space)},
              {"system", event.target.system},
              {"target", event.target.name},
              {"labels", std::string(trim(std::string_view(event.subject).substr(space)))},
              {"detail", description.empty() ? entry.text : std::string(description)}});
}

void log_leader_change(const journal::Event& event) {
  log::write(event.severity == journal::Severity::info ? log::Level::info : log::Level::warning,
             "leader election",
             {{"system", event.target.system},
              {"target", event.target.name},
              {"cause", event.what},
              {"detail", event.subject.empty() ? event.text : event.subject + ": " + event.text}});
}

}  // namespace

void log_alerts_and_elections(std::span<const journal::Event> events) {
  for (const auto& event : events) {
    if (event.kind == journal::Kind::alert && event.what == "firing" && !journal::is_update(event))
      log_alert_event(event);
    if (is_leader_change(event)) log_leader_change(event);
  }
}

void ChangeLog::observe(const Round& round) {
  auto& state = targets_[round.target];
  if (!state.known || state.success != round.success) {
    const auto before = state.known ? lasted(state.since, round.finished) : std::string("unknown");
    if (!state.known && round.success) {
      log::info("target is up", {{"system", round.target.system}, {"target", round.target.name}});
    } else if (round.success) {
      log::info("target recovered",
                {{"system", round.target.system}, {"target", round.target.name}, {"silent_for", before}});
    } else {
      log::warning("target probe failed", {{"system", round.target.system},
                                           {"target", round.target.name},
                                           {"reason", sanitize(round.reason)},
                                           {"answered_for", before}});
    }
    state.known = true;
    state.success = round.success;
    state.since = round.finished;
  }
  observe_warnings(round, state);
  // While nobody answers the target's own reason says why.
  if (round.success) observe_members(round, state);
}

void ChangeLog::forget_members(const TargetId& target, std::span<const std::string> members) {
  const auto state = targets_.find(target);
  if (state == targets_.end()) return;
  for (const auto& member : members) state->second.silent.erase(member);
}

void ChangeLog::observe_members(const Round& round, State& state) {
  std::map<std::string, const Unanswered*> silent;
  for (const auto& one : round.facts->unanswered) silent[one.member] = &one;
  std::erase_if(state.silent, [&](const auto& entry) {
    if (silent.contains(entry.first)) return false;
    log::info("member recovered", {{"system", round.target.system},
                                   {"target", round.target.name},
                                   {"member", sanitize(entry.first)},
                                   {"silent_for", lasted(entry.second, round.finished)}});
    return true;
  });
  for (const auto& [member, one] : silent) {
    if (!state.silent.emplace(member, round.finished).second) continue;
    log::warning("member probe failed", {{"system", round.target.system},
                                         {"target", round.target.name},
                                         {"member", sanitize(member)},
                                         {"reason", sanitize(one->error.message())}});
  }
}

void ChangeLog::observe_warnings(const Round& round, State& state) {
  for (const auto& warning : round.facts->warnings) {
    if (std::ranges::find(state.warnings, warning) != state.warnings.end()) continue;
    log::warning(sanitize(warning.text), {{"system", round.target.system},
                                          {"target", round.target.name},
                                          {"member", sanitize(warning.member)}});
  }
  if (round.success) state.warnings.clear();  // those that only an answer can tell still stand
  for (const auto& warning : round.facts->warnings) {
    if (std::ranges::find(state.warnings, warning) == state.warnings.end()) state.warnings.push_back(warning);
  }
}

}  // namespace qw
