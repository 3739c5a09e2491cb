#pragma once
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/alerting/notify/notifier.hpp"

namespace qw::notify {

/// Runs the outbox of one Alertmanager on simulated time, without the watchdog or shadow mode. Pure.
class SimulatedDelivery {
 public:
  using Period = std::pair<WallTime, WallTime>;
  /// Receives the body of each successful request.
  using OnRequest = std::function<void(WallTime at, const std::string& body)>;

  SimulatedDelivery(Options options, std::vector<Period> unreachable, OnRequest on_request);

  /// All alerts as of one evaluation, in order of time. Sends what is due up to `at`.
  void publish(const std::vector<AlertPtr>& alerts, WallTime at);
  /// The daemon stopped after the last evaluation, and lost its outbox.
  void restart();

 private:
  void send_until(SteadyTime end);

  Options options_;
  std::vector<Period> unreachable_;
  OnRequest on_request_;
  Outbox outbox_;
  SteadyTime earliest_request_;
};

}  // namespace qw::notify
