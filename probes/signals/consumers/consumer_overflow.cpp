#include "probes/signals/consumers/consumer_overflow.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "daemon/core/model/consumer_activity.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/signals/consumers/consumer_metrics.hpp"

namespace qw::signals {

ConsumerOverflow::ConsumerOverflow(std::string_view system, std::string_view target)
    : samples_(system, target) {
  using namespace consumer_metrics;
  const std::array judged{&kStatus,         &kMessages,   &kSeconds,        &kError,
                          &kMembers,        &kPartitions, &kCatchUp,        &kPurpose,
                          &kUnacknowledged, &kRetention,  &kOldestTimestamp};
  std::vector<const MetricFamily*> others;
  std::ranges::copy_if(
      consumer_metrics::kFamilies, std::back_inserter(others),
      [&judged](const MetricFamily* family) { return !std::ranges::contains(judged, family); });
  samples_.omit(others);
}

Samples* ConsumerOverflow::admit(std::string_view group, std::string_view topic) {
  const bool has_room = judged_.size() < kMaxConsumers;
  (has_room ? judged_ : unjudged_).push_back(consumer_key(group, topic));
  return has_room ? &samples_ : nullptr;
}

void ConsumerOverflow::add_gaps(std::vector<Warning>& into) const {
  if (unjudged_.empty()) return;
  into.push_back(
      gap(GapPart::consumer_groups, GapReason::limit,
          fmt::format("{} late consumers cannot raise an alert, because only 10,000 are judged beyond "
                      "'series_limit': delete or exclude those that are no longer in use",
                      unjudged_.size())));
}

std::shared_ptr<const UnexportedConsumers> ConsumerOverflow::take() {
  // Each take() also ages the series of earlier rounds.
  if (judged_.empty() && !samples_.layout()) return nullptr;
  UnexportedConsumers out{.samples = samples_.take(),
                          .layout = samples_.layout(),
                          .judged = std::exchange(judged_, {}),
                          .unjudged = std::exchange(unjudged_, {})};
  return out.judged.empty() ? nullptr : std::make_shared<const UnexportedConsumers>(std::move(out));
}

bool is_configured(const ConsumerDetail& detail, std::string_view group, std::string_view topic) {
  return detail.tuning && detail.tuning->find(group, topic) != nullptr;
}

double least_judged_lag(const ConsumerDetail& detail) {
  constexpr double kBetweenCommits = 10;
  return std::min({kBetweenCommits, threshold_of(detail.tuning.get(), Threshold::consumer_lag),
                   threshold_of(detail.tuning.get(), Threshold::consumer_lag_critical)});
}

}  // namespace qw::signals
