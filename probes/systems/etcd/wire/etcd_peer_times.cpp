#include "probes/systems/etcd/wire/etcd_peer_times.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <optional>
#include <string>

#include "daemon/core/base/text.hpp"
#include "probes/wire/selection.hpp"

namespace qw::wire {
namespace {

constexpr std::string_view kPeerTimesFamily = "etcd_network_peer_round_trip_time_seconds";

std::optional<double> parse_histogram_number(std::string_view text) {
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  const bool is_valid = error == std::errc() && end == text.data() + text.size();
  return is_valid && std::isfinite(value) && value >= 0 ? std::optional(value) : std::nullopt;
}

/// The family's lines are adjacent, and a small part of the page.
std::string_view peer_times_lines(std::string_view body) {
  const auto first = body.find(kPeerTimesFamily);
  if (first == std::string_view::npos) return {};
  body.remove_prefix(body.rfind('\n', first) + 1);
  auto end = body.find('\n');
  while (end != std::string_view::npos &&
         body.substr(end + 1, body.find('\n', end + 1) - end - 1).contains(kPeerTimesFamily))
    end = body.find('\n', end + 1);
  return end == std::string_view::npos ? body : body.substr(0, end + 1);
}

}  // namespace

EtcdPeerTimes parse_etcd_peer_times(std::string_view body) {
  const std::string family(kPeerTimesFamily);
  const std::array selectors{
      Selector{.metric = family + "_sum", .labels = {{"To", "*"}}},
      Selector{.metric = family + "_bucket", .labels = {{"To", "*"}, {"le", "*"}}, .second_label = "le"}};
  const auto selected = select_values(peer_times_lines(body), selectors);
  if (!selected) return {};

  EtcdPeerTimes out;
  for (const auto& [peer, text] : selected->front()) {
    const auto id = parse_hex_uint64(peer);
    const auto sum = parse_histogram_number(text);
    if (id && sum) out[*id].sum_seconds = *sum;
  }
  constexpr double kLastBound = std::numeric_limits<double>::infinity();
  for (const auto& [key, text] : selected->back()) {
    const auto parts = split(key, kKeySeparator);
    const auto id = parts.size() == 2 ? parse_hex_uint64(parts.front()) : std::nullopt;
    if (!id || !out.contains(*id)) continue;
    const auto bound = parts.back() == "+Inf" ? kLastBound : parse_histogram_number(parts.back());
    const auto count = parse_histogram_number(text);
    if (bound && count) out[*id].buckets[*bound] = *count;
  }
  std::erase_if(out, [](const auto& entry) {
    const auto& buckets = entry.second.buckets;
    return buckets.empty() || !std::isinf(buckets.rbegin()->first);
  });
  return out;
}

}  // namespace qw::wire
