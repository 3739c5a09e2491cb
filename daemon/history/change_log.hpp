#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw {

/// Logs what changes, once: a target or a member that stops answering, with the reason, and when it answers
/// again, with how long it was silent. Rounds that bring nothing new are not logged.
class ChangeLog {
 public:
  void observe(const Round& round);
  void forget(const TargetId& target) { targets_.erase(target); }
  /// They are members no more, and so will not answer again.
  void forget_members(const TargetId& target, std::span<const std::string> members);

 private:
  struct State {
    bool known = false;
    bool success = false;
    SteadyTime since;
    std::map<std::string, SteadyTime> silent;  ///< members, and since when
    std::vector<Warning> warnings;             ///< of the last round that was answered
  };
  void observe_members(const Round& round, State& state);
  static void observe_warnings(const Round& round, State& state);

  std::map<TargetId, State> targets_;
};

/// Logs one line for each of `events` in which an alert fires or resolves, or a leader changes.
void log_alerts_and_elections(std::span<const journal::Event> events);

}  // namespace qw
