// The sum of a cgroup's memory.stat does not overflow.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/core/files/memory_limit.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (qw::storage::parse_unreclaimable_bytes(text) > (1ULL << 60U)) std::abort();
  return 0;
}
