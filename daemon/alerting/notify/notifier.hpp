#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/alerting/notify/alertmanager.hpp"
#include "daemon/alerting/notify/prometheus_watch.hpp"
#include "daemon/alerting/notify/relabel.hpp"
#include "daemon/alerting/notify/silence_watch.hpp"

namespace qw::notify {

struct Options {
  Options() = default;
  std::vector<HttpEndpoint> alertmanagers;
  Labels external_labels;  ///< added where an alert has no such label
  /// Whether the alert gets no external label `daemon`, because the daemons pass it on. May be null.
  std::function<bool(const Labels&)> is_shared;
  std::string group_label = "fault";  ///< the label that names the fault (fault_label.hpp); may be empty
  std::vector<RelabelRule> relabel;
  Nanoseconds resend = std::chrono::seconds(30);
  bool watchdog = true;
  /// If it is set, the watchdog is withheld from each Alertmanager that has no route for it.
  RouteTest is_unrouted;
  std::string instance;  ///< the watchdog's label, so that two daemons have two of them
  std::string url;       ///< of the daemon's pages, without a slash at its end; empty: not known
  /// `mode: shadow`: who is left to speak while it evaluates. Nothing: we always speak.
  std::optional<HttpEndpoint> shadow;
  Names alert_names;  ///< of our rules

  Outbox::Options outbox() const;
  /// The alert with the external labels and the group label, after relabelling; null if it is dropped.
  AlertPtr as_sent(const AlertPtr& alert) const;
  /// The same for its labels; false if it is dropped.
  bool dress(Labels& labels) const;
  /// As it is sent; null if it is disabled or dropped.
  AlertPtr watchdog_alert(WallTime started) const;
};

/// Tells every Alertmanager what fires and what has ended, each on its own.
class Notifier {
 public:
  Notifier(net::Net& net, const Clock& clock, async::TaskGroup::OnBug on_bug, BacklogChecks backlog = {},
           async::WorkerPool* pool = nullptr);
  ~Notifier();
  Notifier(const Notifier&) = delete;
  Notifier& operator=(const Notifier&) = delete;

  /// The exported process_start_time_seconds, for shadow mode. Call it before configure().
  void set_start_time(double seconds) { start_time_ = seconds; }
  /// A new configuration. What an Alertmanager that stays was told is kept.
  void configure(Options options);
  /// All alerts there are, as of one evaluation.
  void publish(const AlertsPtr& alerts);
  /// Ends all tasks and returns when they have ended. What is not acknowledged by then is sent after the next
  /// start: the rules' state is saved.
  Task<void> stop();

  std::vector<Delivery> stats() const;
  const Names& alert_names() const { return options_.alert_names; }
  /// Whether somebody has silenced this alert, so that nobody is told of it. `labels` as the rules made them.
  bool is_silenced(const Labels& labels) const;
  /// Whether relabelling drops this alert, so that it is never sent.
  bool is_dropped(const Labels& labels) const;
  /// What became of this firing alert, such as "accepted by Alertmanager". The text is a literal.
  std::string_view delivery_of(const Labels& labels) const;
  /// Why this daemon does not deliver its alerts, or some of them; empty if it does. The text is a literal.
  std::string_view delivery_note() const;
  /// Names the Alertmanagers from which the watchdog is withheld; empty if there are none.
  std::string heartbeat_note() const;
  /// Whether a Prometheus speaks for us now.
  bool silent() const;
  /// Whether the last request to every Alertmanager failed.
  bool is_failing() const;

 private:
  struct Generation;
  void send();

  net::Net& net_;
  const Clock& clock_;
  async::TaskGroup::OnBug on_bug_;
  BacklogChecks backlog_;
  async::WorkerPool* pool_;
  WallTime started_;
  double start_time_ = 0;
  Options options_;
  AlertsPtr alerts_;
  std::unordered_map<AlertPtr, AlertPtr> dressed_;  ///< what became of each of them
  std::unique_ptr<Generation> now_;
  std::vector<std::unique_ptr<Generation>> old_;  ///< their tasks have yet to end
};

}  // namespace qw::notify
