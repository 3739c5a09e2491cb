#include "daemon/core/model/split_advice.hpp"

#include <algorithm>
#include <map>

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

std::optional<SideComparison> compare_sides(std::span<const Sample> samples, std::string_view scope) {
  std::map<std::string_view, std::map<std::string_view, std::string_view>> states;  // by member and aspect
  std::string_view promoted;
  for (const auto& sample : samples) {
    const auto& labels = sample.series->labels;
    const auto family = sample.series->family->name;
    if (family == metric::kSplitBrainComparisonInfo && labels.get("scope") == scope)
      states[labels.get("member")][labels.get("what")] = labels.get("state");
    if (family == metric::kSplitBrainLeaderOrder && labels.get("scope") == scope && sample.value == 2)
      promoted = labels.get("member");
  }
  if (states.size() != 2) return std::nullopt;

  SideComparison out{.members = {states.begin()->first, states.rbegin()->first}, .rows = {}};
  if (out.members.front() == promoted) std::ranges::reverse(out.members);
  out.rows.push_back({.aspect = "promoted", .states = {"unknown", "unknown"}});
  if (out.members.back() == promoted) out.rows.front().states = {"no, the old leader", "yes, the new leader"};
  for (const auto aspect : kSideAspectNames) {
    SideComparison::Row row{
        .aspect = aspect,
        .states = {states[out.members.front()][aspect], states[out.members.back()][aspect]}};
    if (row.states.front().empty() && row.states.back().empty()) continue;
    std::ranges::replace(row.states, std::string_view(), std::string_view("unknown"));
    out.rows.push_back(row);
  }
  return out;
}

}  // namespace qw
