#pragma once
#include <malloc.h>

#include <cstddef>

#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#include <sanitizer/allocator_interface.h>
#endif

namespace qw::test {

/// The bytes of the heap that are in use.
inline std::size_t allocated_bytes() {
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
  return __sanitizer_get_current_allocated_bytes();
#elif __GLIBC_PREREQ(2, 33)
  const auto info = ::mallinfo2();
  return info.uordblks + info.hblkhd;
#else
  const auto info = ::mallinfo();
  return static_cast<std::size_t>(info.uordblks) + static_cast<std::size_t>(info.hblkhd);
#endif
}

}  // namespace qw::test
