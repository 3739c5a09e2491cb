#pragma once
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"

/// Numbers and strings as Go writes and reads them: what Prometheus prints is compared byte by byte.
namespace qw::promql {

/// A number as PromQL has it: "1", "1e3", "0x1f", "017" (octal), "1_000", "Inf", "nan". Errors: config, in
/// Prometheus' words.
Result<double> parse_number(std::string_view text);

/// With the fewest digits that read back as the same value: "1.2345e+03". The value must be finite.
std::string print_scientific(double value);
/// The same digits without an exponent ("1000000", "+Inf"): Go's 'f' with precision -1.
std::string print_decimal(double value);
/// A sample's value as Prometheus prints it (Go's %v of a float64): "1e+06", "+Inf", "NaN".
std::string print_value(double value);

/// In double quotes, with escapes: Go's %q, or its %+q, which escapes all beyond ASCII.
std::string quote(std::string_view text, bool ascii_only = false);
/// One character in single quotes, as in "unexpected character: '$'".
std::string quote_character(std::string_view text);
/// "U+0024 '$'".
std::string name_character(std::string_view text);

}  // namespace qw::promql
