#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "daemon/causes/cause.hpp"
#include "daemon/journal/event.hpp"

namespace qw::journal {

/// Turns the current causes into the events of Kind::cause.
class CauseWatch {
 public:
  /// The causes that began or ended since the last call.
  std::vector<Event> on_causes(const causes::Causes& all, WallTime at);
  /// A cause that an earlier run left open. It continues without a new event if it is found again.
  void restore(const Event& began);
  /// Ends the restored causes that were not found again.
  std::vector<Event> settle(WallTime at);

 private:
  struct Open {
    Event began;
    bool found = false;  ///< by this run
  };
  std::map<std::pair<std::string, std::string>, Open> open_;  ///< by `what` and subject
};

}  // namespace qw::journal
