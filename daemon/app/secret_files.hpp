#pragma once
#include <vector>

#include "config/files.hpp"

namespace qw {

/// Detects changes in the files from which a configuration read passwords, certificates or keys.
class SecretFiles {
 public:
  /// True once for each change, and only if the files are the same as at the previous poll, so that a file is
  /// not read while it is being written. Blocks.
  bool are_renewed(const std::vector<config::FileRead>& read);

 private:
  std::vector<config::FileStamp> before_;
  std::vector<config::FileStamp> reported_;
};

}  // namespace qw
