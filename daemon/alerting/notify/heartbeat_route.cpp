#include "daemon/alerting/notify/heartbeat_route.hpp"

#include <boost/json.hpp>
#include <utility>

#include "daemon/alerting/notify/json_parts.hpp"
#include "daemon/core/base/bounded_json.hpp"
#include "daemon/core/base/log.hpp"

namespace qw::notify {
namespace {

net::HttpClient::Options status_client_options() {
  net::HttpClient::Options options;
  // Enough for thousands of routes and receivers.
  options.max_body = 4U << 20U;
  return options;
}

}  // namespace

std::string read_alertmanager_config(std::string_view body) {
  const auto root = parse_bounded_json(body);
  const auto* config = root ? find(*root, "config") : nullptr;
  const auto* text = config != nullptr ? find(*config, "original") : nullptr;
  return text != nullptr && text->is_string() ? std::string(text->get_string()) : "";
}

HeartbeatRoute::HeartbeatRoute(net::Net& net, const Clock& clock, HttpEndpoint endpoint, Options options)
    : clock_(clock),
      endpoint_(std::move(endpoint)),
      options_(std::move(options)),
      client_(net, clock, endpoint_.url.to, endpoint_.tls, status_client_options()) {}

Task<void> HeartbeatRoute::refresh() {
  net::HttpRequest request("GET", endpoint_.url.path + "/api/v2/status");
  request.headers = endpoint_.headers();
  auto reply = co_await client_.exchange(std::move(request), clock_.steady() + endpoint_.timeout);
  if (!reply || reply->status != 200) co_return;

  auto job = [body = std::move(reply->body), options = options_, last = finding_] {
    const auto config = read_alertmanager_config(body);
    const auto hash = std::hash<std::string>()(config);
    if (config.empty() || hash == last.config_hash) return last;
    return Finding{.config_hash = hash, .is_missing = options.is_unrouted(config, options.labels)};
  };
  auto reading = async::run(options_.pool, std::move(job), {.timeout = endpoint_.timeout});
  const auto finding = co_await std::move(reading);
  if (!finding) co_return;
  if (finding->is_missing != finding_.is_missing) {
    log::info(finding->is_missing
                  ? "QuorumwatchWatchdog is withheld, because Alertmanager has no route for it"
                  : "QuorumwatchWatchdog is sent again",
              {{"alertmanager", endpoint_.url.print()}});
  }
  finding_ = *finding;
}

}  // namespace qw::notify
