#pragma once
#include <string>
#include <string_view>
#include "daemon/base/error.hpp"

namespace qw::storage {

/// Whatever happens, even a power cut, the file then has its old content or the new one. It blocks, and one
/// caller at a time writes to a path. Errors: internal.
Result<void> replace_file(const std::string& path, std::string_view bytes);

}  // namespace qw::storage
