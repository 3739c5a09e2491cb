#include "daemon/history/journal/incident_index.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/occurrences.hpp"
#include "daemon/history/journal/open_events.hpp"

namespace qw::journal {
namespace {

constexpr std::size_t kMaxEpisodesKept = 100, kMaxOngoing = 6, kMaxCauses = 4, kMaxLinks = 2000;
constexpr std::size_t kMaxSimultaneous = 256;
/// One symptom follows another within a few probe rounds.
constexpr Nanoseconds kNextSymptom = std::chrono::seconds(15);
/// Most symptoms of a fault appear within this time from its start.
constexpr Nanoseconds kOnset = std::chrono::minutes(1);
/// A cause accounts for the symptoms that appear within this time.
constexpr Nanoseconds kLastSymptom = std::chrono::minutes(6);
constexpr std::string_view kClusterTopic = "cluster", kClockTopic = "clock", kLatencyTopic = "latency";

/// Problems in different topics rarely have the same cause, even on one target.
std::string_view topic_of(const Event& event) {
  const auto of_alert = health::topic_of_alert(evidence_named(event, "alertname"));
  if (event.severity == Severity::info) return "notice";
  if (event.kind == Kind::consumer || !label_of_alert(event, "topic").empty() ||
      !label_of_alert(event, "consumer_group").empty())
    return "consumers";
  if (event.kind == Kind::clock || event.what == "clock_skewed" || of_alert == health::Topic::clock)
    return kClockTopic;
  return event.what.starts_with("slow_") || of_alert == health::Topic::latency ? kLatencyTopic
                                                                               : kClusterTopic;
}

std::string_view first_word(std::string_view text) {
  return text.substr(0, text.find(' '));
}

/// The member, consumer group or scope that an event is about; empty for the whole target.
std::string_view part_of(const Event& event) {
  if (event.kind != Kind::alert) return first_word(event.subject);
  for (const auto* label : {"member", "consumer_group", "topic", "scope"}) {
    if (const auto value = label_of_alert(event, label); !value.empty()) return first_word(value);
  }
  return {};
}

/// At equal severity and impact, a lasting condition says more than an alert, and an alert more than a cause.
auto rank_of(const Event& event) {
  // An outage that ended within the failover time says less than the dead member behind it.
  const auto impact = event.severity == Severity::critical ? impact_of(event) : health::Impact::degraded;
  return std::tuple(event.kind != Kind::cause, event.severity, impact, is_split(event.kind, event.what),
                    event.kind == Kind::split_brain || health::topic_of_alert(evidence_named(
                                                           event, "alertname")) == health::Topic::split_brain,
                    event.what == "member_silent", event.change == Change::began, event.kind != Kind::alert);
}

/// The ID of an incident that begins with this event. Links of 0.3.0 depend on it.
std::string id_from(const Event& event, std::string_view suffix = "") {
  auto subject = fmt::format("target {} {}", event.target.system, event.target.name);
  if (event.kind == Kind::cause) {
    subject = event.what + " " + event.subject;
  } else if (event.target.name.empty()) {
    subject = fmt::format("host {} {} {}", label_of_alert(event, "host"), label_of_alert(event, "peer"),
                          evidence_named(event, "alertname"));
  }
  return causes::make_incident_id(start_of(event), subject.append(suffix));
}

/// The ID in the `incident_url` of an alert. Releases up to 0.3.0 did not store it.
std::string link_of(const Event& alert) {
  if (const auto link = evidence_named(alert, "link"); !link.empty()) return std::string(link);
  return rules::incident_of_alert(evidence_named(alert, "alertname"), alert.target.system, alert.target.name,
                                  label_of_alert(alert, "host"), alert.at);
}

/// Whether `alert`, which has no target, reports this cause.
bool reports_cause(const Event& alert, const Event& cause) {
  const auto kind = label_of_alert(alert, "cause");
  const auto host = label_of_alert(alert, "host");
  if (kind.empty()) return false;
  if (label_of_alert(alert, "kind") == "several_paths")
    return cause.what == "bad_path" && cause.subject.empty();
  if (host.empty()) return kind == cause.what;
  if (label_of_alert(alert, "kind") == "lost_together") return kind == cause.what && cause.subject.empty();
  const auto is_end = [&cause](std::string_view end) {
    return end == evidence_named(cause, "host") || end == evidence_named(cause, "peer");
  };
  return topic_of(alert) == topic_of(cause) && (kind == "disk_fault") == (cause.what == "disk_fault") &&
         is_end(host) && is_end(label_of_alert(alert, "peer"));
}

/// Whether a recent cause can account for a new problem. Another unreachable member is a fault of its own.
bool accounts_for(const AttachedCause& cause, const Event& problem) {
  if (cause.ended || problem.at - cause.since > kLastSymptom || problem.what == "member_silent") return false;
  return problem.severity < Severity::critical || !evidence_named(cause.diagnosis, "can_damage").empty();
}

}  // namespace

std::optional<WallTime> time_of_incident(std::string_view id) {
  constexpr std::uint64_t kLatestSecond = 7'000'000'000;
  const auto second = parse_uint64(id.substr(0, id.find('-')));
  if (!second || *second > kLatestSecond) return std::nullopt;
  return WallTime(std::chrono::seconds(static_cast<std::int64_t>(*second)));
}

struct IncidentIndex::Entry {
  IncidentRecord record;
  std::size_t number = 0;
  std::size_t problems = 0, alerts = 0;  ///< that are open; causes count as problems
  WallTime changed = {};
  std::set<std::string, std::less<>> links = {};  ///< other IDs that lead to it
  std::set<std::uint64_t> symptoms = {};          ///< as symptom_hash()
  EntryPtr merged_into = nullptr;
  Occurrences occurrences = {};

  bool is_open() const { return problems + alerts > 0; }

  /// Whether a problem returns after this time without a change. A diagnosed fault that returns later is
  /// joined by its cause.
  bool is_relapse(const Event& event, Nanoseconds quiet) const {
    if (quiet > kBefore) return false;
    if (record.causes.empty() && about(record.worst) == about(event)) return true;
    return symptoms.contains(symptom_hash(event)) && (is_open() || (!record.alert && quiet <= kOnset));
  }

  void add_target(const TargetId& target) {
    const auto place = std::ranges::lower_bound(record.targets, target);
    if (place == record.targets.end() || *place != target) record.targets.insert(place, target);
  }

  void add_alert(const Event& alert) {
    if (!record.alert || rank_of(alert) > rank_of(*record.alert)) record.alert = alert;
  }

  /// Problems and alerts have separate limits, because the alerts have the first steps.
  void add_ongoing(Event event) {
    auto& all = record.ongoing;
    const bool is_alert = event.kind == Kind::alert;
    const bool is_headline = about(event) == about(is_alert && record.alert ? *record.alert : record.worst);
    const auto rank = rank_of(event);
    const auto place = std::ranges::find_if(all, [&](const Event& other) {
      return is_headline ? rank_of(other) <= rank : rank_of(other) < rank;
    });
    all.insert(place, std::move(event));
    std::size_t kept = 0;
    std::erase_if(all, [&](const Event& other) {
      return (other.kind == Kind::alert) == is_alert && ++kept > kMaxOngoing;
    });
  }

  void add_episode(WallTime start) {
    auto& starts = record.episode_starts;
    if (start - starts.back() < kNextSymptom) return;
    if (starts.size() == kMaxEpisodesKept) starts.erase(starts.begin());
    starts.push_back(start);
    ++record.episodes;
  }

  /// Takes the latest words and figures of a problem or an alert.
  void observe_problem(Event event, bool lasts) {
    if (lasts) event.change = Change::began;
    auto& worst = record.worst;
    if (rank_of(event) > rank_of(worst) || (about(event) == about(worst) && rank_of(event) == rank_of(worst)))
      worst = event;
    if (!event.target.name.empty()) add_target(event.target);
    if (links.size() < kMaxLinks / 10 && !is_update(event)) links.insert(id_from(event));
    if (event.kind == Kind::alert) {
      add_alert(event);
      if (links.size() < kMaxLinks) links.insert(link_of(event));
      if (const auto cause = trim(evidence_named(event, "cause")); !cause.empty())
        record.cause_in_alert = cause;
    }
    occurrences.observe(event, part_of(event), lasts);
    if (symptoms.size() < kMaxLinks) symptoms.insert(symptom_hash(event));
    if (!lasts) return;
    record.open_symptoms[symptom_hash(event)] = event.severity;
    const auto known = std::ranges::find(record.ongoing, about(event), about);
    if (known != record.ongoing.end()) record.ongoing.erase(known);
    add_ongoing(std::move(event));
  }

  void observe_cause(const Event& event) {
    occurrences.observe(event, "", /*lasts=*/true);
    const auto known = std::ranges::find(record.causes, about(event),
                                         [](const AttachedCause& cause) { return about(cause.diagnosis); });
    if (known == record.causes.end()) {
      // A later diagnosis can rest on the same old evidence.
      record.causes.push_back(
          {.diagnosis = event, .since = record.causes.empty() ? start_of(event) : event.at});
    } else {
      if (evidence_named(event, "episode") != evidence_named(known->diagnosis, "episode"))
        add_episode(start_of(event));
      *known = {.diagnosis = event, .since = known->since};
    }
    for (const auto& target : targets_of_cause(event)) add_target(target);
    const auto fault = fault_of(event).empty() ? id_from(event) : std::string(fault_of(event));
    const bool is_first = links.insert(fault).second && record.causes.size() == 1;
    // Up to 0.3.0, an incident had the ID and the start of its cause.
    if (is_first && evidence_named(event, kFaultEvidence).empty()) {
      record.merged_ids.insert(std::exchange(record.id, fault));
      record.since = start_of(event);
    }
  }

  void observe_end(const Event& end) {
    occurrences.end(end);
    record.open_symptoms.erase(symptom_hash(end));
    std::erase_if(record.ongoing, [&end](const Event& event) { return about(event) == about(end); });
    for (auto& cause : record.causes) {
      if (about(cause.diagnosis) == about(end)) cause.ended = end.at;
    }
  }

  Period period_of(const Event& headline) const {
    return occurrences.period_of(headline, part_of(headline))
        .value_or(Period{.since = record.since, .ended = record.ended});
  }

  IncidentRecord present_state() const {
    auto out = record;
    out.describes_present = true;
    out.headline_period = period_of(out.headline_event());
    return out;
  }

  /// Restores the order and the limits of the record after a change.
  const IncidentRecord* settle(WallTime at) {
    changed = std::max(changed, at);
    record.ended = is_open() ? std::nullopt : std::optional(changed);
    if (record.ended) record.ongoing.shrink_to_fit();
    record.headline_period = period_of(record.headline_event());
    std::ranges::stable_sort(record.causes, {}, [](const AttachedCause& cause) {
      // A member often stays isolated for a while after the real cause was repaired.
      return std::pair(cause.diagnosis.what == "member_isolated",
                       cause.ended ? cause.since - *cause.ended : Nanoseconds::min());
    });
    record.causes.resize(std::min(record.causes.size(), kMaxCauses));
    return &record;
  }
};

IncidentIndex::EntryPtr IncidentIndex::current(EntryPtr entry) {
  while (entry && entry->merged_into) entry = EntryPtr(entry->merged_into);
  return entry;
}

const IncidentRecord* IncidentIndex::take(const Event& event) {
  first_event_ = std::min(first_event_, event.at);
  if (targets_.size() >= next_sweep_) forget_idle_targets();
  const bool is_alert = event.kind == Kind::alert;
  if (is_alert && event.what == "pending") note_pending(event);
  // The daemon's own CPU load is no fault of the target.
  if (event.kind == Kind::daemon || event.kind == Kind::delivery || event.what == "slow_self" ||
      (is_alert && event.what != "firing"))
    return nullptr;
  auto& target = targets_[event.target];
  auto& all_open = is_alert ? target.alerts : target.problems;
  const Key key{event.kind, event.what, event.subject};
  auto open = all_open.find(key);
  if (open == all_open.end()) {
    if (event.change == Change::ended || is_update(event) || open_ >= OpenEvents::kMost) return nullptr;
    if (event.change == Change::began) {
      open = all_open.try_emplace(key).first;
      ++open_;
    }
  }
  const bool lasts = open != all_open.end();
  auto entry = lasts ? current(open->second.incident) : nullptr;

  if (event.change == Change::ended) {
    if (entry && !is_alert) target.latest[open->second.topic] = {.incident = entry, .changed = event.at};
    all_open.erase(open);
    --open_;
    if (!entry) return nullptr;
    --(is_alert ? entry->alerts : entry->problems);
    entry->observe_end(event);
    return entry->settle(event.at);
  }
  // Every failover leaves a brief gap in the monitoring, so only its alert counts.
  const bool is_hint = event.severity == Severity::info || event.what == "incomplete";
  if (is_hint && !is_alert && event.kind != Kind::cause) return nullptr;

  const bool is_new = entry == nullptr;
  if (event.kind == Kind::cause) {
    entry = choose_for_cause(event, entry);
    entry->observe_cause(event);
  } else {
    if (is_new) entry = event.target.name.empty() ? choose_without_target(event) : choose(target, event);
    const bool is_first = entry == nullptr;
    if (is_first) entry = create(event);
    if (is_first || (is_new && !is_alert))
      target.latest[topic_of(event)] = {.incident = entry, .changed = event.at};
    if (!entry->is_open() && event.at - entry->changed > kNextSymptom) entry->add_episode(event.at);
    entry->observe_problem(event, lasts);
  }
  if (lasts) {
    if (is_new) ++(is_alert ? entry->alerts : entry->problems);
    open->second = {
        .incident = entry, .topic = topic_of(event), .is_outage = impact_of(event) == health::Impact::outage};
  }
  return entry->settle(event.at);
}

/// The alert of a plain rule belongs to the incident in which its condition began, however late it fires.
void IncidentIndex::note_pending(const Event& alert) {
  const auto found = targets_.find(alert.target);
  if (found == targets_.end()) return;
  auto& target = found->second;
  if (alert.change == Change::ended) {
    // If the alert fires, that is its next event.
    if (auto pending = target.pending.extract(alert.subject))
      target.last_pending = {alert.subject, std::move(pending.mapped())};
    return;
  }
  target.last_pending = {};
  auto problem = alert;
  problem.severity = Severity::warning;
  if (auto incident = choose(target, problem); incident && target.pending.size() < kMaxSimultaneous)
    target.pending[alert.subject] = std::move(incident);
}

/// Whether something that began at `at` is close enough in time to be part of the latest incident.
bool IncidentIndex::continues(const Latest& latest, WallTime at) {
  const auto entry = current(latest.incident);
  // A change that lies far ahead was made before the clock was set back.
  if (!entry || latest.changed - at > kLastSymptom) return false;
  // An alert resolves only after a calm period, so what follows it is a new fault.
  if (!entry->is_open() && entry->record.alert) return at <= latest.changed;
  return at - latest.changed <= kNextSymptom ||
         (entry->problems > 0 && at - entry->record.episode_starts.back() <= kOnset);
}

IncidentIndex::EntryPtr IncidentIndex::choose(const TargetState& target, const Event& event) {
  const auto topic = topic_of(event), part = part_of(event), alert = evidence_named(event, "alertname");
  const auto reported = conditions_of_alert(alert);
  EntryPtr same_alert, same_part, outage;
  for (const auto& [key, open] : target.problems) {
    if (!open.incident) continue;
    const auto& [kind, what, subject] = key;
    const bool is_same_part = first_word(subject) == part;
    if (reported.contains(what) && (is_same_part || !same_alert)) same_alert = open.incident;
    if (is_same_part && open.topic == topic && !part.empty()) same_part = open.incident;
    if (open.is_outage && open.topic == kClusterTopic) outage = open.incident;
  }
  if (same_alert) return current(same_alert);
  if (const auto& [subject, incident] = target.last_pending;
      incident && event.kind == Kind::alert && subject == event.subject) {
    if (auto entry = current(incident); entry->is_open()) return entry;
  }
  // A member can fail long after a minor problem of that member began.
  if (same_part && event.what != "member_silent") return current(same_part);

  if (const auto latest = target.latest.find(topic);
      latest != target.latest.end() && latest->second.incident) {
    auto entry = current(latest->second.incident);
    const auto& record = entry->record;
    const auto quiet = std::chrono::abs(event.at - latest->second.changed);
    const auto explains = [&event](const AttachedCause& cause) { return accounts_for(cause, event); };
    // The first minute of an incident that has only alerts takes further alerts.
    const bool is_onset =
        event.kind == Kind::alert && entry->is_open() && event.at - record.episode_starts.back() <= kOnset;
    if (continues(latest->second, event.at) || is_onset || entry->is_relapse(event, quiet) ||
        std::ranges::any_of(record.causes, explains))
      return entry;
  }
  return topic == kClockTopic || event.severity == Severity::info ? nullptr : current(outage);
}

IncidentIndex::EntryPtr IncidentIndex::choose_without_target(const Event& alert) const {
  for (const auto& entry : entries_ | std::views::reverse) {
    const auto is_reported = [&alert](const AttachedCause& cause) {
      return reports_cause(alert, cause.diagnosis);
    };
    const auto& record = entry->record;
    if (record.causes.empty() ? entry->is_relapse(alert, std::chrono::abs(alert.at - entry->changed))
                              : std::ranges::any_of(record.causes, is_reported))
      return entry;
  }
  return nullptr;
}

/// The diagnosis of an unreachable member can change long after the member failed.
IncidentIndex::EntryPtr IncidentIndex::of_unreachable_member(const Event& cause) {
  for (const auto& id : targets_of_cause(cause)) {
    const auto& problems = targets_[id].problems;
    for (const auto member : split(members_of_cause(cause, id), ',')) {
      const auto open = problems.find({Kind::target, "member_silent", std::string(trim(member))});
      if (open != problems.end()) return current(open->second.incident);
    }
  }
  return nullptr;
}

/// A cause joins its earlier episodes, and the incidents that began with it on the targets that it affects.
IncidentIndex::EntryPtr IncidentIndex::choose_for_cause(const Event& cause, EntryPtr known) {
  const auto is_earlier_episode = [&cause](const AttachedCause& earlier) {
    return !fault_of(cause).empty() && fault_of(earlier.diagnosis) == fault_of(cause) &&
           (earlier.diagnosis.what == cause.what ||
            cause.at - earlier.ended.value_or(cause.at) <= kNextSymptom);
  };
  for (const auto& entry : entries_ | std::views::reverse) {
    if (!known && std::ranges::any_of(entry->record.causes, is_earlier_episode)) known = entry;
  }
  // The diagnosis of an old fault can change at any time, and must not claim the problems of that time.
  const auto start = start_of(cause);
  if (known && cause.at - start > kLastSymptom) return known;

  std::vector<Latest*> affected;
  for (const auto& id : targets_of_cause(cause)) {
    auto& latest = targets_[id].latest;
    affected.push_back(&latest[topic_of(cause)]);
    if (cause.what == "bad_path") affected.push_back(&latest[kLatencyTopic]);
  }
  const auto is_later_fault = [start](const Latest* latest) {
    const auto entry = current(latest->incident);
    return entry && entry->record.episode_starts.back() - start > kOnset;
  };
  std::erase_if(affected, is_later_fault);
  for (const auto* latest : affected) {
    if (continues(*latest, start)) known = merge(known, current(latest->incident));
  }
  if (!known) known = of_unreachable_member(cause);
  if (!known) known = create(cause);
  for (auto* latest : affected) *latest = {.incident = known, .changed = std::max(latest->changed, start)};
  return known;
}

void IncidentIndex::forget_idle_targets() {
  std::erase_if(targets_, [](const auto& entry) {
    const TargetState& target = entry.second;
    return target.problems.empty() && target.alerts.empty() &&
           std::ranges::none_of(target.latest,
                                [](const auto& topic) { return topic.second.incident != nullptr; });
  });
  next_sweep_ = std::max(next_sweep_, 2 * targets_.size());
}

void IncidentIndex::forget_oldest() {
  const auto oldest = std::ranges::find(entries_, false, &Entry::is_open);
  if (oldest == entries_.end()) return;
  for (const auto& target : (*oldest)->record.targets) {
    for (auto& [topic, latest] : targets_[target].latest) {
      if (current(latest.incident) == *oldest) latest.incident = nullptr;
    }
  }
  entries_.erase(oldest);
}

IncidentIndex::EntryPtr IncidentIndex::create(const Event& event) {
  if (entries_.size() >= capacity_ + open_) forget_oldest();
  const auto start = start_of(event);
  IncidentRecord record{.id = id_from(event), .worst = event, .since = start, .episode_starts = {start}};
  // The alert of a cause decides whether it is critical, because an override can lower its severity.
  if (event.kind == Kind::cause) record.worst.severity = Severity::warning;
  // Two topics of a target can fail in the same second.
  if (std::ranges::any_of(entries_ | std::views::reverse | std::views::take(kMaxSimultaneous),
                          [&record](const EntryPtr& other) { return other->record.id == record.id; }))
    record.id = id_from(event, event.what + event.subject);
  return entries_.emplace_back(
      std::make_shared<Entry>(Entry{.record = std::move(record), .number = ++created_, .changed = start}));
}

/// The older incident keeps its ID, and the ID of the other leads to it.
IncidentIndex::EntryPtr IncidentIndex::merge(EntryPtr first, EntryPtr second) {
  if (!first || first == second) return second;
  if (second->number < first->number) std::swap(first, second);
  auto& kept = first->record;
  auto other = std::exchange(second->record, {});
  if (rank_of(other.worst) > rank_of(kept.worst)) kept.worst = other.worst;
  if (kept.cause_in_alert.empty()) kept.cause_in_alert = other.cause_in_alert;
  // The start of an incident from 0.3.0 is that of its cause.
  if (kept.causes.empty()) kept.since = std::min(kept.since, other.since);
  if (other.alert) first->add_alert(*other.alert);
  for (const auto& target : other.targets) first->add_target(target);
  kept.causes.insert(kept.causes.end(), other.causes.begin(), other.causes.end());
  for (auto& event : other.ongoing) first->add_ongoing(std::move(event));
  kept.open_symptoms.merge(other.open_symptoms);
  kept.merged_ids.merge(other.merged_ids);
  kept.merged_ids.insert(other.id);
  first->occurrences.merge(std::exchange(second->occurrences, {}));
  first->links.merge(second->links);
  first->symptoms.merge(second->symptoms);
  first->problems += second->problems;
  first->alerts += second->alerts;
  second->merged_into = first;
  std::erase(entries_, second);
  return first;
}

std::vector<const IncidentRecord*> IncidentIndex::list() const {
  std::vector<const IncidentRecord*> out;
  out.reserve(entries_.size());
  for (const auto& entry : entries_ | std::views::reverse) out.push_back(&entry->record);
  return out;
}

OpenIncidents IncidentIndex::open() const {
  std::vector<IncidentRecord> out;
  for (const auto severity : {Severity::critical, Severity::warning}) {
    for (const auto& entry : entries_) {
      if (entry->is_open() && entry->record.worst.severity == severity) out.push_back(entry->present_state());
    }
  }
  return std::make_shared<const std::vector<IncidentRecord>>(std::move(out));
}

const IncidentRecord* IncidentIndex::find(std::string_view id) const {
  const IncidentRecord* found = nullptr;
  for (const auto& entry : entries_) {
    if (entry->record.id == id || entry->record.merged_ids.contains(id)) return &entry->record;
    if (entry->links.contains(id)) found = &entry->record;
  }
  const auto time = time_of_incident(id);
  if (found != nullptr || !time) return found;

  // The link is from another daemon or from 0.3.0, so its time differs a little from that in the journal. An
  // alert that was taken over from a peer has fired before this journal began.
  const auto fired = std::max(*time, first_event_);
  auto nearest = kBefore;
  for (const auto& entry : entries_) {
    for (const auto& link : entry->links) {
      if (causes::subject_of_incident(link) != causes::subject_of_incident(id)) continue;
      const auto distance = std::chrono::abs(time_of_incident(link).value_or(WallTime()) - fired);
      if (distance > nearest) continue;
      nearest = distance;
      found = &entry->record;
    }
  }
  return found;
}

}  // namespace qw::journal
