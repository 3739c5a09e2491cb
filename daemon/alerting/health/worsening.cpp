#include "daemon/alerting/health/worsening.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace qw::health {
namespace {

/// Symptoms that begin within this time belong to one fault.
constexpr Nanoseconds kSameFault = std::chrono::seconds(15);
/// Two shards of a Redis Cluster can differ by one slot.
constexpr double kDoubling = 1.99;
/// In seconds. A doubling must outlast an election.
constexpr double kLastingDoubling = 30;

bool is_outage_of_whole(const Problem& problem) {
  return problem.code->group == Group::service && problem.labels.get("scope").empty();
}

/// The value of the label if `problem` is worse in kind, and its page would share a group with that of
/// `lesser`. Otherwise empty.
std::string_view worse_kind(const Problem& problem, const Problem& lesser) {
  using enum ProblemCode;
  const auto id = lesser.code->id;
  if (is_outage_of_whole(problem) && (id == target_unobserved || id == shard_alarm_active)) return "outage";
  return problem.code->id == partitions_leaderless && id == under_min_isr ? "offline" : "";
}

/// The episode's last page, if it has ended so recently that Alertmanager may not have closed its group.
const Problem* closing_page(const Episode& episode) {
  if (!episode.ended_page) return nullptr;
  const auto ago = episode.recurrence.time_since_end_of(episode.ended_page->code->alert);
  return ago && *ago * 1000 < kGroupLasts ? episode.ended_page.get() : nullptr;
}

/// worse_kind() for the open pages of an episode, and for one that Alertmanager may not have closed yet.
std::string_view worse_kind(const Problem& problem, const Episode& episode) {
  for (const auto& other : episode.problems) {
    if (&other == &problem || other.stage != Stage::reported) continue;
    std::string_view kind;
    // Further symptoms of the outage belong to the group of its first one.
    if (is_outage_of_whole(problem) && is_outage_of_whole(other)) {
      kind = other.notified.alerts.front();
    } else if (problem.since - other.since > kSameFault || episode.longest_gap > 0) {
      kind = worse_kind(problem, other);
    }
    if (!kind.empty()) return kind;
  }
  const auto* const ended = episode.problems.empty() ? closing_page(episode) : nullptr;
  return ended != nullptr ? worse_kind(problem, *ended) : "";
}

/// Adds an alert if `extent` is worth a new notification.
void advance_extent(Notified& notified, double extent, double elapsed) {
  if (notified.extent == 0) {
    notified.extent = extent;
    return;
  }
  notified.ago += elapsed;
  notified.doubled = extent >= notified.extent * kDoubling ? notified.doubled + elapsed : 0;
  const double pause = notified.alerts.size() > 1 ? kBetweenPages : kAfterFirstPage;
  if (notified.doubled < kLastingDoubling || notified.ago * 1000 < pause) return;
  notified.extent = extent;
  notified.ago = notified.doubled = 0;
  auto value = fmt::format("{:.0f}", extent);
  if (std::ranges::count(notified.alerts, value) == 0) notified.alerts.push_back(std::move(value));
}

std::int64_t in_millis(WallTime time) {
  return time.time_since_epoch() / std::chrono::milliseconds(1);
}

PagingAlert paging_alert(const Problem& problem, bool has_ended) {
  auto labels = problem.labels;
  labels.set("alertname", problem.code->alert);
  labels.set("severity", "critical");
  return {.labels = std::move(labels),
          .since = in_millis(problem.since),
          .is_failing = !has_ended && problem.state != State::healthy,
          .has_ended = has_ended,
          .page = problem.notified.page};
}

void set_page(Notified& notified, const Page& page) {
  const auto before = std::exchange(notified.page, page).number;
  if (page.number == before || page.number == 1) return;
  if (before == 0) notified.alerts.clear();
  notified.alerts.push_back(worsened_values(page).back());
}

}  // namespace

void note_worse_kind(Problem& problem, const Episodes& of_target) {
  if (problem.impact != Impact::outage ||
      (!is_outage_of_whole(problem) && problem.code->id != ProblemCode::partitions_leaderless))
    return;
  std::string_view kind;
  for (const auto& [key, episode] : of_target) {
    if (kind.empty()) kind = worse_kind(problem, episode);
  }
  problem.notified = {.alerts = {std::string(kind)}};
}

void note_worse_extent(Episodes& of_target, double elapsed) {
  for (auto& [key, episode] : of_target) {
    for (auto& problem : episode.problems) {
      if (problem.code->group == Group::shards && problem.stage == Stage::reported &&
          problem.state == State::failing && problem.value)
        advance_extent(problem.notified, *problem.value, elapsed);
    }
  }
}

void note_further_subjects(Episodes& of_target, WallTime now) {
  std::vector<Problem*> paging;
  for (auto& [key, episode] : of_target) {
    for (auto& problem : episode.problems) {
      if (problem.stage != Stage::reported) {
        if (problem.notified.page.number > 0) problem.notified = {};
      } else if (problem.severity == Severity::critical && !problem.code->alert.empty()) {
        paging.push_back(&problem);
      }
    }
  }
  const auto is_waiting = [now](const Problem* problem) {
    return awaits_page(problem->notified.page, problem->state != State::healthy, in_millis(now));
  };
  if (std::ranges::none_of(paging, is_waiting)) return;

  std::vector<PagingAlert> alerts;
  alerts.reserve(paging.size());
  for (const auto* problem : paging) alerts.push_back(paging_alert(*problem, /*has_ended=*/false));
  for (const auto& [key, episode] : of_target) {
    if (const auto* const ended = closing_page(episode))
      alerts.push_back(paging_alert(*ended, /*has_ended=*/true));
  }
  assign_pages(alerts, in_millis(now));
  for (std::size_t i = 0; i < paging.size(); ++i) set_page(paging[i]->notified, alerts[i].page);
}

std::span<const std::string> alerts_with_text(const Problem& problem, const Episodes& of_target) {
  const auto& code = *problem.code;
  const bool may_share_alert = code.group != Group::none || code.id == ProblemCode::target_unobserved;
  if (problem.stage == Stage::reported || !may_share_alert) return problem.notified.alerts;
  const auto raises_same_alert = [&](const Problem& other) {
    return other.stage == Stage::reported && other.code->alert == code.alert &&
           other.code->severity == code.severity && other.labels == problem.labels &&
           other.notified.alerts.front() == problem.notified.alerts.front();
  };
  for (const auto& [key, episode] : of_target) {
    if (std::ranges::any_of(episode.problems, raises_same_alert)) return {};
  }
  return problem.notified.alerts;
}

}  // namespace qw::health
