#include "daemon/alerting/notify/simulated_delivery.hpp"

#include <algorithm>

#include "daemon/alerting/notify/alert_json.hpp"

namespace qw::notify {
namespace {

/// The mean of the real client's random backoff.
constexpr Nanoseconds kMeanBackoff = std::chrono::seconds(1);

}  // namespace

SimulatedDelivery::SimulatedDelivery(Options options, Transport transport)
    : options_(std::move(options)), transport_(std::move(transport)), outbox_(options_.outbox()) {}

void SimulatedDelivery::restart(BacklogChecks backlog) {
  auto options = options_.outbox();
  options.backlog = std::move(backlog);
  outbox_ = Outbox(std::move(options));
  watchdog_ = nullptr;
  earliest_request_ = {};
  failure_.reset();
}

void SimulatedDelivery::publish(const std::vector<AlertPtr>& alerts, WallTime at) {
  send_until(at - Nanoseconds(1));
  if (!watchdog_) watchdog_ = options_.watchdog_alert(at);
  std::vector<AlertPtr> outgoing;
  if (watchdog_) outgoing.push_back(watchdog_);
  for (const auto& alert : alerts) {
    if (auto sent = options_.as_sent(alert)) outgoing.push_back(std::move(sent));
  }
  outbox_.update(outgoing, SteadyTime(at.time_since_epoch()), at);
  send_until(at);
}

void SimulatedDelivery::send_until(WallTime end) {
  while (earliest_request_ <= end) {
    if (const auto failure = std::exchange(failure_, std::nullopt)) {
      outbox_.note_failure(SteadyTime(earliest_request_.time_since_epoch()), failure->is_unreachable);
      earliest_request_ += kMeanBackoff;
    }
    const auto due = outbox_.next_due().value_or(SteadyTime::max());
    const auto at = std::max(WallTime(due.time_since_epoch()), earliest_request_);
    if (at > end) return;
    const SteadyTime now(at.time_since_epoch());
    outbox_.note_time(now);
    const auto batch = outbox_.due(now);
    if (batch.empty()) continue;
    outbox_.begin(batch);
    failure_ = transport_(at, batch);
    earliest_request_ = at + failure_.value_or(Failure()).took;
    if (!failure_) outbox_.acknowledge(batch, now);
  }
}

SimulatedDelivery::Transport recorded_transport(
    std::vector<Period> unreachable, std::function<void(WallTime at, const std::string& body)> on_request) {
  return [unreachable = std::move(unreachable), on_request = std::move(on_request)](
             WallTime at, const std::vector<AlertPtr>& batch) -> std::optional<SimulatedDelivery::Failure> {
    const auto is_current = [at](const Period& period) { return period.first <= at && at < period.second; };
    if (std::ranges::any_of(unreachable, is_current))
      return SimulatedDelivery::Failure{.is_unreachable = true};
    std::vector<const Alert*> alerts;
    for (const auto& alert : batch) {
      if (alert->labels.get("alertname") != kWatchdog) alerts.push_back(alert.get());
    }
    if (!alerts.empty()) on_request(at, alerts_body(alerts, std::nullopt, at + kAlertLifetime));
    return std::nullopt;
  };
}

}  // namespace qw::notify
