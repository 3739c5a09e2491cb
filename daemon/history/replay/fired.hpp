#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/alert.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw {
class Pipeline;
}

namespace qw::replay {

/// A replay keeps about this many journal events.
inline constexpr std::size_t kMaxEvents = 100'000;

/// Receives all firing and recently resolved alerts whenever the daemon would have published them, on the
/// thread of the rules. `started` is null unless they are the first of a new process.
using OnAlerts = std::function<void(const std::vector<AlertPtr>& alerts, WallTime at, Pipeline* started)>;

/// One period in which an alert fired.
struct Fired {
  std::string alert;  ///< the rule's name
  TargetId target;
  std::string subject;  ///< with the labels that distinguish it from others of its name and target
  WallTime from;
  std::optional<WallTime> to;  ///< nothing: it had not ended

  Nanoseconds lasted(WallTime until) const { return to.value_or(until) - from; }
};

/// Combines alert events from the journal or a replay into periods. Events must be in order of time.
class FiredBook {
 public:
  void observe(const journal::Event& event);
  const std::vector<Fired>& all() const { return all_; }

 private:
  std::vector<Fired> all_;
};

/// The same alert as `fired` at about the same time, or null. `fired` is from another book.
const Fired* find_same(const Fired& fired, const std::vector<Fired>& in, Nanoseconds slack);

}  // namespace qw::replay
