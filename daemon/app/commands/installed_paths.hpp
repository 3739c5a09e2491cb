#pragma once
#include <iosfwd>
#include <string>

#include "daemon/app/commands/flags.hpp"
#include "daemon/app/commands/user_state.hpp"

namespace qw {

/// The paths of the package's service, and of the daemons that this user has started in the foreground.
struct InstalledPaths {
  std::string config_file = "/etc/quorumwatch/quorumwatch.yml";
  std::string storage_path = "/var/lib/quorumwatch";
  std::string user_state = uses_user_state() ? user_state_root() : "";
};

/// Supplies the configuration file and the storage directory that the command line omits. If it has to choose
/// one of the user's daemons, it names that daemon on `err`.
void use_installed_paths(Flags& flags, const InstalledPaths& installed, std::ostream& err);

}  // namespace qw
