#pragma once
#include <malloc.h>

#include <cstddef>

namespace qw::test {

/// 0 under a sanitizer, whose allocator reports no statistics.
inline std::size_t allocated_bytes() {
#if __GLIBC_PREREQ(2, 33)
  const auto info = ::mallinfo2();
#else
  const auto info = ::mallinfo();
#endif
  return static_cast<std::size_t>(info.uordblks) + static_cast<std::size_t>(info.hblkhd);
}

}  // namespace qw::test
