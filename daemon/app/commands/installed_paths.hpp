#pragma once
#include <iosfwd>
#include <string>

#include "daemon/app/commands/flags.hpp"

namespace qw {

/// The paths of the package's service.
struct InstalledPaths {
  std::string config_file = "/etc/quorumwatch/quorumwatch.yml";
  std::string storage_path = "/var/lib/quorumwatch";
};

/// Supplies the installed paths to a command that would fail without them. A command that has a meaning
/// without a configuration keeps that meaning, and a note on `err` says that the installed file is ignored.
void use_installed_paths(Flags& flags, const InstalledPaths& installed, std::ostream& err);

}  // namespace qw
