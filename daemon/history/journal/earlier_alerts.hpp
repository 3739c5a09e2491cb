#pragma once
#include <optional>
#include <span>
#include <vector>

#include "daemon/history/journal/alert_watch.hpp"
#include "daemon/history/journal/event.hpp"
#include "daemon/history/journal/open_events.hpp"

namespace qw::journal {

/// The alerts that an earlier run left open in the journal, until the rules have had time to find them again.
class EarlierAlerts {
 public:
  void add(const Event& began);
  /// Forgets the alerts that these events of the current run end.
  void observe(std::span<const Event> events);
  bool empty() const { return !alerts_; }
  /// Returns the ends of the alerts that are not `open`, and forgets all alerts.
  std::vector<Event> settle(const AlertWatch::Open& open, WallTime at);

 private:
  std::optional<OpenEvents> alerts_;  ///< from the first add() until settle()
};

}  // namespace qw::journal
