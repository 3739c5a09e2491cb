#pragma once
#include <cstdint>
#include <string>

namespace qw {

/// 64 unpredictable bits from the system.
std::uint64_t random_number();
/// 64 random bits as 16 hexadecimal digits, for unique names.
std::string random_name();

}  // namespace qw
