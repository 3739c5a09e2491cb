#pragma once
#include <cstddef>
#include <string_view>

#include "daemon/core/model/member_clocks.hpp"
#include "daemon/web/pages/html.hpp"

namespace qw::status {

/// The first `most` known clock offsets of a target as labelled intervals on one axis, with the tolerance as
/// a band.
void write_clock_strip(Html& html, const ClocksRow& clocks, std::size_t most);

/// "in sync", "confirmed skew".
std::string_view words_of(ClockProof proof);
std::string_view class_of_proof(ClockProof proof);

}  // namespace qw::status
