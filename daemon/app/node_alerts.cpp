#include "daemon/app/node_alerts.hpp"

#include <algorithm>
#include <utility>

#include "daemon/alerting/rules/state_file.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/network/nodes/mesh.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kNodeAlertsInterval = std::chrono::seconds(30);
constexpr Nanoseconds kNodeBatchPause = std::chrono::seconds(1);
constexpr std::size_t kMaxNodeAlerts = 200;
constexpr std::size_t kMaxNodeAlertText = 1000;
constexpr rules::Millis kMaxNodeAlertAge = std::chrono::milliseconds(std::chrono::years(10)).count();

NodeAlerts::Key node_alert_key(const status::AlertView& alert) {
  return {alert.severity, alert.name, std::string(alert.labels.get("host")),
          std::string(alert.labels.get("peer"))};
}

status::AlertView view_of_node_alert(const rules::ActiveAlert& alert, const std::string& node) {
  const auto text = [&alert](std::string_view name) {
    return sanitize(alert.annotations.get(name), kMaxNodeAlertText);
  };
  status::AlertView view;
  view.name = sanitize(alert.labels.get("alertname"));
  view.severity = journal::severity(alert.labels.get("severity")).value_or(journal::Severity::warning);
  view.firing = true;
  view.value = alert.value;
  view.description =
      "Reported by " + node + ": " + text(text("description").empty() ? "summary" : "description");
  view.cause = text("cause");
  view.runbook_url = text("runbook_url");

  // All nodes use the same target names, so the alert is shown under its host instead.
  if (alert.labels.get("cause").empty()) view.labels.set("host", node);
  for (const char* name : {"host", "peer", "cause"}) {
    if (const auto value = alert.labels.get(name); !value.empty()) view.labels.set(name, sanitize(value));
  }
  return view;
}

/// `body` is a response of /api/v1/state. Beyond the limit, the least severe alerts are dropped.
void read_node_alerts(std::string_view body, WallTime now, NodeAlerts::Alerts& into) {
  const std::string node(body.substr(0, body.find('\n')));
  if (node.size() == body.size() || !is_node_name(node)) return;
  const auto state = rules::decode_state(body.substr(node.size() + 1));
  if (!state) return;
  for (const auto& rule : state->rules) {
    for (const auto& alert : rule.alerts) {
      if (alert.state != rules::AlertState::firing || alert.labels.get("severity") == "none") continue;
      auto view = view_of_node_alert(alert, node);
      const auto age = state->at - alert.fired_at.value_or(alert.active_at);
      view.since = now - std::chrono::milliseconds(std::clamp<rules::Millis>(age, 0, kMaxNodeAlertAge));
      into.try_emplace(node_alert_key(view), view);
      if (into.size() > kMaxNodeAlerts) into.erase(into.begin());
    }
  }
}

}  // namespace

Task<void> NodeAlerts::run(const Clock& clock, async::WorkerPool& pool, PeerDaemons& peers) {
  for (bool is_running = true; is_running;) {
    auto daemons = co_await peers.node_daemons(probes::kMaxMeshNodes);
    Alerts found;
    while (!daemons.empty()) {
      const auto first =
          daemons.end() - static_cast<std::ptrdiff_t>(std::min(daemons.size(), PeerDaemons::kMaxRequests));
      std::vector<net::HostPort> batch(first, daemons.end());
      daemons.erase(first, daemons.end());
      auto replies = co_await peers.get_all(std::move(batch), "/api/v1/state");
      auto reading =
          async::run(&pool, [all = std::move(replies), alerts = found, now = clock.wall()]() mutable {
            for (const auto& reply : all) {
              if (reply && reply->status == 200) read_node_alerts(reply->body, now, alerts);
            }
            return std::move(alerts);
          });
      auto merged = co_await std::move(reading);
      if (merged) found = std::move(*merged);
      const bool slept = co_await async::sleep_until(clock.steady() + kNodeBatchPause);
      if (!slept) co_return;
    }
    alerts_ = std::move(found);
    is_running = co_await async::sleep_until(next_tick(clock.steady(), kNodeAlertsInterval));
  }
}

void NodeAlerts::add_to(status::AlertViews& own) const {
  if (alerts_.empty()) return;
  auto added = alerts_;
  for (const auto& alert : own.shown) {
    if (alert.firing) added.erase(node_alert_key(alert));
  }
  own.firing += added.size();
  for (auto& [key, alert] : added) own.shown.push_back(std::move(alert));
  std::ranges::stable_sort(own.shown, {}, [](const status::AlertView& alert) {
    return std::pair(!alert.firing, -static_cast<int>(alert.severity));
  });
}

}  // namespace qw
