#include "daemon/alerting/notify/alert_json.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "daemon/core/base/rfc3339.hpp"

namespace qw::notify {
namespace {

namespace json = boost::json;

json::object object(const Labels& labels) {
  json::object out;
  out.reserve(labels.size());
  for (const auto& [name, value] : labels) out[name] = value;
  return out;
}

/// By convention, a watchdog has the severity `none`. That covers one that a user has renamed or written.
bool is_heartbeat(const Alert& alert) {
  return alert.labels.get("alertname") == kWatchdog || alert.labels.get("severity") == "none";
}

json::object one(const Alert& alert, std::optional<WallTime> their_now, std::optional<WallTime> fires_until) {
  // An earlier start would make Alertmanager skip `group_wait`, so it gets no margin.
  auto start = their_now ? std::min(alert.starts_at, *their_now + kDateResolution) : alert.starts_at;
  json::object out;
  out["annotations"] = object(alert.annotations);
  if (alert.ends_at) {
    auto end = std::max(*alert.ends_at, start);
    if (their_now) end = std::min(end, *their_now - kClockMargin);
    start = std::min(start, end);
    out["endsAt"] = format_time(end);
  } else if (fires_until) {
    out["endsAt"] = format_time(std::max(*fires_until, start));
  }
  out["startsAt"] = format_time(start);
  if (!alert.generator_url.empty()) out["generatorURL"] = alert.generator_url;
  out["labels"] = object(alert.labels);
  return out;
}

}  // namespace

std::string alerts_body(std::span<const Alert* const> alerts, std::optional<WallTime> their_now,
                        std::optional<WallTime> fires_until, std::optional<WallTime> heartbeat_until) {
  json::array out;
  out.reserve(alerts.size());
  for (const auto* alert : alerts) {
    const auto until = heartbeat_until && is_heartbeat(*alert) ? heartbeat_until : fires_until;
    out.push_back(one(*alert, their_now, until));
  }
  return json::serialize(out);
}

}  // namespace qw::notify
