#include "daemon/causes/cause_series.hpp"

#include <algorithm>

#include "daemon/model/metric_names.hpp"
#include "daemon/model/tuning.hpp"

namespace qw::causes {
namespace {

constexpr MetricFamily kCauseFamily{
    .name = metric::kCause,
    .type = MetricType::gauge,
    .help =
        "1 while the cause is present, once for each distinct set of `labels` among the affected targets. "
        "cause is monitor_isolated, host_unreachable, host_partitioned, bad_path, process_unresponsive or "
        "clock_skewed.",
    .labels = "cause host"};
constexpr MetricFamily kInfoFamily{
    .name = metric::kCauseInfo,
    .type = MetricType::gauge,
    .help = "1 while the cause affects the target. reason is the cause as a sentence, for annotations.",
    .labels = "system target cause host reason"};
constexpr MetricFamily kExplainedFamily{
    .name = metric::kExplained,
    .type = MetricType::gauge,
    .help =
        "1 while the cause explains the symptoms of the member, and for 2 minutes afterwards. Without "
        "member, "
        "it explains symptoms of the whole target. Requires `causes.explain`.",
    .labels = "system target member cause host"};
constexpr MetricFamily kExplainFamily{.name = "quorumwatch_causes_explain",
                                      .type = MetricType::gauge,
                                      .help = "1 if `causes.explain` is set, and absent otherwise.",
                                      .labels = ""};
constexpr const MetricFamily* kCauseFamilies[] = {&kCauseFamily, &kInfoFamily, &kExplainedFamily,
                                                  &kExplainFamily};

/// Clusters need time to recover after a repair, and this is the range of QuorumwatchMemberUnanswered.
constexpr Nanoseconds kLinger = std::chrono::minutes(2);
/// A cause that keeps returning may never last long enough for its own alert, so it must not hide symptoms.
constexpr unsigned kMostEpisodes = 2;
constexpr Nanoseconds kEpisodesForgotten = std::chrono::minutes(15);
constexpr Nanoseconds kLongestAlertDelay = std::chrono::minutes(5);

Labels labels_of(const TargetState& target) {
  return target.tuning ? target.tuning->labels : Labels();
}

/// A bad path has no alert of its own for each team: only the target that measures the path alerts.
bool team_is_alerted(const Cause& cause, const CauseSeries::Targets& targets, const Labels& team) {
  if (cause.kind != Kind::bad_path) return true;
  return std::ranges::any_of(cause.affected, [&](const Affected& affected) {
    const auto& target = targets.at(affected.target);
    return std::ranges::any_of(target.members, &MemberState::pinged) && labels_of(target) == team;
  });
}

}  // namespace

std::span<const MetricFamily* const> families() {
  return kCauseFamilies;
}

void CauseSeries::count_episodes(const Causes& causes, SteadyTime now) {
  std::erase_if(episodes_,
                [now](const auto& one) { return now - one.second.last_seen > kEpisodesForgotten; });
  for (const auto& cause : causes) {
    // The alerts for these two do not depend on the cause.
    if (cause.kind == Kind::bad_path || cause.kind == Kind::process_unresponsive) continue;
    auto& episodes = episodes_[{cause.kind, cause.host}];
    if (episodes.count == 0 || episodes.last_seen < updated_) {
      ++episodes.count;
      episodes.began = now;
    }
    episodes.last_seen = now;
  }
}

bool CauseSeries::is_flapping(const Cause& cause, SteadyTime now) const {
  const auto found = episodes_.find({cause.kind, cause.host});
  return found != episodes_.end() && found->second.count > kMostEpisodes &&
         now - found->second.began < kLongestAlertDelay;
}

void CauseSeries::add(const MetricFamily& family, Labels labels, SteadyTime until) {
  const auto [found, is_new] = entries_.try_emplace({family.name, std::move(labels)});
  if (is_new) {
    found->second.series = std::make_shared<const Series>(
        Series{.family = &family, .suffix = {}, .labels = PackedLabels(found->first.second)});
  }
  found->second.until = until;
}

void CauseSeries::add_cause(const Cause& cause, const Targets& targets, bool explain, SteadyTime now) {
  const auto with = [](Labels labels, std::string_view label, std::string_view value) {
    if (!value.empty()) labels.set(label, value);
    return labels;
  };
  for (const auto& affected : cause.affected) {
    const auto team = labels_of(targets.at(affected.target));
    auto labels = with(with(team, "cause", name(cause.kind)), "host", cause.host);
    add(kCauseFamily, labels, now);
    labels = with(with(labels, "system", affected.target.system), "target", affected.target.name);
    add(kInfoFamily, with(labels, "reason", cause.summary), now);
    if (!explain || !team_is_alerted(cause, targets, team)) continue;
    if (affected.whole) add(kExplainedFamily, labels, now + kLinger);
    for (const auto* members : {&affected.members, &affected.dependents}) {
      for (const auto& member : *members)
        add(kExplainedFamily, with(labels, "member", member), now + kLinger);
    }
  }
}

RoundPtr CauseSeries::update(const Causes& causes, const Targets& targets, bool explain, SteadyTime now) {
  const bool had_series = !entries_.empty();
  count_episodes(causes, now);
  updated_ = now;
  std::erase_if(entries_, [&](const auto& one) {
    return !explain || one.second.series->family != &kExplainedFamily || one.second.until < now;
  });
  if (explain) add(kExplainFamily, {}, now);
  for (const auto& cause : causes) add_cause(cause, targets, explain && !is_flapping(cause, now), now);
  lingers_ = entries_.size() > (explain ? 1U : 0U);
  if (entries_.empty() && !had_series) return nullptr;

  auto round = std::make_shared<Round>();
  round->target = {.system = "", .name = "causes"};
  round->number = ++rounds_;
  round->started = round->finished = now;
  round->success = round->derived = true;
  round->samples.reserve(entries_.size());
  for (const auto& [key, entry] : entries_) round->samples.push_back({.series = entry.series, .value = 1});
  return round;
}

}  // namespace qw::causes
