#include "daemon/history/journal/alert_watch.hpp"

#include <fmt/format.h>

#include <functional>
#include <string_view>

#include "daemon/alerting/health/policy.hpp"
#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/changes/findings.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {
namespace {

using rules::ActiveAlert;
using rules::AlertState;

constexpr std::string_view kPending = "pending", kFiring = "firing", kUnknown = "unknown";
// A first step that contains a measurement changes at every evaluation.
constexpr unsigned kPromptStepChanges = 20;
constexpr Nanoseconds kStepChangeInterval = std::chrono::minutes(1);

Severity severity_of(const Labels& labels) {
  return health::severity_of_label(labels.get("severity"));
}

std::uint64_t hash_of(const Labels& labels, std::string_view ignored = {}) {
  constexpr std::hash<std::string_view> kText;
  std::uint64_t hash = 0;
  for (const auto& [name, value] : labels) {
    if (name != ignored) hash = (((hash * 31) + kText(name)) * 1009) + kText(value);
  }
  return hash;
}

TargetId target_of(const ActiveAlert& alert) {
  return {.system = sanitize(alert.system), .name = sanitize(alert.target)};
}

Evidence evidence_of(const ActiveAlert& alert) {
  Evidence out{{"alertname", std::string(alert.labels.get("alertname"))},
               {"value", print_number(alert.value)}};
  for (const auto* annotation : {"description", "first_step", "runbook_url", "cause"}) {
    const auto text = alert.annotations.get(annotation);
    if (!text.empty()) out.emplace_back(annotation, text);
  }
  if (alert.fired_at)
    out.emplace_back(
        "link", rules::incident_of_alert(alert.labels, WallTime(std::chrono::milliseconds(*alert.fired_at))));
  return out;
}

std::string summary_of(const ActiveAlert& alert) {
  const auto text = alert.annotations.get("summary");
  return text.empty() ? "" : ": " + shorten(text, kMaxText / 2);
}

/// The events of one look.
class Tell {
 public:
  Tell(const rules::RuleEngine& engine, WallTime at, std::uint64_t& left_out,
       AlertWatch::JournaledAlerts& journaled)
      : engine_(engine), at_(at), left_out_(left_out), journaled_(journaled) {}

  /// Both in order of labels.
  void compare(const rules::AlertStates* before, const rules::AlertStates* now) {
    static const std::vector<rules::AlertStates::Entry> kNone;
    const auto& old = before ? before->all() : kNone;
    const auto& fresh = now ? now->all() : kNone;
    auto a = old.begin();
    for (auto b = fresh.begin(); a != old.end() || b != fresh.end();) {
      if (b == fresh.end() || (a != old.end() && a->alert->labels < b->alert->labels)) {
        changed(&*(a++)->alert, nullptr);
      } else if (a == old.end() || b->alert->labels < a->alert->labels) {
        changed(nullptr, &*(b++)->alert);
      } else {
        if (a->alert != b->alert) changed(&*a->alert, &*b->alert);
        ++a;
        ++b;
      }
    }
  }
  /// An update that was too early when its alert last changed may be due now.
  void follow_values(const rules::AlertStates& states) {
    for (const auto& entry : states.all()) {
      if (entry.alert->state == AlertState::firing) follow_value(*entry.alert);
    }
  }
  void repeat_firing(const rules::AlertStates& states) {
    for (const auto& entry : states.all()) {
      if (entry.alert->state == AlertState::firing && updates_.size() < AlertWatch::kMostEvents)
        updates_.push_back(update_of(*entry.alert, "restored"));
    }
  }
  /// Alerts that differ only in severity share one entry, which must stay open while either of them fires.
  void keep_open(const rules::AlertStates& states) {
    if (!resolved_names_.contains(states.rule().name)) return;
    for (const auto& entry : states.all()) {
      const auto& alert = *entry.alert;
      if (alert.state != AlertState::firing) continue;
      const auto end = resolved_.find(hash_of(alert.labels, "severity"));
      if (end != resolved_.end()) events_[end->second] = update_of(alert, kOtherSeverityResolved);
    }
  }
  bool has_deferred_update() const { return has_deferred_update_; }
  std::vector<Event> take() {
    events_.insert(events_.end(), updates_.begin(), updates_.end());
    return std::move(events_);
  }

 private:
  /// What ends comes before what takes its place.
  void changed(const ActiveAlert* old, const ActiveAlert* fresh) {
    const auto before = old ? old->state : AlertState::inactive;
    const auto now = fresh ? fresh->state : AlertState::inactive;
    const bool was_unknown = old && old->unknown_since && before != AlertState::inactive;
    const bool is_unknown = fresh && fresh->unknown_since && now != AlertState::inactive;
    const auto& alert = fresh ? *fresh : *old;
    if (now == AlertState::firing) follow_value(alert);
    if (before == now && was_unknown == is_unknown) return;
    const auto summary = events_.size() < AlertWatch::kMostEvents ? summary_of(alert) : "";
    if (was_unknown && !is_unknown)
      tell(alert, kUnknown, Change::ended, Severity::info, "data is available again");
    if (before == AlertState::pending && now != before)
      tell(alert, kPending, Change::ended, Severity::info,
           now == AlertState::firing ? "the alert is now firing" : std::string(kPendingEnded));
    if (before == AlertState::firing && now != before)
      tell(alert, kFiring, Change::ended, Severity::info,
           !fresh && engine_.is_handed_over(alert.labels)
               ? std::string(kHandedOverPrefix) + "now probes the target and sends its alerts"
               : "resolved" + summary);
    if (now == AlertState::pending && now != before)
      tell(alert, kPending, Change::began, Severity::info, "pending" + summary);
    if (now == AlertState::firing && now != before)
      tell(alert, kFiring, Change::began, severity_of(alert.labels), "firing" + summary);
    if (is_unknown && !was_unknown)
      tell(alert, kUnknown, Change::began, Severity::warning,
           "no current data for the target or member, so the alert keeps its last state");
  }

  void tell(const ActiveAlert& alert, std::string_view what, Change change, Severity severity,
            std::string text) {
    bool is_left_out = events_.size() >= AlertWatch::kMostEvents;
    if (what == kFiring && change == Change::began) {
      journaled_[hash_of(alert.labels)].is_left_out = is_left_out;
    } else if (what == kFiring) {
      // An incident stays open until the journal has the end of each of its alerts.
      const auto began = journaled_.extract(hash_of(alert.labels));
      is_left_out = is_left_out && began && began.mapped().is_left_out;
    }
    if (is_left_out) {
      ++left_out_;
      return;
    }
    if (what == kFiring && change == Change::ended) {
      resolved_[hash_of(alert.labels, "severity")] = events_.size();
      resolved_names_.emplace(alert.labels.get("alertname"));
    }
    events_.push_back(event_of(alert, what, change, severity, std::move(text)));
  }

  /// The report quotes a firing alert's first step, and its description, which usually contains its value.
  void follow_value(const ActiveAlert& alert) {
    constexpr std::hash<std::string_view> kHash;
    AlertWatch::Journaled now{
        .value = alert.value,
        .at = at_,
        .first_step = kHash(alert.annotations.get("first_step")) + kHash(alert.annotations.get("cause"))};
    auto& last = journaled_.try_emplace(hash_of(alert.labels), now).first->second;
    const bool has_new_step = last.first_step != now.first_step;
    if (!has_new_step && !needs_update(last.value, now.value, Nanoseconds::max())) return;
    now.step_changes = last.step_changes + (has_new_step ? 1U : 0U);
    const bool is_step_due =
        has_new_step && (last.step_changes < kPromptStepChanges || now.at - last.at >= kStepChangeInterval);
    if (updates_.size() >= AlertWatch::kMostEvents ||
        !(is_step_due || needs_update(last.value, now.value, now.at - last.at))) {
      has_deferred_update_ = true;
      return;
    }
    now.is_left_out = last.is_left_out;
    last = now;
    updates_.push_back(update_of(alert, has_new_step ? "advice" : "grown"));
  }

  Event update_of(const ActiveAlert& alert, std::string_view reason) const {
    return as_update(
        event_of(alert, kFiring, Change::happened, severity_of(alert.labels), "firing" + summary_of(alert)),
        reason);
  }

  Event event_of(const ActiveAlert& alert, std::string_view what, Change change, Severity severity,
                 std::string text) const {
    Event event{.at = at_,
                .kind = Kind::alert,
                .change = change,
                .severity = severity,
                .target = target_of(alert),
                .subject = alert_subject(alert.labels),
                .what = std::string(what),
                .text = std::move(text),
                .evidence = evidence_of(alert),
                .labels = alert.labels};
    make_safe(event);
    return event;
  }

  const rules::RuleEngine& engine_;
  WallTime at_;
  std::uint64_t& left_out_;
  AlertWatch::JournaledAlerts& journaled_;
  bool has_deferred_update_ = false;
  std::vector<Event> events_, updates_;
  std::map<std::uint64_t, std::size_t> resolved_;  ///< positions in `events_`
  std::set<std::string> resolved_names_;
};

}  // namespace

std::string alert_subject(const Labels& labels) {
  std::string out(labels.get("alertname"));
  for (const auto& [name, value] : labels) {
    if (name == "alertname" || name == "severity" || name == "system" || name == "target") continue;
    out += fmt::format(" {}={}", name, value);
  }
  return subject_of(out);
}

AlertWatch::All AlertWatch::read(const rules::RuleEngine& engine) {
  All out;
  for (std::size_t i = 0; i < engine.size(); ++i) {
    const auto& group = engine.group(i);
    const auto name = group.group().file + ";" + group.group().name;
    for (std::size_t rule = 0; rule < group.size(); ++rule) {
      auto states = group.alerts(rule);
      if (!states) continue;
      Key key{name, states->rule().name, 0};
      while (out.contains(key)) ++std::get<2>(key);
      out.emplace(std::move(key), std::move(states));
    }
  }
  return out;
}

std::vector<Event> AlertWatch::repeat_firing(const rules::RuleEngine& engine, WallTime at) {
  Tell tell(engine, at, left_out_, journaled_);
  for (const auto& [key, states] : known_) tell.repeat_firing(*states);
  return tell.take();
}

std::vector<Event> AlertWatch::on_cycle(const rules::RuleEngine& engine, WallTime at) {
  auto now = read(engine);
  Tell tell(engine, at, left_out_, journaled_);
  for (const auto& [key, states] : known_) {
    const auto found = now.find(key);
    const auto* fresh = found == now.end() ? nullptr : found->second.get();
    if (fresh != states.get()) tell.compare(states.get(), fresh);
  }
  for (const auto& [key, states] : now) {
    if (!known_.contains(key)) tell.compare(nullptr, states.get());
  }
  known_ = std::move(now);
  for (const auto& [key, states] : known_) tell.keep_open(*states);
  if (has_deferred_update_) {
    for (const auto& [key, states] : known_) tell.follow_values(*states);
  }
  has_deferred_update_ = tell.has_deferred_update();
  return tell.take();
}

AlertWatch::Open AlertWatch::open() const {
  Open out;
  for (const auto& [key, states] : known_) {
    for (const auto& entry : states->all()) {
      const auto& alert = *entry.alert;
      if (alert.state == AlertState::inactive) continue;
      out.emplace(target_of(alert), alert_subject(alert.labels), rules::name(alert.state));
      if (alert.unknown_since) out.emplace(target_of(alert), alert_subject(alert.labels), kUnknown);
    }
  }
  return out;
}

}  // namespace qw::journal
