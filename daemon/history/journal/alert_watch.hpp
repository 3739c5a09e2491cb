#pragma once
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// "QuorumwatchReplicationLag member=10.0.0.2:6379": distinguishes an alert from the others of its target.
std::string alert_subject(const Labels& labels);

/// Finds which alerts became pending, fire, ended or are unknown since the last look. Pure, and reads only:
/// it keeps what the rules made, so that a look costs little where nothing changed.
class AlertWatch {
 public:
  /// More changes of one look are not told; they are counted.
  static constexpr std::size_t kMostEvents = 256;

  /// The alerts of an earlier run, as the rules have restored them: no changes.
  void restored(const rules::RuleEngine& engine) { known_ = read(engine); }
  /// An update for each restored alert. Its link has changed if the clock was stepped since it fired.
  std::vector<Event> repeat_firing(const rules::RuleEngine& engine, WallTime at);
  std::vector<Event> on_cycle(const rules::RuleEngine& engine, WallTime at);

  /// An alert and a state that it is in: target, subject and "firing", "pending" or "unknown".
  using Open = std::set<std::tuple<TargetId, std::string, std::string>>;
  Open open() const;
  std::uint64_t left_out() const { return left_out_; }

  /// The value of a firing alert when it was last journaled.
  struct Journaled {
    double value = 0;
    WallTime at;
    std::size_t first_step = 0;  ///< its hash, with that of the cause
    unsigned step_changes = 0;
    bool is_left_out = false;  ///< the journal does not have its beginning
  };
  /// By a hash of the labels.
  using JournaledAlerts = std::unordered_map<std::uint64_t, Journaled>;

 private:
  /// File and group, rule, and which of the rules of this name.
  using Key = std::tuple<std::string, std::string, std::size_t>;
  using All = std::map<Key, rules::AlertStatesPtr>;
  static All read(const rules::RuleEngine& engine);

  All known_;
  JournaledAlerts journaled_;
  bool has_deferred_update_ = false;
  std::uint64_t left_out_ = 0;
};

}  // namespace qw::journal
