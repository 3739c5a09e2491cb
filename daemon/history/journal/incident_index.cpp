#include "daemon/history/journal/incident_index.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "daemon/alerting/causes/incidents.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/stable_sort.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/overview.hpp"

namespace qw::journal {
namespace {

constexpr std::size_t kMaxEpisodesKept = 100;
/// Alerts name a cause for this long after it has ended.
constexpr Nanoseconds kCauseLingers = std::chrono::minutes(2);
/// The first symptom and the first evidence of its cause can come from different probe rounds.
constexpr Nanoseconds kEvidenceLags = std::chrono::seconds(30);
/// The time in an alert's ID differs from that of its event by an evaluation, or by a step of the clock.
constexpr Nanoseconds kAlertTimeSlack = std::chrono::minutes(5);

bool starts_problem(const Event& event) {
  if (event.change == Change::ended) return false;
  if (event.kind == Kind::alert) return event.what == "firing" && event.change == Change::began;
  return event.kind != Kind::daemon && event.kind != Kind::delivery && event.severity > Severity::info;
}

/// Alerts without a target are kept apart by their host and cause, or else by their name.
std::string subject_of_series(const Event& event) {
  if (!event.target.name.empty()) return fmt::format("target {} {}", event.target.system, event.target.name);
  return fmt::format("host {} {} {}", label_of_alert(event, "host"), label_of_alert(event, "peer"),
                     evidence_named(event, "alertname"));
}

std::string hash_of_alert(const Event& event) {
  const auto id = rules::incident_of_alert(evidence_named(event, "alertname"), event.target.system,
                                           event.target.name, label_of_alert(event, "host"), event.at);
  return std::string(causes::subject_of_incident(id));
}

/// Releases up to 0.2.0 wrote no ID.
std::string id_of_cause(const Event& event) {
  const auto id = evidence_named(event, "incident");
  return id.empty() ? causes::make_incident_id(start_of(event), event.what + " " + event.subject)
                    : std::string(id);
}

void add_episode_of(const Event& cause, std::vector<Episode>& episodes) {
  constexpr std::uint64_t kHighest = 1'000'000;
  const auto number =
      static_cast<unsigned>(std::min(parse_uint64(evidence_named(cause, "episode")).value_or(1), kHighest));
  if (!episodes.empty() && episodes.back().number >= number) {
    episodes.back().ended.reset();
    return;
  }
  // The cause of a flapping fault lasts between its episodes.
  if (!episodes.empty() && !episodes.back().ended) episodes.back().ended = start_of(cause);
  if (episodes.size() == kMaxEpisodesKept) episodes.erase(episodes.begin());
  episodes.push_back({.number = number, .since = start_of(cause)});
}

/// Whether `alert`, which has no target, reports this cause.
bool reports_cause(const Event& alert, const Event& cause) {
  const auto kind = label_of_alert(alert, "cause");
  const auto host = label_of_alert(alert, "host");
  if (kind.empty()) return false;
  if (host.empty()) return kind == cause.what;
  const auto is_end = [&cause](std::string_view end) {
    return end == evidence_named(cause, "host") || end == evidence_named(cause, "peer");
  };
  return is_end(host) && is_end(label_of_alert(alert, "peer"));
}

/// Severity decides, and of equally severe problems a split brain says the most.
auto rank_of_headline(const Event& event) {
  return std::pair(event.severity, event.kind == Kind::split_brain);
}

}  // namespace

std::string_view IncidentRecord::members_of(const TargetId& target) const {
  const auto prefix = fmt::format("{}/{}: ", target.system, target.name);
  for (const auto& [fact, value] : headline.evidence) {
    if (fact == "members" && value.starts_with(prefix)) return std::string_view(value).substr(prefix.size());
  }
  return {};
}

std::string_view label_of_alert(const Event& event, std::string_view label) {
  const auto prefix = fmt::format(" {}=", label);
  const auto at = event.subject.find(prefix);
  if (at == std::string::npos) return {};
  const auto rest = std::string_view(event.subject).substr(at + prefix.size());
  return rest.substr(0, rest.find(' '));
}

void IncidentIndex::take(const Event& event) {
  first_event_ = std::min(first_event_, event.at);
  if (event.change != Change::ended && event.kind != Kind::cause && !starts_problem(event)) return;
  const Key key{event.target, event.kind, event.what, event.subject};
  if (event.change == Change::ended) {
    close(key, event.at);
  } else if (event.kind == Kind::cause) {
    take_cause(event, key);
  } else {
    take_problem(event, key);
  }
}

std::size_t IncidentIndex::add(Entries& entries, IncidentRecord record) {
  if (entries.size() >= kMaxEntries) {
    const auto ended =
        std::ranges::find_if(entries, [](const auto& entry) { return entry.second.open == 0; });
    entries.erase(ended == entries.end() ? entries.begin() : ended);
  }
  if (latest_.size() >= 4 * kMaxEntries)
    std::erase_if(latest_, [this](const auto& entry) {
      return !causes_.contains(entry.second) && !series_.contains(entry.second);
    });
  entries.emplace(++added_, Entry{.record = std::move(record)});
  return added_;
}

void IncidentIndex::close(const Key& key, WallTime at) {
  const auto open = open_.extract(key);
  if (!open) return;
  auto& entries = std::get<Kind>(key) == Kind::cause ? causes_ : series_;
  const auto found = entries.find(open.mapped());
  if (found == entries.end()) return;
  auto& entry = found->second;
  entry.last_change = std::max(entry.last_change, at);
  if (--entry.open == 0) entry.record.episodes.back().ended = entry.last_change;
}

void IncidentIndex::take_cause(const Event& event, const Key& key) {
  const auto id = id_of_cause(event);
  const auto known = latest_.find(id);
  const auto number = known != latest_.end() && causes_.contains(known->second)
                          ? known->second
                          : add(causes_, {.id = id, .headline = event, .since = start_of(event)});
  latest_[id] = number;
  // An update changes the ID if the daemon found the cause before it had read its journal.
  if (const auto open = open_.find(key); open != open_.end() && open->second != number) close(key, event.at);
  auto& entry = causes_.at(number);
  if (open_.emplace(key, number).second) ++entry.open;
  auto& record = entry.record;
  const auto severity = std::max(record.headline.severity, event.severity);
  record.headline = event;
  record.headline.severity = severity;
  add_episode_of(event, record.episodes);
  for (auto& target : targets_of_cause(event)) {
    const auto place = std::ranges::lower_bound(record.targets, target);
    if (place == record.targets.end() || *place != target) record.targets.insert(place, std::move(target));
  }
}

void IncidentIndex::take_problem(const Event& event, const Key& key) {
  const auto subject = subject_of_series(event);
  const auto open = open_.find(key);
  const auto latest = latest_.find(subject);
  auto found = series_.find(open != open_.end()       ? open->second
                            : latest != latest_.end() ? latest->second
                                                      : 0);
  const bool is_new = open == open_.end();
  if (is_new && is_update(event)) return;

  // A standing warning must not join everything that follows it into one incident.
  if (found == series_.end() || (is_new && event.at - found->second.last_change > kBefore)) {
    IncidentRecord record{.id = causes::make_incident_id(event.at, subject),
                          .headline = event,
                          .episodes = {{.since = event.at, .ended = event.at}},
                          .since = event.at};
    if (!event.target.name.empty()) record.targets.push_back(event.target);
    found = series_.find(add(series_, std::move(record)));
    latest_[subject] = found->first;
  }

  auto& entry = found->second;
  auto& headline = entry.record.headline;
  if (rank_of_headline(event) > rank_of_headline(headline) ||
      (about(event) == about(headline) && event.severity == headline.severity))
    headline = event;
  if (!is_new) return;

  entry.last_began = std::max(entry.last_began, event.at);
  entry.last_change = std::max(entry.last_change, event.at);
  if (event.change == Change::began && open_.size() < OpenEvents::kMost) {
    open_.emplace(key, found->first);
    ++entry.open;
  }
  entry.record.episodes.back().ended = entry.open > 0 ? std::nullopt : std::optional(entry.last_change);
  if (event.kind == Kind::alert)
    entry.alerts.try_emplace(hash_of_alert(event), Period{.first = event.at, .last = event.at})
        .first->second.last = event.at;
}

/// The latest cause that affected the target at `at`. A cause that is much older than the problems does not
/// count.
const IncidentIndex::Entry* IncidentIndex::cause_of(const Entry& series, WallTime at) const {
  const auto& problem = series.record.headline;
  const bool has_target = !problem.target.name.empty();
  const auto earliest = has_target ? series.record.since - kBefore : WallTime::min();
  const Entry* best = nullptr;
  std::pair<bool, WallTime> best_rank;
  for (const auto& [number, cause] : causes_) {
    for (const auto& episode : cause.record.episodes) {
      if (episode.since < earliest || episode.since > at + kEvidenceLags ||
          episode.ended.value_or(at) < at - kCauseLingers)
        continue;
      const bool is_related = has_target ? std::ranges::binary_search(cause.record.targets, problem.target)
                                         : reports_cause(problem, cause.record.headline);
      const std::pair rank(cause.record.headline.what == label_of_alert(problem, "cause"), episode.since);
      if (!is_related || (best != nullptr && rank < best_rank)) continue;
      best = &cause;
      best_rank = rank;
    }
  }
  return best;
}

std::vector<IncidentRecord> IncidentIndex::list(std::size_t most) const {
  std::vector<const Entry*> all;
  for (const auto* entries : {&series_, &causes_}) {
    for (const auto& [number, entry] : *entries) all.push_back(&entry);
  }
  sort_stably(all, [](const Entry* entry) { return entry->record.since; });
  std::vector<IncidentRecord> out;
  for (const auto* entry : all | std::views::reverse) {
    if (out.size() == most) break;
    const auto& record = entry->record;
    // A worse problem that joins the series after its cause has ended must not be hidden by that cause.
    if (record.has_cause() || cause_of(*entry, record.since) == nullptr ||
        (entry->open > 0 && cause_of(*entry, record.headline.at) == nullptr))
      out.push_back(record);
  }
  return out;
}

std::optional<IncidentRecord> IncidentIndex::find(std::string_view id) const {
  for (const auto* entries : {&causes_, &series_}) {
    for (const auto& [number, entry] : *entries) {
      if (entry.record.id == id) return entry.record;
    }
  }

  constexpr std::uint64_t kLatestSecond = 7'000'000'000;
  const auto second = parse_uint64(id.substr(0, id.find('-')));
  if (!second || *second > kLatestSecond || series_.empty()) return std::nullopt;

  // An alert that was taken over from a peer has fired before this journal began.
  const auto fired =
      std::max(WallTime(std::chrono::seconds(static_cast<std::int64_t>(*second))), first_event_);
  const Entry* nearest = nullptr;
  auto least = kAlertTimeSlack;
  for (const auto& [number, entry] : series_) {
    const auto alert = entry.alerts.find(causes::subject_of_incident(id));
    if (alert == entry.alerts.end()) continue;
    const Nanoseconds distance =
        std::max<Nanoseconds>(alert->second.first - fired, fired - alert->second.last);
    if (distance > least) continue;
    least = distance;
    nearest = &entry;
  }
  if (nearest == nullptr) return std::nullopt;

  // An alert can fire minutes after its cause has ended, as when a split brain follows a partition.
  const auto* cause = cause_of(*nearest, fired);
  if (cause == nullptr) cause = cause_of(*nearest, nearest->record.since);
  return (cause != nullptr ? cause : nearest)->record;
}

}  // namespace qw::journal
