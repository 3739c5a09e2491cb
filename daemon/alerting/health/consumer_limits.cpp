#include "daemon/alerting/health/consumer_limits.hpp"

#include <algorithm>

#include "daemon/core/model/queue_facts.hpp"

namespace qw::health {
namespace {

/// A scheduled job is late once its lag is this many times as long as usual.
constexpr double kJobTolerance = 1.5;

Expectation find_expectation(const ConsumerTuning* entry, const ConsumerHistory& history) {
  if (entry != nullptr && (entry->purpose ? entry->purpose == QueueUse::work : entry->window.has_value()))
    return Expectation::declared;
  if (history.is_steady) return Expectation::steady;
  if (history.is_regular) return Expectation::regular;
  return history.is_named ? Expectation::named : Expectation::none;
}

}  // namespace

ConsumerLimits limits_of(const Tuning* tuning, const ConsumerHistory* history, std::string_view group,
                         std::string_view topic) {
  static const ConsumerHistory kUnobserved;
  const auto& observed = history != nullptr ? *history : kUnobserved;
  const auto* const entry = tuning != nullptr ? tuning->find(group, topic) : nullptr;
  const auto window = entry != nullptr ? entry->window.value_or(observed.window) : observed.window;
  const auto set = tuning != nullptr ? tuning->thresholds_of(entry, window) : Thresholds();

  ConsumerLimits out{.expectation = find_expectation(entry, observed),
                     .warning = set.effective(Threshold::consumer_lag),
                     .is_warning_default = !set[Threshold::consumer_lag],
                     .critical = set.effective(Threshold::consumer_lag_critical),
                     .is_critical_default = set.has_default_of_work()};
  const bool is_expected = out.expectation != Expectation::none;
  if (out.is_warning_default) {
    const double of_job = is_expected ? 0 : kJobTolerance * observed.cleared.usual();
    out.warning = std::max({out.warning, seconds(window), of_job});
  }

  if (is_expected) out.stalled = seconds(std::max(kLongestConsumerPause, window));
  const bool has_members = out.expectation == Expectation::declared || out.expectation == Expectation::steady;
  if (has_members && !observed.works_without_members)
    out.stopped = std::max(kLongestDesertion, seconds(window));
  return out;
}

double lowest_lag_threshold(const Tuning* tuning) {
  const auto lowest_in = [](const Thresholds& set) {
    return std::min(set.effective(Threshold::consumer_lag), set.effective(Threshold::consumer_lag_critical));
  };
  if (tuning == nullptr) return lowest_in({});
  double lowest = lowest_in(tuning->thresholds);
  for (const auto& entry : tuning->consumers) lowest = std::min(lowest, lowest_in(entry.thresholds));
  return lowest;
}

}  // namespace qw::health
