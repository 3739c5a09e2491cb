#include "daemon/core/model/wires.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/row_words.hpp"

namespace qw {
namespace {

using Field = std::optional<double> WireRow::*;

struct Source {
  std::string_view family;
  std::string_view label, value;  ///< further label, where the family has one
  Field field;
};
constexpr Source kSources[] = {
    {metric::kRttSeconds, "", "", &WireRow::seconds},
    {metric::kRttErrorSeconds, "", "", &WireRow::error_seconds},
    {metric::kRttJitterSeconds, "", "", &WireRow::jitter_seconds},
    {metric::kRttPeerHeldSeconds, "", "", &WireRow::held_seconds},
    {metric::kRttLossRatio, "", "", &WireRow::loss_ratio},
    {metric::kRttLossDirectionRatio, "direction", "forward", &WireRow::loss_forward_ratio},
    {metric::kRttLossDirectionRatio, "direction", "backward", &WireRow::loss_backward_ratio},
    {metric::kRttLossSamples, "", "", &WireRow::loss_samples},
    {metric::kRttLossConfirmed, "direction", "any", &WireRow::confirmed},
    {metric::kRttLossConfirmed, "direction", "forward", &WireRow::confirmed_forward},
    {metric::kRttLossConfirmed, "direction", "backward", &WireRow::confirmed_backward},
    {metric::kRttSlow, "part", "wire", &WireRow::slow_wire},
    {metric::kRttSlow, "part", "peer", &WireRow::slow_peer},
    {metric::kRttSlow, "part", "self", &WireRow::slow_self},
    {metric::kRttMethodDegraded, "", "", &WireRow::degraded},
    {metric::kRttPaths, "", "", &WireRow::paths},
    {metric::kRttWorstPathLossRatio, "", "", &WireRow::worst_path_loss_ratio},
};

}  // namespace

std::vector<WireRow> wires_of(std::span<const Sample> samples) {
  std::map<std::pair<std::string_view, std::string_view>, WireRow> rows;
  for (const auto& [series, value] : samples) {
    if (!series->family->name.starts_with(metric::kRttPrefix)) continue;
    for (const auto& source : kSources) {
      if (source.family != series->family->name) continue;
      if (!source.label.empty() && series->labels.get(source.label) != source.value) continue;
      rows[{series->labels.get("member"), series->labels.get("method")}].*source.field = value;
    }
  }
  std::vector<WireRow> out;
  for (auto& [key, row] : rows) {
    // Without trains there is a round trip, as every system has one, and nothing else.
    if (!row.loss_samples) continue;
    row.member = key.first;
    row.method = key.second;
    out.push_back(std::move(row));
  }
  std::ranges::sort(out, {}, [](const WireRow& row) {
    return std::tuple(!in_trouble(row), std::string_view(row.member), std::string_view(row.method));
  });
  return out;
}

bool in_trouble(const WireRow& row) {
  return !row.seconds || is_set(row.confirmed) || is_set(row.confirmed_forward) ||
         is_set(row.confirmed_backward) || is_set(row.slow_wire) || is_set(row.slow_peer);
}

std::string describe(const WireRow& row) {
  std::string out;
  const bool there = is_set(row.confirmed_forward), back = is_set(row.confirmed_backward);
  add_words(out, !row.seconds, "no response");
  add_words(out, there && back, "packet loss in both directions");
  add_words(out, there && !back, "packet loss on the forward path");
  add_words(out, back && !there, "packet loss on the return path");
  add_words(out, is_set(row.confirmed) && !there && !back, "packet loss");
  add_words(out, is_set(row.slow_wire), "high network latency");
  add_words(out, is_set(row.slow_peer), "the peer delays replies because it is CPU-starved");
  add_words(out, is_set(row.slow_self), "probes are sent late because this host is CPU-starved");
  add_words(out, is_set(row.degraded), "the preferred measurement method is unavailable");
  return out;
}

}  // namespace qw
