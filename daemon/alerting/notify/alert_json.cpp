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
  const auto cut = [&](WallTime time) { return their_now ? std::min(time, *their_now) : time; };
  json::object out;
  out["annotations"] = object(alert.annotations);
  if (alert.ends_at) {
    out["endsAt"] = format_time(cut(std::max(*alert.ends_at, alert.starts_at)));
  } else if (fires_until) {
    // Not before its start, which may be by a clock of ours that is a little ahead.
    out["endsAt"] = format_time(std::max(*fires_until, cut(alert.starts_at)));
  }
  out["startsAt"] = format_time(cut(alert.starts_at));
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
