#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/alerting/health/consumer_history.hpp"
#include "daemon/core/model/tuning.hpp"

/// The limits of the rule that decides when a consumer warns or pages (docs/consumers.md#the-rule).
namespace qw::health {

/// In seconds. Longer than a deployment, or than the start of a consumer that was scaled to zero.
inline constexpr double kLongestDesertion = 300;

/// Why a consumer is expected to run.
enum class Expectation : std::uint8_t {
  none,
  declared,  ///< its entry in `consumers` says so
  steady,    ///< it stayed connected for an hour
  regular,   ///< it made progress throughout an hour
  named,     ///< the target names the queue, whose server shows neither consumers nor progress
};

/// All times are in seconds.
struct ConsumerLimits {
  Expectation expectation = Expectation::none;
  double warning = 0;               ///< the lag above which ConsumerLagging starts its wait
  bool is_warning_default = false;  ///< no level sets `consumer_lag`
  double critical = 0;              ///< the lag above which ConsumerLagLong pages; infinite for `never`
  /// It is the default of `purpose: work`, which starts no page while the lag or the backlog falls.
  bool is_critical_default = false;
  /// How long a backlog may be without members, or without progress. Unset if that does not page.
  std::optional<double> stopped = std::nullopt, stalled = std::nullopt;
};

/// `tuning` and `history` may be null.
ConsumerLimits limits_of(const Tuning* tuning, const ConsumerHistory* history, std::string_view group,
                         std::string_view topic);

/// No consumer of the target has a lower lag threshold. This costs far less than matching each consumer
/// against the configured patterns.
double lowest_lag_threshold(const Tuning* tuning);

}  // namespace qw::health
