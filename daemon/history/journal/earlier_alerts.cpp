#include "daemon/history/journal/earlier_alerts.hpp"

namespace qw::journal {

void EarlierAlerts::add(const Event& began) {
  if (!alerts_) alerts_.emplace();
  // Ending an alert needs neither its text nor its evidence, and there may be thousands.
  alerts_->take({.at = began.at,
                 .kind = began.kind,
                 .change = began.change,
                 .severity = began.severity,
                 .target = began.target,
                 .subject = began.subject,
                 .what = began.what,
                 .text = {},
                 .evidence = {}});
}

void EarlierAlerts::observe(std::span<const Event> events) {
  if (!alerts_) return;
  for (const auto& event : events) {
    if (event.change == Change::ended) alerts_->take(event);
  }
}

std::vector<Event> EarlierAlerts::settle(const AlertWatch::Open& open, WallTime at) {
  std::vector<Event> ends;
  if (!alerts_) return ends;
  for (const auto& began : alerts_->list()) {
    if (!open.contains({began.target, began.subject, began.what}))
      ends.push_back(end_of(began, at, "resolved while the daemon was down"));
  }
  alerts_.reset();
  return ends;
}

}  // namespace qw::journal
