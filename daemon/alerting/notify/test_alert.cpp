#include "daemon/alerting/notify/test_alert.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>

#include "daemon/alerting/notify/alert_json.hpp"
#include "daemon/alerting/notify/json_parts.hpp"
#include "daemon/core/base/bounded_json.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::notify {
namespace {

constexpr std::size_t kMaxReceivers = 20;
/// Alertmanager adds an alert to its groups shortly after it has accepted it.
constexpr int kGroupRequests = 10;
constexpr Nanoseconds kGroupRequestPause = std::chrono::milliseconds(200);

bool has_exactly(const boost::json::value& alert, const Labels& labels) {
  const auto* found = find(alert, "labels");
  if (!found || !found->is_object() || found->get_object().size() != labels.size()) return false;
  return std::ranges::all_of(labels, [found](const Labels::Pair& label) {
    const auto* value = find(*found, label.first);
    return value && value->is_string() && std::string_view(value->get_string()) == label.second;
  });
}

}  // namespace

std::vector<std::string> read_receivers(std::string_view body, const Labels& labels) {
  const auto root = parse_bounded_json(body);
  std::vector<std::string> out;
  if (!root || !root->is_array()) return out;
  for (const auto& alert : root->get_array()) {
    const auto* receivers = find(alert, "receivers");
    if (!receivers || !receivers->is_array() || !has_exactly(alert, labels)) continue;
    for (const auto& receiver : receivers->get_array()) {
      const auto* name = find(receiver, "name");
      if (name && name->is_string() && out.size() < kMaxReceivers)
        out.push_back(sanitize(std::string_view(name->get_string())));
    }
  }
  return out;
}

std::optional<std::vector<std::string>> read_ungrouped(std::string_view body, const Labels& labels,
                                                       std::string_view label) {
  const auto root = parse_bounded_json(body);
  std::optional<std::vector<std::string>> out;
  if (!root || !root->is_array()) return out;
  const auto is_sent = [&labels](const boost::json::value& alert) { return has_exactly(alert, labels); };
  for (const auto& group : root->get_array()) {
    const auto* alerts = find(group, "alerts");
    if (!alerts || !alerts->is_array() || std::ranges::none_of(alerts->get_array(), is_sent)) continue;
    if (!out) out.emplace();
    const auto* grouped_by = find(group, "labels");
    if (grouped_by && find(*grouped_by, label)) continue;
    const auto* receiver = find(group, "receiver");
    const auto* name = receiver ? find(*receiver, "name") : nullptr;
    if (name && name->is_string() && out->size() < kMaxReceivers)
      out->push_back(sanitize(std::string_view(name->get_string())));
  }
  return out;
}

Task<Result<TestRoute>> send_test_alert(net::Net& net, const Clock& clock, HttpEndpoint alertmanager,
                                        Alert alert, std::string group_label) {
  net::HttpClient client(net, clock, alertmanager.url.to, alertmanager.tls, net::HttpClient::Options());
  const auto path = alertmanager.url.path + "/api/v2/alerts";
  net::HttpRequest post("POST", path);
  // Without an end time, Alertmanager resolves the alert after its resolve_timeout.
  const std::array<const Alert*, 1> alerts{&alert};
  post.body = alerts_body(alerts, std::nullopt);
  post.headers = alertmanager.headers();
  post.headers.emplace_back("Content-Type", "application/json");
  const auto posted = co_await client.exchange(std::move(post), clock.steady() + alertmanager.timeout);
  if (!posted) co_return std::unexpected(posted.error());
  // The body is not printed, because a proxy may echo the credentials in it.
  if (posted->status / 100 != 2)
    co_return fail(ErrorKind::rejected, fmt::format("Alertmanager returned HTTP {}", posted->status));

  net::HttpRequest get("GET", fmt::format("{}?filter=alertname%3D{}", path, kTestAlert));
  get.headers = alertmanager.headers();
  const auto listed = co_await client.exchange(std::move(get), clock.steady() + alertmanager.timeout);
  TestRoute route;
  if (listed && listed->status == 200) route.receivers = read_receivers(listed->body, alert.labels);

  for (int attempt = 0; attempt < kGroupRequests && !alert.labels.get(group_label).empty(); ++attempt) {
    net::HttpRequest request("GET", fmt::format("{}/groups?filter=alertname%3D{}", path, kTestAlert));
    request.headers = alertmanager.headers();
    const auto groups = co_await client.exchange(std::move(request), clock.steady() + alertmanager.timeout);
    if (!groups || groups->status != 200) break;
    if (auto ungrouped = read_ungrouped(groups->body, alert.labels, group_label)) {
      route.ungrouped = std::move(*ungrouped);
      break;
    }
    const bool has_slept = co_await async::sleep_until(clock.steady() + kGroupRequestPause);
    if (!has_slept) break;
  }
  co_return route;
}

}  // namespace qw::notify
