#pragma once
#include <string>
#include <string_view>
#include <utility>
#include "daemon/core/base/error.hpp"

namespace qw::storage {

/// Replaces the file atomically, even across a power failure. Blocks. Only one caller at a time may write to
/// a path. Errors: internal.
Result<void> replace_file(const std::string& path, std::string_view bytes);

/// Makes new and renamed entries of the directory durable. Blocks. Errors: internal.
Result<void> sync_directory(const std::string& path);

/// Returns the number of bytes written, and the error if that was not all.
std::pair<std::size_t, int> write_all(int file, std::string_view bytes);

std::unexpected<Error> io_error(std::string_view what, const std::string& path, int error);

}  // namespace qw::storage
