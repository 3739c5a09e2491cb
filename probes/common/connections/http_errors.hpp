#pragma once
#include <string>
#include <string_view>

namespace qw::probes {

/// For example "HTTP status 500: No cluster leader". An error page can quote documents, keys or messages, so
/// the result has only the phrases of `body` that the daemon knows.
std::string describe_http_error(unsigned status, std::string_view body);

}  // namespace qw::probes
