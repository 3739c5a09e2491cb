#pragma once
#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/base/secret.hpp"

namespace qw {

/// Shorter fragments of a secret are often ordinary words ("password"), and masking those would garble
/// error messages and reveal part of the secret.
inline constexpr std::size_t kShortestMaskedFragment = 12;

/// Like sanitize(), for a server's reply that may repeat our credentials. Each secret, and each fragment of
/// one with at least `shortest_fragment` bytes, becomes "***" before the text is cut.
std::string mask_secrets(std::string_view text, std::span<const Secret> secrets, std::size_t max_bytes = 200,
                         std::size_t shortest_fragment = kShortestMaskedFragment);

inline std::string mask_secrets(std::string_view text, const Secret& secret, std::size_t max_bytes = 200,
                                std::size_t shortest_fragment = kShortestMaskedFragment) {
  return mask_secrets(text, std::span(&secret, 1), max_bytes, shortest_fragment);
}

}  // namespace qw
