#pragma once
#include <optional>
#include <string>

#include "daemon/core/base/error.hpp"

/// Where a daemon without `--storage.path` or $STATE_DIRECTORY keeps its state: below the user's state
/// directory, in one subdirectory for each configuration file.
namespace qw {

/// The storage directory of one configuration file.
struct UserState {
  std::string path;
  std::string config_file;  ///< absolute; empty for a daemon that was started without a file
};

/// False if $STATE_DIRECTORY is set. An empty value means that nothing is stored.
bool uses_user_state();

/// `$XDG_STATE_HOME/quorumwatch`, or `~/.local/state/quorumwatch`. Empty if the user has no home directory.
std::string user_state_root();

/// The directory need not exist.
UserState user_state(const std::string& root, const std::string& config_file);

/// Creates the directory and its parents, readable only by the user. Fails if it cannot be written.
Result<void> create_user_state(const UserState& state);

/// Finds and creates the directory for a configuration. It gives up if the file system hangs.
Result<UserState> prepare_user_state(const std::string& config_file);

/// The directory in which a daemon last started or stopped.
std::optional<UserState> latest_user_state(const std::string& root);

}  // namespace qw
