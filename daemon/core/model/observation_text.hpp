#pragma once
#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/observation.hpp"
#include "daemon/core/model/request_times.hpp"

/// The text in which daemons share observations. docs/http-api.md describes it.
namespace qw {

inline constexpr std::string_view kObservationsPath = "/api/v1/observations";
inline constexpr std::size_t kMaxSharedObservations = 400;
inline constexpr std::size_t kMaxSharedBytes = 256U << 10U;
/// An older observation is neither shared nor accepted. It is enough for four hops at the default interval.
inline constexpr Nanoseconds kOldestShared = std::chrono::seconds(45);

/// Times are written as ages, so the daemons' clocks need not agree. Leaves out what exceeds the limits.
std::string print_observations(std::span<const Observation> observations, SteadyTime now);

/// `peer` is the host that sent the text, and the origin of its own observations. The period of an
/// observation is narrowed by the duration of the request. Lines that are too old, or have a step or outcome
/// from a later version, are skipped.
Result<Observations> parse_observations(std::string_view text, std::string_view peer, RequestTimes request);

}  // namespace qw
