#pragma once
#include <limits>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "daemon/core/model/alert.hpp"
#include "tests/simulator/scenario.hpp"

namespace qw::sim {

inline constexpr int kNever = std::numeric_limits<int>::max();

/// One period in which Alertmanager had an alert as firing. It hides gaps between two notifications.
struct Notice {
  Labels labels;
  Labels annotations;     ///< of the first notification
  int began = 0;          ///< when the daemon raised it
  int arrived = 0;        ///< at Alertmanager
  int notified = kNever;  ///< never, if the alert ended before its group's next notification
  int ended = kNever;     ///< when Alertmanager learned of the end
  Index incident = 0;     ///< a pager rings once for each: from a group's first alert until its last one ends
  bool has_expired = false;
  bool has_returned = false;  ///< it ended and fired again between two notifications
  bool is_page = false;
  bool saw_no_recovery = false;  ///< its resolution says so

  /// Without the prefix.
  std::string_view alert() const {
    return labels.get("alertname").substr(std::string_view("Quorumwatch").size());
  }
};

struct Route;

/// Alertmanager with the routes of deploy/alertmanager.yml. A port of the campaign's grouping.py.
class Receiver {
 public:
  void receive(int now, const Alert& alert);
  void flush(int now);
  const std::vector<Notice>& notices() const { return notices_; }

 private:
  struct Held {
    Alert alert;
    int ends = 0;
    Index notice = 0;
  };
  struct Group {
    int due = 0;
    Index incident = 0;
    bool has_flushed = false;
    std::map<Labels, Held> alerts = {};
  };

  std::map<std::pair<const Route*, Labels>, Group> groups_;
  std::vector<Notice> notices_;
  Index incidents_ = 0;
};

}  // namespace qw::sim
