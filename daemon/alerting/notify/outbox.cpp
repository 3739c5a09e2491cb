#include "daemon/alerting/notify/outbox.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <tuple>
#include <utility>

namespace qw::notify {
namespace {

/// Enough for the first probe rounds and an evaluation. Alertmanager keeps the alert for much longer.
constexpr Nanoseconds kRestoredWait = std::chrono::seconds(15);

/// After the last failed request. It covers that request's timeout, so later probes use the repaired network.
constexpr Nanoseconds kReconnected = std::chrono::seconds(20);

/// After a pause, all rule groups are due at once.
constexpr Nanoseconds kAllGroupsEvaluated = std::chrono::seconds(15);

/// Beyond `max_alerts`, so that a flood of warnings cannot withhold a page.
constexpr std::size_t kReserveForPages = 10'000;

bool is_firing_page(const Alert& alert) {
  return !alert.ends_at && alert.labels.get("severity") == "critical";
}

bool has_cause(const Alert& alert) {
  return alert.annotations.get("cause").find_first_not_of(" \n") != std::string_view::npos;
}

/// A cause or an advice that arrives before Alertmanager's next notification is part of it.
bool has_urgent_text(const Alert& alert, const Alert& before) {
  return (has_cause(alert) && !has_cause(before)) ||
         alert.annotations.get("first_step") != before.annotations.get("first_step");
}

/// Whether Alertmanager keeps this alert apart from the copies that other daemons send.
bool is_own_copy(const Alert& alert) {
  return !alert.labels.get("daemon").empty();
}

}  // namespace

void Outbox::update(const std::vector<AlertPtr>& alerts, SteadyTime now, WallTime wall) {
  for (auto& [key, entry] : entries_) entry.listed = false;
  std::optional<Ended> spare;
  for (const auto& alert : alerts) {
    if (const auto known = unchanged_.find(alert); known != unchanged_.end()) {
      known->second->listed = true;
      continue;
    }
    auto found = entries_.find(alert);
    if (alert->handed_over) {
      if (found == entries_.end()) continue;
      if (!is_own_copy(*alert)) {
        entries_.erase(found);
        unchanged_.clear();
      } else if (fires(found->second)) {
        // The other daemon's copy must arrive first, or the page would end.
        resolve(found->second, now, wall);
        // An undelivered risk to data keeps firing, and stays due.
        if (!fires(found->second)) found->second.due = now + options_.resend;
      }
      continue;
    }
    if (found == entries_.end()) {
      if (entries_.size() >= options_.max_alerts && (alert->ends_at || !make_room(spare)) &&
          !(is_firing_page(*alert) && entries_.size() < options_.max_alerts + kReserveForPages)) {
        ++left_out_;
        continue;
      }
      found =
          entries_
              .emplace(
                  alert,
                  Entry{.alert = alert, .due = now, .since = began(*alert, now, wall), .number = ++arrivals_})
              .first;
      // The saved state may be older than a resolution that was sent. An alert about data does not wait,
      // because it may be undelivered, and no probe can find it again.
      const auto& checks = options_.backlog;
      if (!alert->ends_at && checks.is_unprobed && checks.is_unprobed(alert->labels) &&
          !checks.is_about_data(alert->labels)) {
        found->second.is_restored = true;
        found->second.due = now + kRestoredWait;
      }
    } else {
      take_over(found->second, alert, now);
    }
    found->second.listed = true;
  }
  for (auto& [key, entry] : entries_) {
    if (!entry.listed && fires(entry)) resolve(entry, now, wall);
    if (entry.is_restored) release_restored(entry, now);
    entry.is_over = fires(entry) && entry.postponed_until && entry.said != Said::firing &&
                    options_.backlog.is_over && options_.backlog.is_over(entry.alert->labels);
  }
  check_backlog(now);
  refresh_related(now);
  std::erase_if(entries_, [&](const auto& one) { return is_done(one.second, now); });
  unchanged_.clear();
  unchanged_.reserve(entries_.size());
  for (auto& [key, entry] : entries_) unchanged_.emplace(entry.alert, &entry);
}

/// When an alert begins or ends, Alertmanager notifies with the texts of its whole group.
void Outbox::refresh_related(SteadyTime now) {
  std::set<std::string_view> targets;
  for (const auto& [key, entry] : entries_) {
    if (entry.since == now) targets.insert(entry.alert->labels.get("target"));
  }
  if (targets.empty()) return;
  for (auto& [key, entry] : entries_) {
    if (fires(entry) && entry.said == Said::firing && entry.has_unsent_text &&
        entry.alert->labels.get("severity") == "critical" &&
        targets.contains(entry.alert->labels.get("target")))
      entry.due = std::min(entry.due, now);
  }
}

void Outbox::resolve(Entry& entry, SteadyTime now, WallTime wall) {
  auto ended = std::make_shared<Alert>(*entry.alert);
  ended->ends_at = wall;
  take_over(entry, ended, now);
}

/// An end that is new here may be old: it is from before a restart.
SteadyTime Outbox::began(const Alert& alert, SteadyTime now, WallTime wall) const {
  if (!alert.ends_at) return now;
  return now - std::clamp<Nanoseconds>(wall - *alert.ends_at, Nanoseconds{}, options_.repeat_ended);
}

std::size_t Outbox::SameLabels::operator()(const AlertPtr& alert) const {
  constexpr std::hash<std::string_view> kText;
  std::size_t sum = 0;
  for (const auto& [name, value] : alert->labels) sum = sum * 31 + kText(name) * 7 + kText(value);
  return sum;
}

void Outbox::adopt(Outbox&& other) {
  entries_ = std::move(other.entries_);
  is_failing_ = other.is_failing_;
  cut_off_ = other.cut_off_;
  left_out_ = other.left_out_;
  unchanged_.clear();
  other.unchanged_.clear();
}

/// A changed annotation waits for the next time that the alert is said anyway, as in Prometheus: a value in
/// it changes with every evaluation.
void Outbox::take_over(Entry& entry, const AlertPtr& alert, SteadyTime now) {
  if (alert->ends_at && now < entry.fires_until) return;
  const bool same_state = entry.alert->ends_at.has_value() == alert->ends_at.has_value();
  const bool same = entry.alert == alert || *entry.alert == *alert;
  if (!same && has_urgent_text(*alert, *entry.alert) && !entry.is_settling && !entry.is_restored)
    entry.due = now;
  if (!same) entry.alert = alert;
  entry.has_unsent_text = entry.has_unsent_text || !same;
  if (same_state) return;
  entry.is_settling = entry.is_postponement_final = false;
  entry.postponed_until.reset();
  entry.since = now;
  entry.due = now;
}

/// All that have ended are looked for once an update: with as many alerts as there is room for, each further
/// one comes here.
bool Outbox::make_room(std::optional<Ended>& ended) {
  if (!ended) {
    ended.emplace();
    for (const auto& [key, entry] : entries_) {
      if (!fires(entry)) ended->emplace_back(entry.since, key);
    }
    std::ranges::sort(*ended, std::greater<>(), &Ended::value_type::first);
  }
  while (!ended->empty()) {
    const auto oldest = entries_.find(ended->back().second);
    ended->pop_back();
    if (oldest == entries_.end() || fires(oldest->second)) continue;
    entries_.erase(oldest);
    unchanged_.clear();
    ++left_out_;
    return true;
  }
  return false;
}

bool Outbox::is_waiting(const Entry& entry) const {
  // QuorumwatchNotificationsFail fires while an alert is waiting, so it must not wait for itself.
  if (entry.is_settling && !is_failing_) return false;
  if (!wants_sending(entry)) return false;
  if (entry.said != state(*entry.alert)) return true;
  // Alertmanager expires a firing alert whose resends fail.
  return fires(entry) && (entry.rejected != Said::nothing ||
                          (is_failing_ && entry.alert->labels.get("alertname") != options_.never_held));
}

bool Outbox::is_held(const Entry& entry) const {
  const auto name = entry.alert->labels.get("alertname");
  return held_ && held_->contains(name) && name != options_.never_held;
}

bool Outbox::is_repeated(const Entry& entry) const {
  return is_own_copy(*entry.alert) && !is_held(entry) && entry.due != SteadyTime::max();
}

bool Outbox::wants_sending(const Entry& entry) const {
  if (entry.is_over) return false;
  if (fires(entry)) return !is_held(entry);
  if (entry.said == Said::ended) return is_repeated(entry);
  return !is_held(entry) || entry.said != Said::nothing;
}

/// The rules keep an ended alert among theirs for a while; it must not come back as a new one.
bool Outbox::is_done(const Entry& entry, SteadyTime now) const {
  if (entry.listed || fires(entry)) return false;
  if (entry.said == Said::ended) return !is_repeated(entry);
  return now - entry.since > options_.keep_ended;
}

void Outbox::note_time(SteadyTime now) {
  if (now - std::exchange(noted_, now).value_or(now) <= kAlertLifetime) return;
  for (auto& [key, entry] : entries_) {
    if (fires(entry) && now - entry.since > kAlertLifetime)
      entry.due = std::max(entry.due, now + kAllGroupsEvaluated);
  }
}

std::vector<AlertPtr> Outbox::due(SteadyTime now) const {
  std::vector<const Entry*> ready;
  for (const auto& [key, entry] : entries_) {
    if (entry.due <= now && wants_sending(entry)) ready.push_back(&entry);
  }
  const auto count = std::min(ready.size(), options_.batch);
  const auto middle = ready.begin() + static_cast<std::ptrdiff_t>(count);
  std::ranges::partial_sort(ready, middle, {}, [](const Entry* entry) {
    return std::tuple(entry->rejected != Said::nothing, entry->due, entry->number);
  });
  std::vector<AlertPtr> out;
  for (std::size_t i = 0; i < count; ++i) out.push_back(ready[i]->alert);
  return out;
}

std::optional<SteadyTime> Outbox::next_due() const {
  std::optional<SteadyTime> next;
  for (const auto& [key, entry] : entries_) {
    if ((!next || entry.due < *next) && wants_sending(entry)) next = entry.due;
  }
  return next;
}

void Outbox::begin(const std::vector<AlertPtr>& alerts) {
  for (const auto& alert : alerts) {
    const auto found = entries_.find(alert);
    if (found != entries_.end() && found->second.said != state(*alert)) found->second.said = Said::unsure;
  }
}

/// What changed while the request was under way has another alert by now, and stays due.
void Outbox::acknowledge(const std::vector<AlertPtr>& alerts, SteadyTime now) {
  if (std::exchange(is_failing_, false)) {
    for (auto& [key, entry] : entries_) entry.is_postponement_final = entry.postponed_until.has_value();
  }
  for (const auto& alert : alerts) {
    const auto found = entries_.find(alert);
    if (found == entries_.end()) continue;
    auto& entry = found->second;
    entry.said = state(*alert);
    entry.rejected = Said::nothing;
    entry.was_accepted = !alert->ends_at;
    entry.is_settling = false;
    entry.fires_until = std::min(entry.fires_until, now + options_.resend);
    entry.has_unsent_text = entry.alert != alert;
    if (fires(entry) != !alert->ends_at || has_urgent_text(*entry.alert, *alert)) continue;
    if (fires(entry)) {
      entry.due = now + options_.resend;
    } else {
      const auto repetition = entry.since + options_.repeat_ended;
      entry.due = now < repetition ? repetition : SteadyTime::max();
    }
  }
}

void Outbox::postpone(Entry& entry, SteadyTime until, SteadyTime now) const {
  if (!entry.is_postponement_final)
    entry.postponed_until = std::max(until, entry.postponed_until.value_or(until));
  if (!is_failing_) entry.is_postponement_final = true;
  entry.due = std::max(now, entry.postponed_until.value_or(now));
  entry.is_settling = now < entry.due;
}

void Outbox::release_restored(Entry& entry, SteadyTime now) const {
  if (fires(entry) && entry.said == Said::nothing && !entry.postponed_until) {
    const auto is_failing = options_.backlog.is_confirmed(entry.alert->labels);
    // The alert of a problem that has recovered stays for a while, and is not sent unless the problem
    // returns.
    if (is_failing == false) entry.due = now + kRestoredWait;
    if (is_failing != true) return;
    entry.due = std::min(entry.due, now);
  }
  entry.is_restored = false;
}

void Outbox::check_backlog(SteadyTime now) {
  if (!cut_off_ || now >= *cut_off_ + options_.settling) return;
  const auto reconnected = *cut_off_ + kReconnected;
  for (auto& [key, entry] : entries_) {
    if (!fires(entry) || entry.said == Said::firing) continue;
    const auto& labels = entry.alert->labels;
    if (entry.since >= reconnected || labels.get("alertname") == options_.never_held) continue;
    if (options_.backlog.is_about_data(labels)) {
      if (!is_held(entry) && entry.rejected == Said::nothing) entry.fires_until = now + options_.keep_ended;
      continue;
    }
    postpone(entry, *cut_off_ + options_.settling, now);
    if (!options_.backlog.has_outage_since(labels, reconnected)) continue;
    entry.is_settling = false;
    entry.due = now;
  }
}

void Outbox::note_failure(SteadyTime now, bool is_unreachable) {
  is_failing_ = true;
  // Without other alerts to retry, such as the watchdog, no request could succeed during another wait.
  const bool has_other_requests = std::ranges::any_of(entries_, [&](const auto& pair) {
    const auto& entry = pair.second;
    return wants_sending(entry) && entry.due <= now && (!entry.postponed_until || entry.said == Said::firing);
  });
  for (auto& [key, entry] : entries_) {
    if (entry.postponed_until && !has_other_requests) entry.is_postponement_final = true;
  }
  if (is_unreachable && options_.backlog.has_lost_members && options_.backlog.has_lost_members())
    cut_off_ = now;
  check_backlog(now);
  for (auto& [key, entry] : entries_) {
    if (!fires(entry) || entry.said == Said::firing) continue;
    if (!options_.about_being_cut_off.contains(entry.alert->labels.get("alertname"))) continue;
    postpone(entry, now + options_.settling, now);
  }
}

bool Outbox::reject(const AlertPtr& alert, SteadyTime now) {
  const auto found = entries_.find(alert);
  if (found == entries_.end() || state(*found->second.alert) != state(*alert)) return false;
  auto& entry = found->second;
  const auto before = std::exchange(entry.rejected, state(*alert));
  entry.due = now + options_.resend;
  entry.is_settling = false;
  entry.fires_until = SteadyTime::min();
  const bool was_invalid = before == Said::firing && !entry.was_accepted;
  if (!fires(entry) && (was_invalid || now - entry.since > kAlertLifetime)) {
    entry.said = Said::ended;
    entry.rejected = Said::nothing;
    entry.due = SteadyTime::max();
    ++left_out_;
  }
  return before == Said::nothing;
}

bool Outbox::has_rejected() const {
  return std::ranges::any_of(entries_, [this](const auto& pair) {
    return pair.second.rejected != Said::nothing && is_waiting(pair.second);
  });
}

std::size_t Outbox::waiting() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(entries_, [this](const auto& one) { return is_waiting(one.second); }));
}

}  // namespace qw::notify
