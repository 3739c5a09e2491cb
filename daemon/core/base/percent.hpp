#pragma once
#include <optional>
#include <string>
#include <string_view>

/// Percent-encoding (RFC 3986, section 2.1). '+' has no special meaning.
namespace qw {

/// Returns nullopt if an escape is malformed.
std::optional<std::string> percent_decode(std::string_view text);
/// Like percent_decode(), but keeps a malformed escape as it is.
std::string percent_decode_leniently(std::string_view text);

/// Escapes all bytes except the unreserved characters and `also_safe`, which must not contain '%'. The hex
/// digits are upper case.
std::string percent_encode(std::string_view text, std::string_view also_safe = {});

}  // namespace qw
