#include "daemon/journal/earlier_alerts.hpp"

#include <utility>

#include "daemon/journal/open_events.hpp"

namespace qw::journal {

void EarlierAlerts::add(const Event& began) {
  auto& kept = alerts_[{began.target, began.subject, began.what}];
  // Ending an alert needs neither its text nor its evidence, and there may be thousands.
  kept = {.at = began.at,
          .kind = began.kind,
          .change = began.change,
          .severity = began.severity,
          .target = began.target,
          .subject = began.subject,
          .what = began.what,
          .text = {},
          .evidence = {}};
}

void EarlierAlerts::observe(std::span<const Event> events) {
  if (alerts_.empty()) return;
  for (const auto& event : events) {
    if (event.kind == Kind::alert && event.change == Change::ended)
      alerts_.erase({event.target, event.subject, event.what});
  }
}

std::vector<Event> EarlierAlerts::settle(const AlertWatch::Open& open, WallTime at) {
  std::vector<Event> ends;
  for (const auto& [key, began] : std::exchange(alerts_, {})) {
    if (!open.contains(key)) ends.push_back(end_of(began, at, "resolved while the daemon was down"));
  }
  return ends;
}

}  // namespace qw::journal
