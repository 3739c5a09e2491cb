#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/unexported_consumers.hpp"

namespace qw::signals {

/// Collects the samples of the consumers that `series_limit` leaves out, so that the verdict still judges
/// them.
class ConsumerOverflow {
 public:
  /// Each takes about 3 KiB.
  static constexpr std::size_t kMaxConsumers = 10'000;

  ConsumerOverflow(std::string_view system, std::string_view target);

  void set_tuning(TuningPtr tuning) { samples_.set_tuning(std::move(tuning)); }
  /// Where to write the samples of a consumer. Null if there is no room, so offer the most important first.
  Samples* admit(std::string_view group, std::string_view topic);
  void add_gaps(std::vector<Warning>& into) const;
  /// Ends the round. Null if no consumer was offered.
  std::shared_ptr<const UnexportedConsumers> take();

 private:
  Samples samples_;
  std::vector<std::uint64_t> judged_, unjudged_;
};

/// Whether an entry of `consumers` matches it.
bool is_configured(const ConsumerDetail& detail, std::string_view group, std::string_view topic);

/// In seconds. A consumer without an entry is healthy if its status is ok and its lag is shorter.
double least_judged_lag(const ConsumerDetail& detail);

}  // namespace qw::signals
