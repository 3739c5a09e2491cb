#pragma once
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "daemon/causes/cause.hpp"
#include "daemon/causes/target_state.hpp"

namespace qw::causes {

std::span<const MetricFamily* const> families();

/// The metrics through which rules see the causes.
class CauseSeries {
 public:
  using Targets = std::map<TargetId, TargetState>;

  /// A derived round with all the series. Null if there is nothing to publish or to withdraw.
  RoundPtr update(const Causes& causes, const Targets& targets, bool explain, SteadyTime now);
  /// Whether there is a series that will end with time.
  bool lingers() const { return lingers_; }

 private:
  struct Entry {
    SeriesPtr series;
    SteadyTime until;
  };
  struct Episodes {
    unsigned count = 0;
    SteadyTime began, last_seen;  ///< of the latest one
  };

  void count_episodes(const Causes& causes, SteadyTime now);
  bool is_flapping(const Cause& cause, SteadyTime now) const;
  void add(const MetricFamily& family, Labels labels, SteadyTime until);
  void add_cause(const Cause& cause, const Targets& targets, bool explain, SteadyTime now);

  std::map<std::pair<std::string_view, Labels>, Entry> entries_;
  std::map<std::pair<Kind, std::string>, Episodes> episodes_;
  SteadyTime updated_;
  std::uint64_t rounds_ = 0;
  bool lingers_ = false;
};

}  // namespace qw::causes
