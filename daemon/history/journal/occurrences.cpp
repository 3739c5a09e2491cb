#include "daemon/history/journal/occurrences.hpp"

#include <algorithm>
#include <tuple>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/cause_watch.hpp"

namespace qw::journal {
namespace {

/// For each target. Open conditions are never dropped, because they have a limit of their own.
constexpr std::size_t kMaxOccurrences = 64;
/// The symptom of an outage can change between two probe rounds.
constexpr Nanoseconds kBridgedGap = std::chrono::seconds(15);

std::string_view problem_name(const Event& event) {
  return event.kind == Kind::alert ? evidence_named(event, "alertname") : event.what;
}

Nanoseconds length_or_max(const Period& period) {
  return period.ended ? *period.ended - period.since : Nanoseconds::max();
}

Period longest_joined(std::vector<Period> periods) {
  std::ranges::sort(periods, {}, &Period::since);
  std::vector<Period> joined;
  for (const auto& next : periods) {
    if (joined.empty() || next.since - joined.back().ended.value_or(next.since) > kBridgedGap) {
      joined.push_back(next);
    } else if (auto& ended = joined.back().ended) {
      ended = next.ended ? std::max(ended, next.ended) : std::nullopt;
    }
  }
  auto longest = std::ranges::max(joined, {}, length_or_max);
  longest.is_repeated = joined.size() > 1;
  return longest;
}

}  // namespace

void Occurrences::observe(const Event& event, std::string_view part, bool lasts) {
  if (has_recovered(event)) {
    end(event);
    return;
  }
  auto& all = by_target_[event.target];
  const auto symptom = symptom_hash(event);
  auto found = std::ranges::find_if(
      all, [symptom](const Occurrence& other) { return other.symptom == symptom && !other.period.ended; });
  if (found == all.end()) {
    if (all.size() >= kMaxOccurrences) {
      const auto least = std::ranges::min_element(all, {}, [](const Occurrence& other) {
        return std::tuple(!other.period.ended, other.severity, length_or_max(other.period));
      });
      if (least->period.ended) {
        all.erase(least);
      } else if (event.kind == Kind::alert) {
        return;
      }
    }
    const Period period{.since = start_of(event), .ended = lasts ? std::nullopt : std::optional(event.at)};
    found = all.insert(all.end(), {.symptom = symptom,
                                   .what = std::string(problem_name(event)),
                                   .part = std::string(part),
                                   .is_alert = event.kind == Kind::alert,
                                   .period = period});
  }
  found->severity = std::max(found->severity, event.severity);
  found->is_outage = found->is_outage || impact_of(event) == health::Impact::outage;
}

void Occurrences::end(const Event& event) {
  const auto symptom = symptom_hash(event);
  const auto at = parse_timestamp(evidence_named(event, kRecoveredEvidence)).value_or(event.at);
  for (auto& occurrence : by_target_[event.target]) {
    auto& period = occurrence.period;
    if (occurrence.symptom == symptom && !period.ended) period.ended = std::max(at, period.since);
  }
}

void Occurrences::merge(const Occurrences& other) {
  for (const auto& [target, added] : other.by_target_) {
    auto& all = by_target_[target];
    all.insert(all.end(), added.begin(), added.end());
  }
}

std::optional<Period> Occurrences::period_of(const Event& headline, std::string_view part) const {
  const auto all = by_target_.find(headline.target);
  if (all == by_target_.end()) return std::nullopt;
  const auto alert = evidence_named(headline, "alertname");
  const auto reported = conditions_of_alert(alert);
  const bool is_outage = impact_of(headline) == health::Impact::outage;
  const auto own_name = problem_name(headline);

  // An alert fires late and resolves late, so its own period is the last resort.
  std::vector<Period> of_problems, of_alert;
  for (const auto& other : all->second) {
    const bool is_as_severe = other.severity >= headline.severity;
    // A headline names no member, so it covers the same problem on all of them.
    if (other.what == own_name && is_as_severe) {
      (other.is_alert ? of_alert : of_problems).push_back(other.period);
    } else if (other.is_alert) {
      continue;
    } else if (headline.target.name.empty()) {
      if (other.what == label_of_alert(headline, "cause")) of_problems.push_back(other.period);
    } else {
      const bool is_same_part = other.part == part;
      const bool is_reported = reported.contains(other.what) && is_as_severe;
      const bool is_same_outage = is_outage && other.is_outage && (is_same_part || other.part.empty());
      const bool is_over_threshold =
          headline.kind == Kind::alert && reported.empty() && (is_same_part || part.empty()) && is_as_severe;
      if (is_reported || is_same_outage || is_over_threshold) of_problems.push_back(other.period);
    }
  }
  // A threshold alert that still fires is evidence of its own, whatever else has ended on its member.
  if (of_problems.empty() || reported.empty())
    of_problems.insert(of_problems.end(), of_alert.begin(), of_alert.end());
  if (of_problems.empty()) return std::nullopt;
  return longest_joined(std::move(of_problems));
}

}  // namespace qw::journal
