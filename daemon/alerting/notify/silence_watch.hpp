#pragma once
#include <set>
#include <string_view>

#include "daemon/alerting/notify/http_endpoint.hpp"
#include "daemon/core/model/labels.hpp"

namespace qw::notify {

/// The labels of the silenced alerts in a response to `GET /api/v2/alerts`. Errors: protocol.
Result<std::set<Labels>> read_silenced(std::string_view body);

/// Polls one Alertmanager for silenced alerts, so that the status page can mark them.
class SilenceWatch {
 public:
  SilenceWatch(net::Net& net, const Clock& clock, HttpEndpoint endpoint);
  /// Polls until it is cancelled. The first poll comes after one interval.
  Task<void> run();
  /// `labels` as they were sent to the Alertmanager.
  bool is_silenced(const Labels& labels) const { return silenced_.contains(labels); }
  const std::set<Labels>& silenced() const { return silenced_; }
  void adopt(const SilenceWatch& old) { silenced_ = old.silenced_; }

 private:
  const Clock& clock_;
  HttpEndpoint endpoint_;
  net::HttpClient client_;
  std::set<Labels> silenced_;
};

}  // namespace qw::notify
