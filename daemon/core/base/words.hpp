#pragma once
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// Numbers and names as they appear in the sentences of alerts. Measurements have two significant digits.
namespace qw::words {

/// "0.35", "12", "680" or "6,000".
std::string number(double value);
/// "5,461", for a count that must not be rounded.
std::string exact(double value);
/// "1 partition" or "5,461 slots", without rounding. The default plural appends an "s".
std::string count(double value, std::string_view singular, std::string_view plural = {});
/// "37 messages" or "over 6,000 messages". It rounds down.
std::string amount(double value, std::string_view singular, std::string_view plural = {});
/// "94 ms", "2.5 seconds", "15 minutes", "1.5 hours" or "10 days". The sign is ignored.
std::string duration(double seconds);
/// "820 bytes", "1.3 kB" or "67 MB".
std::string bytes(double value);
/// "13%" for 0.1306. A ratio below 1 never becomes "100%".
std::string percent(double ratio);

/// A name that a user chose, such as that of a topic, in double quotes.
std::string quoted(std::string_view name);
/// "db-1 (10.0.0.1:5432)", or only the address if `host` is empty.
std::string member(std::string_view address, std::string_view host);
/// "a", "a and b", "a, b and c" or "a, b, c and 2 more", in numeric order and without repetitions.
std::string list(std::vector<std::string> names, std::size_t most = 3);

/// The form of a verb or a noun that fits a number.
inline std::string_view agree(double value, std::string_view singular, std::string_view plural) {
  return value == 1 ? singular : plural;
}
inline std::string_view agree(std::size_t value, std::string_view singular, std::string_view plural) {
  return value == 1 ? singular : plural;
}

}  // namespace qw::words
