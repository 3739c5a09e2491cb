#pragma once
#include <array>
#include <span>
#include <string_view>

#include "config/fields.hpp"
#include "daemon/core/model/tuning.hpp"

/// The keys `thresholds`, `labels` and `consumers`.
namespace qw::config {

/// A change to these keys applies to a running target without resetting its history.
inline constexpr std::array<std::string_view, 3> kTuningKeys{"labels", "thresholds", "consumers"};

/// Declares `thresholds` of `defaults`.
Thresholds default_threshold_fields(Fields& fields);
/// Declares the keys of a target. The result includes `defaults`.
Tuning tuning_fields(Fields& fields, const Thresholds& defaults);
/// Null if nothing is set.
TuningPtr share(Tuning tuning);

/// Label names that quorumwatch's own series or Prometheus use.
bool is_reserved_label(std::string_view name);

}  // namespace qw::config
