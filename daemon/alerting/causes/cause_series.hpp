#pragma once
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/rival_leaders.hpp"
#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/alerting/causes/target_state.hpp"

namespace qw::causes {

std::span<const MetricFamily* const> families();

/// The metrics through which rules see the causes.
class CauseSeries {
 public:
  struct Input {
    const Causes* causes;
    std::span<const RivalLeader> rivals;
    const TargetStates* targets;
    SteadyTime now;
  };
  /// A derived round with all the series. Null if there is nothing to publish or to withdraw.
  RoundPtr update(const Input& input);
  /// Whether there is a series that will end with time.
  bool lingers() const { return lingers_; }

 private:
  struct Entry {
    SeriesPtr series;
    SteadyTime until;
    const SteadyTime* counts_from = nullptr;  ///< if set, the value is the time since then, and otherwise 1
  };
  struct Period {
    SteadyTime began, until;
  };
  /// A cause that has hit a leader.
  struct Damage {
    std::string summary;
    SteadyTime until;
    SteadyTime last_found;  ///< the cause may outlast the time in which it can do damage
    bool follows_split = false;
  };

  Entry& add(const MetricFamily& family, Labels labels, SteadyTime until);
  void add_cause(const Cause& cause, const Affected& affected, const Input& input);
  void add_symptoms(const Cause& cause, const Affected& affected, const Labels& labels, SteadyTime now);
  void add_ended_causes(const Input& input);

  std::map<std::pair<std::string_view, Labels>, Entry> entries_;
  /// Since when a symptom of a member has been explained without a break, by whichever cause.
  std::map<std::tuple<TargetId, std::string, Symptom>, Period> explained_;
  std::map<std::pair<TargetId, Labels>, Damage> damage_;
  std::uint64_t rounds_ = 0;
  bool lingers_ = false;
};

}  // namespace qw::causes
