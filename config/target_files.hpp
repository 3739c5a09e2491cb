#pragma once
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "daemon/core/base/error.hpp"

/// `target_files`: more targets, in files of their own.
namespace qw::config {

inline constexpr std::string_view kTargetFilesDoc =
    "Files with more targets, such as `teams/*.yml`. Each has the key `targets` and no other. Relative paths "
    "in a file are resolved against that file. The files are read at startup and on each reload.";

/// For all files together, because the daemon keeps their texts and their values.
inline constexpr std::size_t kMaxTargetFileBytes = 16U << 20U, kMaxTargetFileValues = 400'000;

/// The files that a glob matches, in alphabetical order and without hidden ones. `pattern` is relative to the
/// configuration file `file`. A path without wildcards matches itself, whether it exists or not.
Result<std::vector<std::string>> match_target_files(const std::string& pattern, const std::string& file);

/// Loads a configuration again from the texts that it was loaded from, with the secrets as they are now.
Loaded load_again(const std::string& text, const std::string& file,
                  const std::vector<TargetFile>& target_files, std::span<const Kind> kinds);

}  // namespace qw::config
