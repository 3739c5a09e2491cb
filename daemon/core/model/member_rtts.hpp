#pragma once
#include <span>
#include <string_view>
#include <vector>

#include "daemon/core/model/metric.hpp"

namespace qw {

/// The exported round-trip time between two members. It points into the samples.
struct MemberRttRow {
  std::string_view member, peer, source;
  double seconds = 0;
  double baseline_seconds = 0;
};

/// The slowest first.
std::vector<MemberRttRow> member_rtts_of(std::span<const Sample> samples);

}  // namespace qw
