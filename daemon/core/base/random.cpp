#include "daemon/core/base/random.hpp"

#include <fmt/format.h>
#include <sys/random.h>

#include <random>

namespace qw {

std::uint64_t random_number() {
  // Constructing a random_device executes CPUID, which is slow in a virtual machine.
  if (std::uint64_t bits = 0; ::getrandom(&bits, sizeof bits, GRND_NONBLOCK) == sizeof bits) return bits;
  std::random_device device;
  const std::uint64_t high = device();
  return high << 32U | device();
}

std::string random_name() {
  return fmt::format("{:016x}", random_number());
}

}  // namespace qw
