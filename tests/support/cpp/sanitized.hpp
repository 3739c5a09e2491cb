#pragma once

namespace qw::test {

/// Whether a sanitizer watches each access. It makes code tens of times as slow, so that a test then leaves
/// out its limit of time, and repeats less of what it repeats for breadth: the release build does both in
/// full.
inline constexpr bool kSanitized = __has_feature(address_sanitizer) || __has_feature(thread_sanitizer);

/// The same applies to every unoptimised build.
#ifdef QW_SLOW_BUILD
inline constexpr bool kSlow = true;
#else
inline constexpr bool kSlow = kSanitized;
#endif

/// How often to repeat.
constexpr int repeated(int times) {
  return kSlow ? times / 20 : times;
}

/// The same for a test that needs more cases to meet every situation that it counts.
template <class Count>
constexpr Count sampled(Count cases) {
  return kSlow ? cases / 5 : cases;
}

}  // namespace qw::test
