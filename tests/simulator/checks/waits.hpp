#pragma once
#include <cstdint>
#include <span>

namespace qw::sim {

/// What a daemon's probes show about one problem in one second.
enum class Observed : std::uint8_t { unknown, healthy, failing };

/// docs/alerts.md: whether the problem has lasted for the wait at the end of this history. Separate failures
/// must exceed the wait, and they add up only over a period of which they fill more than a tenth.
bool has_lasted(std::span<const Observed> history, int wait);

}  // namespace qw::sim
