#pragma once
#include <cstddef>

#include "daemon/core/model/facts.hpp"

namespace qw {

/// The memory that the facts take, without their strings. It stands for the work that they cause.
std::size_t fact_bytes(const Facts& facts);

/// Some 500 queues, or 10,000 offsets: about a millisecond of work.
inline constexpr std::size_t kManyFactBytes = 256U << 10U;

}  // namespace qw
