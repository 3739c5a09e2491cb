#include "daemon/history/journal/delivery_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/changes/findings.hpp"
#include "daemon/history/journal/event_json.hpp"

namespace qw::journal {
namespace {

constexpr std::string_view kTakesNone = "takes_none", kSilent = "silent";

Event event_of(std::string_view subject, std::string_view what, Change change, Severity severity,
               std::string text, WallTime at, Evidence evidence = {}) {
  Event event{.at = at,
              .kind = Kind::delivery,
              .change = change,
              .severity = severity,
              .target = {},
              .subject = std::string(subject),
              .what = std::string(what),
              .text = std::move(text),
              .evidence = std::move(evidence)};
  make_safe(event);
  return event;
}

Evidence evidence_of(const Delivery& delivery) {
  return {{std::string(metric::kNotificationsSentTotal), std::to_string(delivery.sent)},
          {std::string(metric::kNotificationsErrorsTotal), std::to_string(delivery.errors)},
          {std::string(metric::kNotificationsQueueLength), std::to_string(delivery.waiting)}};
}

std::string alerts(std::uint64_t count) {
  return fmt::format("{} alert{}", count, count == 1 ? "" : "s");
}

}  // namespace

void DeliveryWatch::alerts_changed() {
  changed_ = true;
  for (auto& [url, known] : known_) {
    if (known.owed) continue;
    known.owed = true;
    known.sent_before = known.last.sent;
  }
}

void DeliveryWatch::look(Known& known, const Delivery& now, WallTime at, std::vector<Event>& out) {
  const auto& before = known.last;
  const auto& url = now.alertmanager;
  const bool success = now.last_success != before.last_success && now.last_success;
  // Other alerts succeed while Alertmanager keeps rejecting one.
  if (success && now.waiting == 0) {
    if (known.failing) {
      out.push_back(event_of(url, kTakesNone, Change::ended, Severity::info,
                             "Alertmanager accepts alerts again", at, evidence_of(now)));
    }
    known.failing = false;
  } else if (!known.failing && now.errors > before.errors && now.waiting > 0) {
    known.failing = true;
    out.push_back(event_of(url, kTakesNone, Change::began, Severity::critical,
                           fmt::format("delivery to Alertmanager is failing: {} queued", alerts(now.waiting)),
                           at, evidence_of(now)));
  }
  if (now.dropped > before.dropped) {
    const auto count = now.dropped - before.dropped;
    out.push_back(
        event_of(url, "dropped", Change::happened, Severity::warning,
                 fmt::format("{} dropped: rejected by Alertmanager, or the queue was full", alerts(count)),
                 at, evidence_of(now)));
  }
  if (known.owed && now.waiting == 0 && now.sent > known.sent_before) {
    known.owed = false;
    out.push_back(
        event_of(url, "acknowledged", Change::happened, Severity::info,
                 fmt::format("Alertmanager acknowledged the alert changes; the last request took {}",
                             spoken_duration(seconds(now.latency))),
                 now.last_success.value_or(at), evidence_of(now)));
  }
  known.last = now;
}

std::vector<Event> DeliveryWatch::on_look(std::span<const Delivery> deliveries, bool silent, WallTime at) {
  std::vector<Event> out;
  for (const auto& now : deliveries) {
    const auto [entry, is_new] = known_.try_emplace(now.alertmanager);
    // One that was not there before has not heard of anything yet.
    if (is_new) entry->second.owed = changed_;
    look(entry->second, now, at, out);
  }
  for (auto entry = known_.begin(); entry != known_.end();) {
    const bool there =
        std::ranges::find(deliveries, entry->first, &Delivery::alertmanager) != deliveries.end();
    if (!there && entry->second.failing) {
      out.push_back(event_of(entry->first, kTakesNone, Change::ended, Severity::info,
                             "Alertmanager was removed from the configuration", at));
    }
    entry = there ? std::next(entry) : known_.erase(entry);
  }
  if (silent != silent_) {
    out.push_back(event_of("", kSilent, silent ? Change::began : Change::ended, Severity::info,
                           silent ? "shadow mode: Prometheus evaluates the same rules and sends the alerts"
                                  : "quorumwatch is sending alerts itself",
                           at));
  }
  silent_ = silent;
  return out;
}

void DeliveryWatch::restore(std::span<const Event> open) {
  for (const auto& event : open) {
    if (event.what == kSilent) silent_ = true;
    if (event.what != kTakesNone) continue;
    auto& known = known_[event.subject];
    known.last.alertmanager = event.subject;
    known.failing = true;
  }
}

}  // namespace qw::journal
