#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/notify/heartbeat_route.hpp"
#include "daemon/alerting/notify/http_endpoint.hpp"
#include "daemon/alerting/notify/outbox.hpp"
#include "daemon/core/async/condition_variable.hpp"

namespace qw::notify {

/// One Alertmanager: its outbox, and the task that empties it. Another one that is slow or dead changes
/// nothing here.
class Alertmanager {
 public:
  /// With `heartbeat_route`, the heartbeat is withheld while that route is missing.
  Alertmanager(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Outbox::Options options,
               std::unique_ptr<HeartbeatRoute> heartbeat_route);
  Alertmanager(const Alertmanager&) = delete;
  Alertmanager& operator=(const Alertmanager&) = delete;

  /// Sends what is due until it is cancelled.
  Task<void> run();
  /// All alerts that there are. A task that waits takes them up itself, so that many alerts for many
  /// Alertmanagers do not hold the loop in one piece.
  void update(AlertsPtr alerts);
  /// Another one tells it of the alerts of these names; null: nobody does.
  void hold(Names held);

  const net::Url& url() const { return endpoint_.url; }
  /// Takes over what the same Alertmanager was told under an earlier configuration.
  void adopt(Alertmanager& old);
  Delivery stats() const;
  /// Whether Alertmanager acknowledged this alert as firing, and it has neither ended nor expired there.
  bool has_accepted(const Labels& labels) const;
  bool is_failing() const { return outbox_.is_failing(); }
  bool rejects_alerts() const { return outbox_.has_rejected(); }
  bool withholds_heartbeat() const { return heartbeat_route_ && heartbeat_route_->is_missing(); }

 private:
  using Batch = std::vector<AlertPtr>;
  Task<bool> deliver_due(Batch batch);
  Task<bool> deliver_heartbeat(Batch heartbeat);
  Task<bool> deliver(Batch batch);
  Task<bool> accepts_requests();
  Task<std::optional<net::HttpReply>> post(Batch batch);
  Task<Result<net::HttpReply>> exchange(Batch batch, WallTime assumed_now);
  void take_up();
  void acknowledge(const Batch& batch);
  void note_accepted(const Batch& batch, const net::HttpReply& reply);
  void note_rejected(const AlertPtr& alert, const net::HttpReply& reply);
  void note_failure(const net::HttpReply& reply);
  void note_failure(const std::string& reason, bool is_unreachable);
  /// By the last Date header, so it is up to a second behind Alertmanager's clock.
  std::optional<WallTime> their_now() const;
  std::optional<WallTime> fires_until(Nanoseconds lifetime) const;

  const Clock& clock_;
  HttpEndpoint endpoint_;
  Nanoseconds resend_;
  Outbox outbox_;
  AlertsPtr next_;  ///< to be taken up; null: nothing
  bool waits_ = false;
  net::HttpClient client_;
  std::unique_ptr<HeartbeatRoute> heartbeat_route_;
  async::ConditionVariable changed_;  ///< the outbox has something new
  std::minstd_rand random_;
  Nanoseconds backoff_{};  ///< the longest pause before the next attempt
  struct Date {
    WallTime said;
    SteadyTime received;
  };
  std::optional<Date> date_;  ///< theirs, as last heard
  std::string last_reason_;
  Delivery stats_;
  std::unordered_map<std::size_t, SteadyTime> accepted_until_;  ///< by the hash of the labels
  SteadyTime next_pruning_;
};

}  // namespace qw::notify
