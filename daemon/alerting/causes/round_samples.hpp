#pragma once
#include <string_view>

#include "daemon/core/model/round.hpp"

namespace qw::causes {

/// Calls visit(labels, value). The layout avoids a scan of the thousands of other series of a large target.
template <class Visit>
void for_each_sample(const Round& round, std::string_view family, Visit visit) {
  if (!round.layout) {
    for (const auto& [series, value] : round.samples) {
      if (series->family->name == family) visit(series->labels, value);
    }
    return;
  }
  for (const auto& run : round.layout->runs()) {
    if (run.family->name != family) continue;
    for (const auto& line : round.layout->lines().subspan(run.begin, run.end - run.begin))
      visit(round.samples[line.sample].series->labels, round.samples[line.sample].value);
  }
}

}  // namespace qw::causes
