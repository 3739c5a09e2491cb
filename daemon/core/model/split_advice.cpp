#include "daemon/core/model/split_advice.hpp"

#include <algorithm>

#include "daemon/core/model/metric_names.hpp"

namespace qw {

std::vector<AdvisedSide> advised_sides(std::span<const Sample> samples, std::string_view scope) {
  std::vector<AdvisedSide> out;
  for (const auto& sample : samples) {
    const auto& labels = sample.series->labels;
    if (sample.series->family->name != metric::kSplitBrainSideInfo || labels.get("scope") != scope) continue;
    const auto* const advice = std::ranges::find(kSplitAdviceNames, labels.get("state"));
    if (advice == kSplitAdviceNames.end()) continue;
    out.push_back({.member = labels.get("member"),
                   .advice = static_cast<SplitAdvice>(advice - kSplitAdviceNames.begin()),
                   .evidence = labels.get("reason")});
  }
  return out;
}

}  // namespace qw
