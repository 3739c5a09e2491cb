#include "daemon/core/base/byte_size.hpp"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <string_view>

namespace qw {

std::string print_bytes(double bytes) {
  static constexpr std::array<std::string_view, 7> kPrefixes{"", "k", "M", "G", "T", "P", "E"};
  std::size_t prefix = 0;
  for (; std::abs(bytes) >= 1000 && prefix + 1 < kPrefixes.size(); ++prefix) bytes /= 1000;
  return fmt::format("{:.4g}{}B", bytes, kPrefixes.at(prefix));
}

}  // namespace qw
