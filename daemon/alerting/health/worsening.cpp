#include "daemon/alerting/health/worsening.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// Symptoms that begin within this time belong to one fault.
constexpr Nanoseconds kSameFault = std::chrono::seconds(15);
/// Consumers that stop together are detected at different times, because their timeouts differ.
constexpr Nanoseconds kStoppedTogether = std::chrono::seconds(60);
/// Two shards of a Redis Cluster can differ by one slot.
constexpr double kDoubling = 1.99;
/// In seconds. A doubling must outlast an election, and the first page must have been delivered.
constexpr double kLastingDoubling = 30, kAfterFirstPage = 60, kBetweenPages = 300;
/// In seconds after the end of a page: twice the shipped `group_interval`.
constexpr double kGroupLasts = 120;

bool is_outage_of_whole(const Problem& problem) {
  return problem.code->group == Group::service && problem.labels.get("scope").empty() && !problem.is_partial;
}

/// The value of the label if `problem` is worse in kind, and its page would share a group with that of
/// `lesser`. Otherwise empty.
std::string_view worse_kind(const Problem& problem, const Problem& lesser) {
  using enum ProblemCode;
  const auto id = lesser.code->id;
  if (is_outage_of_whole(problem) &&
      (lesser.is_partial || id == target_unobserved || id == shard_alarm_active))
    return "outage";
  return problem.code->id == partitions_leaderless && id == under_min_isr ? "offline" : "";
}

/// The same for the open pages of an episode, and for one that Alertmanager may not have closed yet.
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
  if (!episode.ended_page || !episode.problems.empty()) return "";
  const auto ago = episode.recurrence.time_since_end_of(episode.ended_page->code->alert);
  return ago && *ago < kGroupLasts ? worse_kind(problem, *episode.ended_page) : "";
}

/// Each of these has an alert of its own, and they share a group.
bool is_one_lost_part(const Problem& problem) {
  return problem.code->id == ProblemCode::queue_unavailable ||
         (problem.code->group == Group::service && !problem.labels.get("scope").empty());
}

/// The same for the pages about one consumer or one replica.
bool is_one_lagging_part(const Problem& problem) {
  return problem.severity == Severity::critical && problem.code->is_measured() &&
         (!problem.labels.get("topic").empty() || problem.code->metric == metric::kReplicationLagSeconds);
}

/// The parts whose alerts share a group.
struct Parts {
  std::vector<Problem*> reported;  ///< one problem for each part
  std::set<Labels> failing;        ///< reported or not
  std::size_t current = 0;         ///< those of `reported` that are failing, or are likely to fail again
  std::set<Labels> counted;        ///< those of `reported`
};

/// Consumers and replicas are grouped by the name of their alert. The labels that do not name the subject may
/// route it to another team.
Labels group_of_part(const Problem& problem) {
  if (is_one_lost_part(problem)) return {};
  Labels out{{"alertname", std::string(problem.code->alert)}};
  for (const auto& [name, value] : problem.labels) {
    if (name != "host" && std::ranges::count(kIdentityLabels, name) == 0) out.set(name, value);
  }
  return out;
}

/// Returns whether `extent` is worth a new notification, and records that.
bool advance_extent(Notified& notified, double extent, double elapsed, bool is_repetition) {
  if (notified.extent == 0) {
    notified.extent = extent;
    return false;
  }
  notified.ago += elapsed;
  notified.doubled = extent >= notified.extent * kDoubling ? notified.doubled + elapsed : 0;
  if (notified.doubled < kLastingDoubling || notified.ago < (is_repetition ? kBetweenPages : kAfterFirstPage))
    return false;
  notified.extent = extent;
  notified.ago = notified.doubled = 0;
  return true;
}

bool has_doubled_before(const Problem* problem) {
  return problem->notified.alerts.size() > 1;
}

void add_alert(Problem& problem) {
  auto value = fmt::format("{:.0f}", problem.notified.extent);
  if (std::ranges::count(problem.notified.alerts, value) == 0)
    problem.notified.alerts.push_back(std::move(value));
}

/// The number of consumers or replicas that the latest page stands for. One that stays stopped for days must
/// not keep the others from paging again after they have recovered.
double notified_laggards(const Parts& parts, double extent) {
  const auto first = std::ranges::min(parts.reported, {}, &Problem::since)->since;
  const auto together = std::ranges::count_if(
      parts.reported, [first](const Problem* part) { return part->since - first <= kStoppedTogether; });
  const auto remaining = std::max(parts.reported.size(), parts.failing.size());
  return std::clamp(extent, static_cast<double>(together), static_cast<double>(remaining));
}

/// Each part has a copy of the state, so that it outlasts any of them.
void note_more_parts(const Parts& parts, double elapsed) {
  const auto& reported = parts.reported;
  const auto is_observed = [](const Problem* part) { return part->state == State::failing; };
  auto shared =
      std::ranges::max(reported, {}, [](const Problem* part) { return part->notified.extent; })->notified;
  if (shared.extent > 0 && !is_one_lost_part(*reported.front()))
    shared.extent = notified_laggards(parts, shared.extent);
  // The parts that are still waiting join the first page.
  const auto extent =
      shared.extent == 0 ? static_cast<double>(parts.failing.size()) : static_cast<double>(parts.current);
  const bool is_worse =
      advance_extent(shared, extent, elapsed, std::ranges::any_of(reported, has_doubled_before));
  for (auto* part : reported) {
    shared.alerts = std::move(part->notified.alerts);
    part->notified = shared;
  }
  if (is_worse)
    add_alert(*std::ranges::max(
        reported, {}, [&](const Problem* part) { return std::pair(is_observed(part), part->since); }));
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
  std::map<Labels, Parts> groups;
  for (auto& [key, episode] : of_target) {
    for (auto& problem : episode.problems) {
      const bool is_observed = problem.state == State::failing;
      if (is_one_lost_part(problem) || is_one_lagging_part(problem)) {
        auto& parts = groups[group_of_part(problem)];
        // The symptoms of one scope share an episode, whereas a consumer has one for each code.
        const auto part = is_one_lost_part(problem) ? key.second : identity_of(problem);
        if (is_observed && problem.stage != Stage::hidden) parts.failing.insert(part);
        if (!problem.is_headline || !parts.counted.insert(part).second) continue;
        parts.reported.push_back(&problem);
        if (is_observed || episode.stay > 0) ++parts.current;
      } else if (problem.code->group == Group::shards && problem.stage == Stage::reported && is_observed &&
                 problem.value &&
                 advance_extent(problem.notified, *problem.value, elapsed, has_doubled_before(&problem))) {
        add_alert(problem);
      }
    }
  }
  for (const auto& [group, parts] : groups) {
    if (!parts.reported.empty()) note_more_parts(parts, elapsed);
  }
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
