#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/secret.hpp"

/// The files and variables that a configuration refers to.
namespace qw::config {

/// `path` as seen from the folder of the configuration file `file`.
std::string resolve_path(std::string_view path, const std::string& file);

/// The whole of a regular file of at most `max_bytes`. Anything else (a pipe, a device) could block the loop
/// on a reload. Errors name the file.
Result<std::string> read_text_file(const std::string& path, std::size_t max_bytes);

/// Whether the passwords, tokens, certificates and keys that a configuration names are read. With `skip`,
/// they need not exist, and the configuration can be inspected but not run.
enum class Secrets : std::uint8_t { read, skip };

inline constexpr std::size_t kMaxSecret = 64U << 10U;

/// Reads what a `..._file` key names: a file, "env:NAME" or "credential:NAME" (systemd's
/// $CREDENTIALS_DIRECTORY). The last line break is not part of the secret. Errors name the source and never
/// quote what is in it.
Result<Secret> read_secret(std::string_view source, const std::string& configuration_file);

/// The file that `source` names for read_secret(); empty where it names a variable.
std::string secret_path(std::string_view source, const std::string& configuration_file);

/// What becomes another when a file is written or another one takes its place. All zero: it is not there.
struct FileStamp {
  std::uint64_t device = 0, inode = 0, size = 0;
  std::int64_t modified = 0, changed = 0;  ///< nanoseconds
  bool operator==(const FileStamp&) const = default;
};
FileStamp stamp_of(const std::string& path);

/// A secret, certificate or key that a configuration took its content from.
struct FileRead {
  std::string path;
  FileStamp stamp;         ///< from before it was read
  bool has_blank = false;  ///< a secret that begins or ends with one, which may be meant
  bool operator==(const FileRead& other) const { return path == other.path && stamp == other.stamp; }
};

/// A hash that changes when the file does: of its content, or of its time and size when it is larger than 1
/// MiB. An error when it cannot be read.
Result<std::uint64_t> hash_file(const std::string& path);

}  // namespace qw::config
