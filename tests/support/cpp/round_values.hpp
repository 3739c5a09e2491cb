#pragma once
#include <optional>
#include <string_view>

#include "daemon/core/model/round.hpp"

/// What tests read in a round.
namespace qw::probes {

/// The sum of the family's samples that carry the label; nothing when there is none.
inline std::optional<double> value(const Round& round, std::string_view family, std::string_view label = "",
                                   std::string_view is = "") {
  std::optional<double> sum;
  for (const auto& sample : round.samples) {
    const auto& series = *sample.series;
    if (series.family->name != family || (!label.empty() && series.labels.get(label) != is)) continue;
    sum = sum.value_or(0) + sample.value;
  }
  return sum;
}

/// The same where none is as good as 0.
inline double count(const Round& round, std::string_view family, std::string_view label = "",
                    std::string_view is = "") {
  return value(round, family, label, is).value_or(0);
}

}  // namespace qw::probes
