#include "daemon/alerting/causes/cause_series.hpp"

#include <algorithm>

#include "daemon/alerting/causes/lost_groups.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::causes {
namespace {

constexpr MetricFamily kCauseFamily{
    .name = metric::kCause,
    .type = MetricType::gauge,
    .help =
        "1 while the cause is present, once for each distinct set of `labels` among the affected targets. "
        "docs/causes.md lists the values of cause.",
    .labels = "cause host"};
constexpr MetricFamily kInfoFamily{.name = metric::kCauseInfo,
                                   .type = MetricType::gauge,
                                   .help =
                                       "1 while the cause affects the target. reason is the cause as a "
                                       "sentence, for annotations. peer is the "
                                       "second end of a link_fault.",
                                   .labels = "system target cause host peer reason"};
constexpr MetricFamily kDamageFamily{.name = metric::kCauseOfDamageInfo,
                                     .type = MetricType::gauge,
                                     .help =
                                         "Like quorumwatch_cause_info, but only if the cause has hit a "
                                         "leader or the quorum. It stays for 2 minutes "
                                         "after the cause, and during a split brain that follows.",
                                     .labels = "system target cause host reason"};
constexpr MetricFamily kSymptomFamily{.name = metric::kCauseSymptomSeconds,
                                      .type = MetricType::gauge,
                                      .help =
                                          "For how long causes have explained this kind of symptom of the "
                                          "member, or of the whole target if member is "
                                          "absent. kind is reachability, latency, redundancy, clock or "
                                          "visibility. It stays for 2 minutes after the "
                                          "cause.",
                                      .labels = "system target member kind cause host peer"};
constexpr MetricFamily kRivalFamily{.name = metric::kRivalLeader,
                                    .type = MetricType::gauge,
                                    .help =
                                        "1 for each of several unfenced leaders whose overlap is proven by "
                                        "the observations of different daemons. "
                                        "peer is the host of a daemon that sees this leader.",
                                    .labels = "system target scope member peer"};
constexpr const MetricFamily* kCauseFamilies[] = {&kCauseFamily, &kInfoFamily, &kDamageFamily,
                                                  &kSymptomFamily, &kRivalFamily};

/// Clusters need time to recover after a repair, and this is the range of QuorumwatchMemberUnanswered.
constexpr Nanoseconds kLinger = std::chrono::minutes(2);

Labels labels_of(const TargetState& target) {
  return target.tuning ? target.tuning->labels : Labels();
}

Labels with_label(Labels labels, std::string_view label, std::string_view value) {
  if (!value.empty()) labels.set(label, value);
  return labels;
}

Labels with_target(const Labels& labels, const TargetId& target) {
  return with_label(with_label(labels, "system", target.system), "target", target.name);
}

/// The labels of the alert that reports the cause.
Labels with_alert_of(const Labels& labels, const Cause& cause) {
  const auto [host, peer] = cause.ends();
  const auto kind = name(cause.kind == Kind::bad_path ? Kind::link_fault : cause.kind);
  return with_label(with_label(with_label(labels, "cause", kind), "host", host), "peer", peer);
}

}  // namespace

std::span<const MetricFamily* const> families() {
  return kCauseFamilies;
}

CauseSeries::Entry& CauseSeries::add(const MetricFamily& family, Labels labels, SteadyTime until) {
  const auto [found, is_new] = entries_.try_emplace({family.name, std::move(labels)});
  if (is_new) {
    found->second.series = std::make_shared<const Series>(
        Series{.family = &family, .suffix = {}, .labels = PackedLabels(found->first.second)});
  }
  found->second.until = until;
  return found->second;
}

void CauseSeries::add_symptoms(const Cause& cause, const Affected& affected, const Labels& labels,
                               SteadyTime now) {
  for (const auto& [symptom, member] : symptoms_of(cause, affected)) {
    auto& period =
        explained_.try_emplace({affected.target, std::string(member), symptom}, now, now).first->second;
    period.until = now + kLinger;
    add(kSymptomFamily, with_label(with_label(labels, "kind", name(symptom)), "member", member), period.until)
        .counts_from = &period.began;
  }
}

void CauseSeries::add_cause(const Cause& cause, const Affected& affected, const Input& input) {
  const auto target = input.targets->find(affected.target);
  if (target == input.targets->end()) return;
  const auto team = labels_of(target->second);
  const auto of_cause = with_label(with_label(team, "cause", name(cause.kind)), "host", cause.host);
  add(kCauseFamily, of_cause, input.now);

  const auto labels = with_target(of_cause, affected.target);
  const auto of_alert = with_target(with_alert_of(team, cause), affected.target);
  // Annotations find a bad path by its far end, and the alert finds it by its own labels.
  if (cause.kind == Kind::bad_path) add(kInfoFamily, with_label(labels, "reason", cause.summary), input.now);
  add(kInfoFamily, with_label(of_alert, "reason", cause.summary), input.now);

  const auto known = damage_.find({affected.target, labels});
  // A later episode of the original cause is no new fault.
  const bool follows_split =
      affected.follows_split && (known == damage_.end() || known->second.follows_split);
  const bool has_outage = target->second.lacks_members || target->second.lacks_leader ||
                          std::ranges::all_of(target->second.members, [](const MemberState& member) {
                            return member.failure.has_value();
                          });
  if (affected.can_damage && (!follows_split || has_outage)) {
    damage_[{affected.target, labels}] = {.summary = cause.summary,
                                          .until = input.now + kLinger,
                                          .last_found = input.now,
                                          .follows_split = follows_split};
  } else if (known != damage_.end()) {
    known->second.last_found = input.now;
  }

  // If one target rejects the login, its own alerts state that.
  if (cause.kind != Kind::login_rejected || cause.affected.size() > 1)
    add_symptoms(cause, affected, of_alert, input.now);
}

void CauseSeries::add_ended_causes(const Input& input) {
  const auto is_current = [&input](const auto& entry) { return entry.second.until == input.now + kLinger; };
  std::erase_if(damage_, [&](const auto& entry) {
    const auto target = input.targets->find(entry.first.first);
    if (target == input.targets->end()) return true;
    // A diagnosis of the same host has replaced it.
    bool is_replaced = false;
    for (auto other = damage_.lower_bound({target->first, {}});
         !is_current(entry) && other != damage_.end() && other->first.first == target->first; ++other) {
      if (is_current(*other) && !other->second.follows_split &&
          other->first.second.get("host") == entry.first.second.get("host"))
        is_replaced = true;
    }
    return is_replaced ||
           (entry.second.until < input.now && (!target->second.is_split || entry.second.follows_split));
  });
  for (const auto& entry : damage_) {
    // A cause may go on although the diagnosis no longer includes this target.
    const bool lasts = entry.second.last_found == input.now ||
                       std::ranges::count(*input.causes, entry.second.summary, &Cause::summary) > 0;
    const auto reason = (lasts ? "" : "This followed a fault that has ended: ") + entry.second.summary;
    add(kDamageFamily, with_label(entry.first.second, "reason", reason), input.now);
  }
}

RoundPtr CauseSeries::update(const Input& input) {
  const auto now = input.now;
  const bool had_series = !entries_.empty();
  // An entry that is added again keeps its series, which the store recognises by its address.
  for (auto& [key, entry] : entries_) {
    if (entry.series->family != &kSymptomFamily)
      entry = {.series = std::move(entry.series), .until = SteadyTime::min()};
  }
  std::erase_if(explained_, [&](const auto& entry) { return entry.second.until < now; });
  const auto tuning_of = [&input](const TargetId& id) { return input.targets->at(id).tuning.get(); };
  for (const auto& cause : *input.causes) {
    for (const auto& part : split_by_host(cause, tuning_of)) {
      for (const auto& affected : part.affected) add_cause(part, affected, input);
    }
  }
  add_ended_causes(input);
  for (const auto& [target, scope, member, observer] : input.rivals) {
    const auto labels = with_label(with_target(labels_of(input.targets->at(target)), target), "scope", scope);
    add(kRivalFamily, with_label(with_label(labels, "member", member), "peer", observer), now);
  }
  std::erase_if(entries_, [now](const auto& entry) { return entry.second.until < now; });
  lingers_ = !entries_.empty();
  if (entries_.empty() && !had_series) return nullptr;

  auto round = std::make_shared<Round>();
  round->target = {.system = "", .name = "causes"};
  round->number = ++rounds_;
  round->started = round->finished = now;
  round->success = round->derived = true;
  round->samples.reserve(entries_.size());
  for (const auto& [key, entry] : entries_) {
    const double value = entry.counts_from != nullptr ? seconds(now - *entry.counts_from) : 1;
    round->samples.push_back({.series = entry.series, .value = value});
  }
  return round;
}

}  // namespace qw::causes
