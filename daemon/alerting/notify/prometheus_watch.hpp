#pragma once
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "daemon/alerting/notify/http_endpoint.hpp"
#include "daemon/alerting/notify/outbox.hpp"

namespace qw::notify {

/// Reads the reply of GET /api/v1/rules?type=alert: the alerts whose rules are in good health and were
/// evaluated in time. `their_now`: the reply's Date, so that no clock of ours takes part. Errors: protocol.
Result<Names> read_rules_reply(std::string_view body, WallTime their_now);

/// Reads the reply of GET /api/v1/alertmanagers: whether there is one to which alerts are sent. Errors:
/// protocol.
Result<bool> read_alertmanagers_reply(std::string_view body);

/// Reads the reply of GET /api/v1/query: whether the result has a sample. Errors: protocol.
Result<bool> read_query_reply(std::string_view body);

/// `mode: shadow`: which of our alerts a Prometheus raises and sends to an Alertmanager, so that we can keep
/// quiet about them while it does and speak once it does not.
class PrometheusWatch {
 public:
  /// `ours`: the alerts of our rules. `on_change`: is told those that are left to Prometheus.
  /// `start_time`: our process_start_time_seconds, which identifies our samples whatever their labels.
  PrometheusWatch(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Names ours, double start_time,
                  std::function<void(Names)> on_change);
  PrometheusWatch(const PrometheusWatch&) = delete;
  PrometheusWatch& operator=(const PrometheusWatch&) = delete;

  /// Goes on with what another one found out about the same Prometheus.
  void adopt(const PrometheusWatch& old);
  /// Asks every few seconds until it is cancelled.
  Task<void> run();
  /// Whether it raises any of our alerts.
  bool speaks() const { return !said_->empty(); }
  bool sends(std::string_view alert) const { return said_->contains(alert); }
  const net::Url& url() const { return endpoint_.url; }

  /// Pure: what one answer makes of the present verdict.
  class Verdict {
   public:
    /// `raised`: those of our alerts that it raises; an error: it did not answer. Returns those that are left
    /// to it.
    const Names& observe(const Result<Names>& raised);

   private:
    unsigned good_ = 0;  ///< answers in a row
    unsigned bad_ = 0;
    Names left_ = std::make_shared<const std::set<std::string, std::less<>>>();
  };

 private:
  Task<Result<Names>> ask();
  Task<Result<void>> check_scrapes();
  Task<Result<net::HttpReply>> get(std::string path);
  void tell(const Names& left, const std::string& reason);

  const Clock& clock_;
  HttpEndpoint endpoint_;
  net::HttpClient client_;
  Names ours_;
  double start_time_;
  std::function<void(Names)> on_change_;
  Verdict verdict_;
  Names said_ = std::make_shared<const std::set<std::string, std::less<>>>();
};

}  // namespace qw::notify
