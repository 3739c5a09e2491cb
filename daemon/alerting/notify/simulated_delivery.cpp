#include "daemon/alerting/notify/simulated_delivery.hpp"

#include <algorithm>

#include "daemon/alerting/notify/alert_json.hpp"

namespace qw::notify {
namespace {

/// The mean of the real client's random backoff.
constexpr Nanoseconds kMeanBackoff = std::chrono::seconds(1);

}  // namespace

SimulatedDelivery::SimulatedDelivery(Options options, std::vector<Period> unreachable, OnRequest on_request)
    : options_(std::move(options)),
      unreachable_(std::move(unreachable)),
      on_request_(std::move(on_request)),
      outbox_(options_.outbox()) {}

void SimulatedDelivery::restart() {
  outbox_ = Outbox(options_.outbox());
  earliest_request_ = {};
}

void SimulatedDelivery::publish(const std::vector<AlertPtr>& alerts, WallTime at) {
  const SteadyTime now(at.time_since_epoch());
  send_until(now - Nanoseconds(1));
  std::vector<AlertPtr> outgoing;
  for (const auto& alert : alerts) {
    if (auto sent = options_.as_sent(alert)) outgoing.push_back(std::move(sent));
  }
  outbox_.update(outgoing, now, at);
  send_until(now);
}

void SimulatedDelivery::send_until(SteadyTime end) {
  while (const auto due = outbox_.next_due()) {
    const auto now = std::max(*due, earliest_request_);
    if (now > end) return;
    const WallTime at(now.time_since_epoch());
    const auto batch = outbox_.due(now);
    outbox_.begin(batch);
    const auto is_current = [at](const Period& period) { return period.first <= at && at < period.second; };
    if (std::ranges::any_of(unreachable_, is_current)) {
      outbox_.note_failure(now);
      earliest_request_ = now + kMeanBackoff;
      continue;
    }
    std::vector<const Alert*> alerts;
    for (const auto& alert : batch) alerts.push_back(alert.get());
    on_request_(at, alerts_body(alerts, std::nullopt, at + kAlertLifetime));
    outbox_.acknowledge(batch, now);
  }
}

}  // namespace qw::notify
