#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace qw::net {

using Sha256 = std::array<std::uint8_t, 32>;
Sha256 sha256(std::string_view bytes);
Sha256 hmac_sha256(std::string_view key, std::string_view message);

/// The last eight bytes of MD5, by which Prometheus shares things out. It protects nothing.
std::uint64_t md5_number(std::string_view bytes);
/// For protocols that prescribe it.
std::string md5_hex(std::string_view bytes);

/// Whether both are the same, in a time that depends on the lengths only.
bool equal_in_constant_time(std::string_view a, std::string_view b);

}  // namespace qw::net
