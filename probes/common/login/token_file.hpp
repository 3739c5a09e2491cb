#pragma once
#include <string>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/secret.hpp"

namespace qw::probes {

/// Reads a file that another process renews, without surrounding white space. Errors name the file.
Result<Secret> read_token_file(const std::string& path);

}  // namespace qw::probes
