#pragma once
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemon/alerting/rules/rule_engine.hpp"

namespace qw {

/// When each rule group is evaluated: on its interval, when the `for` of an alert ends, and after a change.
class GroupSchedule {
 public:
  /// A change triggers an evaluation no sooner than this after the last one.
  static constexpr Nanoseconds kLeastGap = std::chrono::milliseconds(300);

  struct Next {
    std::size_t group = 0;
    SteadyTime at = SteadyTime::max();
  };

  /// A group that remains keeps its time.
  void set_groups(const rules::RuleEngine& engine, SteadyTime now);
  /// Returns whether a group is now due sooner.
  bool hurry(const std::vector<std::size_t>& groups, SteadyTime now);
  Next next(const std::function<bool(std::size_t)>& is_excluded = nullptr) const;

  /// Returns the number of intervals that the group has missed.
  std::size_t begin(std::size_t number, SteadyTime now);
  /// After the group's last rule. `at` is the time of the evaluation for the rules.
  void plan_next(std::size_t number, const rules::ActiveGroup& group, rules::Millis at);
  void set_duration(std::size_t number, Nanoseconds took) { groups_[number].took = took; }
  Nanoseconds duration(std::size_t number) const { return groups_[number].took; }

 private:
  struct Group {
    std::string name;
    Nanoseconds interval{};
    SteadyTime due;
    SteadyTime regular;  ///< when it would be due without changes
    std::optional<SteadyTime> last = std::nullopt;
    Nanoseconds took{};
  };
  std::vector<Group> groups_;
};

/// "FILE;GROUP"
std::string qualified_name(const rules::ActiveGroup& group);
/// In any state.
std::size_t count_alerts(const rules::ActiveGroup& group);

}  // namespace qw
