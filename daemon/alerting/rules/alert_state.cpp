#include "daemon/alerting/rules/alert_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/alerting/health/deferral.hpp"
#include "daemon/alerting/health/policy.hpp"
#include "daemon/core/model/alert.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::rules {
namespace {

/// The signal keeps a confirmed split brain at 1 for as long as that is justified, and then reports unchecked
/// members instead of 0. That is a result, not missing data: one dead host must not keep the alert firing.
bool is_withheld(const std::vector<RuleSelector>& selectors, const TargetHealth& target) {
  return !selectors.empty() && selectors.front().name() == metric::kSplitBrain && target.names &&
         target.names->contains(metric::kSplitBrainUnchecked);
}

bool presents_problem(const std::vector<RuleSelector>& selectors) {
  return !selectors.empty() && selectors.front().name() == metric::kProblem;
}

/// Long enough for a listing that runs beside the probe rounds to time out.
constexpr Millis kSettingsWatched = 90 * 1000;

/// Problems with the daemon's own settings and accounts, which are usually fixed by restarting it. The first
/// probe rounds show them, so `for` says nothing about how long they take to reappear.
bool is_about_settings(const std::vector<RuleSelector>& selectors) {
  constexpr std::string_view kMetrics[] = {metric::kTargetIncomplete, "quorumwatch_members_discovery_failed",
                                           metric::kRttMethodDegraded};
  return !selectors.empty() && std::ranges::find(kMetrics, selectors.front().name()) != std::end(kMetrics);
}

/// The targets that an alert with these labels may concern.
std::span<const TargetHealth> targets_of(const DataHealth& health, const std::string& system,
                                         const std::string& target) {
  if (system.empty()) return health.targets;
  if (target.empty()) return std::ranges::equal_range(health.targets, system, {}, &TargetHealth::system);
  return std::ranges::equal_range(health.targets, std::tie(system, target), {},
                                  [](const TargetHealth& one) { return std::tie(one.system, one.target); });
}

/// Adds to the time in which the cluster has responded without the alert's member, and returns whether that
/// has reached the bound. Events grow old even while all members respond.
bool count_unconfirmed(ActiveAlert& alert, Millis elapsed, const DataHealth& data, bool is_about_events) {
  const auto member = alert.labels.get("member");
  const auto lacks_member = [member](const TargetHealth& target) {
    return member.empty() ? !target.coverage.unreachable.empty()
                          : target.coverage.unreachable.contains(member);
  };
  const auto responded = [](const TargetHealth& target) { return target.coverage.responded; };
  const auto targets = targets_of(data, alert.system, alert.target);
  if (alert.unknown_since && std::ranges::all_of(targets, responded) &&
      (is_about_events || std::ranges::any_of(targets, lacks_member)))
    alert.unconfirmed += elapsed;
  return std::chrono::milliseconds(alert.unconfirmed) >= health::kLongestUnknown;
}

}  // namespace

std::string_view name(AlertState state) {
  switch (state) {
    case AlertState::inactive:
      return "inactive";
    case AlertState::pending:
      return "pending";
    case AlertState::firing:
      break;
  }
  return "firing";
}

void expire(ActiveAlert& alert) {
  alert.is_expired = !health::reports_lost_data(alert.labels.get("alertname"));
}

AlertStates::AlertStates(RulePtr rule)
    : rule_(std::move(rule)),
      selectors_(std::make_shared<const std::vector<RuleSelector>>(selectors_of(*rule_->expr))),
      asks_for_absence_(rules::asks_for_absence(*rule_->expr)),
      range_(longest_range(*rule_->expr)),
      threshold_(longest_threshold(*rule_->expr)) {}

std::size_t AlertStates::place_of(const Labels& labels) const {
  const auto found = std::ranges::lower_bound(
      alerts_, labels, {}, [](const Entry& entry) -> const Labels& { return entry.alert->labels; });
  const bool there = found != alerts_.end() && found->alert->labels == labels;
  return there ? static_cast<std::size_t>(found - alerts_.begin()) : alerts_.size();
}

const ActiveAlert* AlertStates::find(const Labels& labels) const {
  const auto place = place_of(labels);
  return place == alerts_.size() ? nullptr : alerts_[place].alert.get();
}

std::optional<std::size_t> AlertStates::recall(std::size_t& cursor, const Labels& source) const {
  // A few results may have gone since; where more did, it is only slower for once.
  constexpr std::size_t kAhead = 8;
  for (auto i = cursor; i < std::min(order_.size(), cursor + kAhead); ++i) {
    const auto& entry = alerts_[order_[i]];
    if (!entry.source || *entry.source != source) continue;
    cursor = i + 1;
    return order_[i];
  }
  return std::nullopt;
}

Result<void> AlertStates::update(std::vector<Candidate> candidates, Millis at, std::size_t limit,
                                 const DataHealth* health, const Look& look, const Lasted& lasted) {
  if (health) discount_pause(health->paused);
  if (health && asks_for_absence_) leave_out_unseen(candidates, *health);
  const auto twice = [] {
    return fail(ErrorKind::rejected,
                "vector contains metrics with the same labelset after applying alert labels");
  };
  // First where each one belongs, as the same labels twice must change nothing.
  constexpr std::size_t kNobody = static_cast<std::size_t>(-1);
  std::vector<std::size_t> candidate_of(alerts_.size(), kNobody);
  std::vector<std::size_t> added;
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    const auto place = candidates[i].known ? *candidates[i].known : place_of(candidates[i].labels);
    if (place == alerts_.size()) {
      added.push_back(i);
      continue;
    }
    if (candidate_of[place] != kNobody) return twice();
    candidate_of[place] = i;
  }
  const auto labels_of = [&](std::size_t i) -> const Labels& { return candidates[i].labels; };
  std::ranges::sort(added, {}, labels_of);
  if (std::ranges::adjacent_find(added, {}, labels_of) != added.end()) return twice();

  std::vector<Entry> next;
  next.reserve(alerts_.size() + added.size());
  order_.assign(candidates.size(), 0);
  std::size_t active = 0;
  const auto keep = [&](Entry entry, std::size_t candidate, Outcome outcome) {
    active += outcome == Outcome::active ? 1 : 0;
    if (outcome == Outcome::gone) return;
    if (candidate != kNobody) order_[candidate] = static_cast<std::uint32_t>(next.size());
    next.push_back(std::move(entry));
  };
  const auto add_new = [&](std::size_t i) {
    Entry entry;
    take(entry, candidates[i], at, health);
    keep(std::move(entry), i, Outcome::active);
  };
  auto new_one = added.begin();
  for (std::size_t place = 0; place < alerts_.size(); ++place) {
    auto& entry = alerts_[place];
    while (new_one != added.end() && candidates[*new_one].labels < entry.alert->labels) add_new(*new_one++);
    const auto candidate = candidate_of[place];
    if (candidate != kNobody) {
      take(entry, candidates[candidate], at, health);
      keep(std::move(entry), candidate, Outcome::active);
      continue;
    }
    auto alert = *entry.alert;
    const auto outcome = missing(alert, entry.gap, at, health, look, lasted);
    if (alert != *entry.alert) entry.alert = std::make_shared<const ActiveAlert>(std::move(alert));
    keep(std::move(entry), kNobody, outcome);
  }
  while (new_one != added.end()) add_new(*new_one++);
  alerts_ = std::move(next);
  updated_ = at;
  if (limit > 0 && active > limit) {
    alerts_.clear();
    order_.clear();
    ++transitions_;
    return fail(ErrorKind::rejected, fmt::format("exceeded limit of {} with {} alerts", limit, active));
  }
  if (!presents_problem(*selectors_)) note_further_subjects(at);
  return {};
}

void AlertStates::defer_first_steps(const DataHealth& health) {
  // The texts of the verdict are already deferred.
  if (presents_problem(*selectors_) || health::topic_of_alert(rule_->name) == health::Topic::split_brain)
    return;
  for (auto& entry : alerts_) {
    const auto step = entry.alert->annotations.get("first_step");
    if (step.empty() || entry.alert->target.empty() || entry.alert->state == AlertState::inactive) continue;
    const auto targets = targets_of(health, entry.alert->system, entry.alert->target);
    const auto deferral = targets.empty() ? std::string_view() : targets.front().deferral;
    const bool is_deferred = health::is_deferral(step);
    if (step == deferral || (deferral.empty() && !is_deferred)) continue;

    if (!is_deferred) entry.own_step = std::make_shared<const std::string>(step);
    // A restored alert has no step of its own until its annotations are expanded again.
    const auto own_step = entry.own_step ? std::string_view(*entry.own_step) : kGeneralFirstStep;
    auto alert = *entry.alert;
    alert.annotations.set("first_step", deferral.empty() ? own_step : deferral);
    entry.alert = std::make_shared<const ActiveAlert>(std::move(alert));
  }
}

/// The samples from before a pause are still selected after it, but the pause must not count towards `for`.
void AlertStates::discount_pause(Millis paused) {
  const auto pause = paused - std::exchange(paused_, paused).value_or(paused);
  if (pause == 0) return;
  if (updated_) *updated_ += pause;
  for (auto& entry : alerts_) {
    auto alert = *entry.alert;
    // present() discounts all the time for which an alert was unknown.
    if (alert.state == AlertState::pending && !alert.unknown_since) alert.active_at += pause;
    if (std::chrono::milliseconds(pause) > kAlertLifetime) expire(alert);
    if (alert != *entry.alert) entry.alert = std::make_shared<const ActiveAlert>(std::move(alert));
  }
}

/// The entry as of this evaluation, in which it has a result.
void AlertStates::take(Entry& entry, Candidate& candidate, Millis at, const DataHealth* health) {
  const bool is_new = !entry.alert || entry.alert->state == AlertState::inactive;
  auto alert = entry.alert ? *entry.alert : ActiveAlert();
  if (is_new) {
    auto labels = entry.alert ? std::move(alert.labels) : std::move(candidate.labels);
    if (!candidate.same_annotations) alert.annotations = Labels();
    ActiveAlert begun;
    begun.labels = std::move(labels);
    begun.annotations = std::move(alert.annotations);
    begun.active_at = at;
    if (alert.resolved_at && at - *alert.resolved_at < health::kGroupLasts) begun.page = alert.page;
    alert = std::move(begun);
    ++transitions_;
  }
  alert.value = candidate.value;
  if (!candidate.same_annotations) {
    alert.annotations = std::move(candidate.annotations);
    entry.own_step = nullptr;
  }
  alert.system = std::move(candidate.system);
  alert.target = std::move(candidate.target);
  if (health != nullptr && !alert.target.empty()) {
    for (const auto& target : targets_of(*health, alert.system, alert.target)) {
      if (target.target == alert.target) alert.denied = target.coverage.denied_parts();
    }
  }
  present(alert, at);
  entry.gap = {};
  entry.incomplete = candidate.incomplete;
  if (!entry.source || *entry.source != candidate.source)
    entry.source = std::make_shared<const Labels>(std::move(candidate.source));
  if (!entry.alert || *entry.alert != alert)
    entry.alert = std::make_shared<const ActiveAlert>(std::move(alert));
}

AlertStates::Outcome AlertStates::present(ActiveAlert& alert, Millis at) {
  if (std::exchange(alert.is_expired, false) || alert.unknown_since) ++transitions_;
  // Time without evidence does not count towards `for`.
  if (alert.state == AlertState::pending)
    alert.active_at += at - std::min(alert.unknown_since.value_or(at), at);
  alert.keep_firing_since = std::nullopt;
  alert.unknown_since = std::nullopt;
  alert.unconfirmed = 0;
  const bool due = at - alert.active_at >= rule_->hold;
  if (alert.state == AlertState::pending && due) {
    alert.state = AlertState::firing;
    alert.fired_at = at;
    ++transitions_;
  } else if (alert.state == AlertState::firing && !due) {
    // A reload made `for` longer.
    alert.state = AlertState::pending;
    alert.fired_at = std::nullopt;
    ++transitions_;
  }
  return Outcome::active;
}

AlertStates::Outcome AlertStates::missing(ActiveAlert& alert, DataGap& gap, Millis at,
                                          const DataHealth* health, const Look& look, const Lasted& lasted) {
  if (alert.state != AlertState::inactive && health && is_unknown(alert, gap, at, *health, look, lasted)) {
    if (!alert.unknown_since) ++transitions_;
    alert.unknown_since = alert.unknown_since.value_or(at);
    return Outcome::active;
  }
  alert.unknown_since = std::nullopt;
  if (keeps_firing(alert, at)) return Outcome::active;
  const bool over = alert.resolved_at && at - *alert.resolved_at > kResolvedRetention;
  if (alert.state == AlertState::pending || over) {
    ++transitions_;
    return Outcome::gone;
  }
  if (alert.state == AlertState::firing) {
    alert.state = AlertState::inactive;
    alert.resolved_at = at;
    ++transitions_;
  }
  return Outcome::ended;
}

bool AlertStates::keeps_firing(ActiveAlert& alert, Millis at) const {
  if (alert.state != AlertState::firing || rule_->keep_firing <= 0) return false;
  if (!alert.keep_firing_since) alert.keep_firing_since = at;
  return at - *alert.keep_firing_since < rule_->keep_firing;
}

/// That there was no look yet is not absence: no alert begins with it.
void AlertStates::leave_out_unseen(std::vector<Candidate>& candidates, const DataHealth& health) const {
  std::erase_if(candidates, [&](const Candidate& candidate) {
    if (candidate.known || place_of(candidate.labels) != alerts_.size()) return false;
    return std::ranges::any_of(
        targets_of(health, candidate.system, candidate.target), [&](const TargetHealth& target) {
          return !target.watched_since && (candidate.target.empty() || candidate.target == target.target) &&
                 reads_series_of(target);
        });
  });
}

bool AlertStates::is_unknown(ActiveAlert& alert, DataGap& gap, Millis at, const DataHealth& health,
                             const Look& look, const Lasted& lasted) const {
  // A user's rule may read the verdict, which itself keeps a problem until there is evidence of its end. An
  // expired alert keeps its start while the verdict confirms the problem again.
  if (presents_problem(*selectors_)) return alert.is_expired && is_too_new(alert, health.since, at);
  if (!asks_for_absence_) gap.update(at, lacks_data(alert, health, look));
  if (gap.is_open()) {
    // The page about a member that is down is not endless, and the events that a rule counts over a range do
    // not stay recent.
    const bool is_bounded =
        range_ > 0 || health::severity_of_label(alert.labels.get("severity")) == health::Severity::critical;
    return !is_bounded ||
           !count_unconfirmed(alert, std::max<Millis>(0, at - updated_.value_or(at)), health, range_ > 0);
  }
  // Not even a rule that asks for absence can say more before we have looked; and what made it true may lie
  // before our start, in history that nobody has any more.
  if (!selectors_->empty() && is_too_new(alert, health.since, at)) return true;
  return std::ranges::any_of(targets_of(health, alert.system, alert.target), [&](const TargetHealth& target) {
    const bool began_here = target.watched_since && alert.active_at >= *target.watched_since;
    // The metric may be missing from the first rounds after a gap, or until the first listing of consumers.
    const bool is_of_consumer =
        !alert.labels.get("topic").empty() || !alert.labels.get("consumer_group").empty();
    const bool was_hidden = !alert.target.empty() && (is_of_consumer || gap.postpone(0) > 0);
    if (!alert.target.empty() && alert.target != target.target) return false;
    if (began_here || !(was_hidden || reads_series_of(target))) return false;
    if (!target.watched_since) return true;
    // The signals of a new probe gather no history while their subject is unobserved.
    const auto since = gap.postpone(*target.watched_since);
    return is_too_new(alert, since, at) || may_last_longer(alert, at - since, lasted);
  });
}

bool AlertStates::lacks_data(const ActiveAlert& alert, const DataHealth& health, const Look& look) const {
  // Selecting the series is not free, and is the same for all targets.
  std::optional<SeriesThere> there;
  const bool is_of_member = !alert.labels.get("member").empty();
  return std::ranges::any_of(targets_of(health, alert.system, alert.target), [&](const TargetHealth& target) {
    if (alert.target.empty() ? !reads_series_of(target) : alert.target != target.target) return false;
    const auto is_measured = [&] {
      if (!look) return target.coverage.responded;
      if (!there) there = look(alert);
      if (*there == SeriesThere::all || !target.coverage.responded) return *there == SeriesThere::all;
      return is_withheld(*selectors_, target) || (*there == SeriesThere::some && !is_of_member);
    };
    return target.coverage.is_unknown(alert.labels, is_measured) ||
           (!alert.target.empty() && target.coverage.has_lost_permission(alert.labels, alert.denied) &&
            !is_measured());
  });
}

bool AlertStates::is_too_new(const ActiveAlert& alert, std::optional<Millis> watched_since, Millis at) const {
  if (!watched_since) return true;
  if (alert.active_at >= *watched_since) return false;
  const auto needed = std::max({kLeastWatched, rule_->hold, range_});
  return at - *watched_since < (is_about_settings(*selectors_) ? std::min(needed, kSettingsWatched) : needed);
}

/// A duration that the daemon counts itself restarts with the first probe, so the true one may exceed the
/// threshold. A duration that clearly began before the first probe has not restarted.
bool AlertStates::may_last_longer(const ActiveAlert& alert, Millis watched, const Lasted& lasted) const {
  if (threshold_ == 0 || !lasted || watched >= threshold_ + kLeastWatched) return false;
  const auto duration = lasted(alert);
  return duration > 0 && std::abs(duration - watched) < kLeastWatched;
}

bool AlertStates::reads_series_of(const TargetHealth& target) const {
  return std::ranges::any_of(*selectors_, [&](const RuleSelector& selector) {
    if (!selector.can_match_target(target.system, target.target)) return false;
    if (!target.names) return true;
    if (!selector.name().empty()) return target.names->contains(selector.name());
    return std::ranges::any_of(*target.names,
                               [&](const std::string& name) { return selector.can_match_name(name); });
  });
}

AlertState AlertStates::state() const {
  auto highest = AlertState::inactive;
  for (const auto& entry : alerts_) highest = std::max(highest, entry.alert->state);
  return highest;
}

bool AlertStates::any_pending() const {
  return std::ranges::any_of(alerts_,
                             [](const Entry& entry) { return entry.alert->state == AlertState::pending; });
}

void AlertStates::restore(std::vector<ActiveAlert> alerts) {
  // A rule without alerts is rarely evaluated, so it may have missed a pause.
  if (alerts_.empty()) paused_ = updated_ = std::nullopt;
  std::map<Labels, Entry> all;
  for (auto& entry : alerts_) all[entry.alert->labels] = std::move(entry);
  for (auto& alert : alerts) {
    Entry entry;
    entry.alert = std::make_shared<const ActiveAlert>(std::move(alert));
    auto labels = entry.alert->labels;
    all.insert_or_assign(std::move(labels), std::move(entry));
  }
  alerts_.clear();
  order_.clear();
  for (auto& [labels, entry] : all) alerts_.push_back(std::move(entry));
}

void AlertStates::adopt(std::vector<ActiveAlert> alerts) {
  std::erase_if(alerts, [this](const ActiveAlert& alert) {
    const auto* known = find(alert.labels);
    return known && known->state != AlertState::inactive;
  });
  if (alerts.empty()) return;
  restore(std::move(alerts));
  ++transitions_;
}

std::vector<ActiveAlertPtr> AlertStates::let_go(std::string_view system, std::string_view target) {
  std::vector<ActiveAlertPtr> gone;
  std::erase_if(alerts_, [&](const Entry& entry) {
    const auto& alert = *entry.alert;
    if (alert.state == AlertState::inactive || alert.system != system || alert.target != target) return false;
    gone.push_back(entry.alert);
    return true;
  });
  if (gone.empty()) return gone;
  order_.clear();
  ++transitions_;
  return gone;
}

std::vector<DerivedSample> AlertStates::write(const DerivedFamilies& families) {
  std::vector<DerivedSample> out;
  out.reserve(alerts_.size() * 2);
  for (auto& entry : alerts_) {
    const auto& alert = *entry.alert;
    if (alert.state == AlertState::inactive) continue;
    const bool firing = alert.state == AlertState::firing;
    const auto before = entry.series ? *entry.series : Entry::Series();
    const auto series_of = [&](const DerivedSeriesPtr& known, std::string_view name, bool with_state) {
      if (known) return known;
      std::vector<Labels::Pair> labels(alert.labels.begin(), alert.labels.end());
      labels.emplace_back(kNameLabel, name);
      if (with_state) labels.emplace_back("alertstate", rules::name(alert.state));
      return families.make(Labels(std::move(labels)));
    };
    // A series takes about 1 kB, so the entry keeps only those that the alert writes now.
    Entry::Series series;
    auto& state = firing ? series.firing : series.pending;
    state = series_of(firing ? before.firing : before.pending, "ALERTS", true);
    series.for_state = series_of(before.for_state, "ALERTS_FOR_STATE", false);
    if (alert.unknown_since) series.unknown = series_of(before.unknown, "quorumwatch_alert_unknown", false);
    if (series.firing != before.firing || series.pending != before.pending ||
        series.unknown != before.unknown)
      entry.series = std::make_shared<const Entry::Series>(series);
    out.push_back({state, 1});
    // Whole seconds, as in Prometheus.
    out.push_back({series.for_state, static_cast<double>(alert.active_at / 1000)});
    if (alert.unknown_since) out.push_back({series.unknown, 1});
  }
  return out;
}

}  // namespace qw::rules
