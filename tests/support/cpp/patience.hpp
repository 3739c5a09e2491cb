#pragma once
#include <chrono>

/// Unit tests run under sanitizers on busy machines, so they only check that nothing hangs. Tighter limits
/// on time belong in tests/deep/limits.
namespace qw::test {

/// The upper bound for anything that should return promptly.
inline constexpr std::chrono::seconds kNoHang{10};

/// A timeout that must not be what ends the operation: well beyond kNoHang.
inline constexpr std::chrono::seconds kLongTimeout{120};

}  // namespace qw::test
