#include "daemon/web/metrics/essential.hpp"

#include <algorithm>
#include <map>

#include "daemon/core/model/metric_names.hpp"

namespace qw::exporting {
namespace {

bool is_used_family(std::string_view name) {
  return !name.starts_with("quorumwatch_") || std::ranges::binary_search(used_metric_names(), name);
}

/// Whether no shipped rule needs this sample of a mesh peer.
bool is_peer_detail(const Sample& sample) {
  const auto& [family, suffix, labels] = *sample.series;
  const auto name = family->name;
  if (family->type == MetricType::histogram) return true;
  if (name == metric::kClockOffsetSeconds || name == metric::kClockBoundSeconds)
    return !labels.has("source", "all");
  if (sample.value != 0) return false;
  if (name == metric::kRttLossConfirmed) return !labels.has("direction", "any");
  if (family->type == MetricType::counter) return name.starts_with(metric::kRttPrefix);
  return name == metric::kRttSlow || name == metric::kRttLossDirectionRatio ||
         name == metric::kRttMethodDegraded || name == metric::kClockState || name == metric::kClockOutlier;
}

/// Keeps the TCP series of the peers that have had a retransmission, and of the busiest peer.
void omit_clean_tcp_peers(std::vector<Sample>& samples) {
  std::map<std::string_view, double> retransmits;
  std::pair<double, std::string_view> busiest;
  for (const auto& [series, value] : samples) {
    if (series->family->name == "quorumwatch_tcp_retransmits_total")
      retransmits[series->labels.get("peer")] += value;
    if (series->family->name == "quorumwatch_tcp_segments_sent_total")
      busiest = std::max(busiest, {value, series->labels.get("peer")});
  }
  std::erase_if(samples, [&](const Sample& sample) {
    if (!sample.series->family->name.starts_with("quorumwatch_tcp_")) return false;
    const auto peer = retransmits.find(sample.series->labels.get("peer"));
    return peer != retransmits.end() && peer->second == 0 && peer->first != busiest.second;
  });
}

}  // namespace

std::vector<Sample> essential_samples(std::span<const Sample> samples) {
  // One reachable peer keeps its details, so that no dashboard panel is empty.
  const auto first = std::ranges::find(samples, metric::kRttSeconds,
                                       [](const Sample& sample) { return sample.series->family->name; });
  const bool is_mesh = first != samples.end() && first->series->labels.has("system", "nodes");
  const auto detailed = is_mesh ? first->series->labels.get("member") : "";

  std::vector<Sample> out;
  for (const auto& sample : samples) {
    if (is_mesh && is_peer_detail(sample) && !sample.series->labels.has("member", detailed)) continue;
    if (is_used_family(sample.series->family->name)) out.push_back(sample);
  }
  omit_clean_tcp_peers(out);
  return out;
}

}  // namespace qw::exporting
