#pragma once
#include <string>

namespace qw {

/// "67.95kB", as `{{ $value | humanize }}B` prints it in an alert.
std::string print_bytes(double bytes);

}  // namespace qw
