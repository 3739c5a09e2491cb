#pragma once
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/alerting/notify/http_endpoint.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/model/labels.hpp"

namespace qw::notify {

/// Whether an Alertmanager's configuration shows that it has no route for these labels. It runs on a worker.
using RouteTest = std::function<bool(std::string_view config, const Labels& labels)>;

/// The configuration in a response to GET /api/v2/status. Empty if the response has none.
std::string read_alertmanager_config(std::string_view body);

/// Finds out whether one Alertmanager lacks a route for the heartbeat.
class HeartbeatRoute {
 public:
  struct Options {
    Labels labels;  ///< of the heartbeat, as it is sent
    RouteTest is_unrouted;
    async::WorkerPool* pool = nullptr;
  };
  HeartbeatRoute(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Options options);

  const Labels& labels() const { return options_.labels; }
  /// Reads the configuration. If the request fails, the last result stays.
  Task<void> refresh();
  /// False unless the configuration shows it.
  bool is_missing() const { return finding_.is_missing; }
  void adopt(const HeartbeatRoute& old) { finding_.is_missing = old.finding_.is_missing; }

 private:
  struct Finding {
    std::optional<std::size_t> config_hash = std::nullopt;
    bool is_missing = false;
  };

  const Clock& clock_;
  HttpEndpoint endpoint_;
  Options options_;
  net::HttpClient client_;
  Finding finding_;
};

}  // namespace qw::notify
