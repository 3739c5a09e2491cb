#include "daemon/app/commands/installed_paths.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <ostream>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/app/default_config.hpp"

namespace qw {
namespace {

/// A path that the user may not read counts too, so that the command reports the missing permission.
bool is_installed(const std::string& path) {
  std::error_code error;
  return std::filesystem::status(path, error).type() != std::filesystem::file_type::not_found;
}

bool is_default_target(const std::string& name) {
  const auto defaults = default_config();
  return std::ranges::any_of(defaults.targets, [&name](const config::TargetConfig& target) {
    return name == target.common.name || name == target.common.system + "/" + target.common.name;
  });
}

/// `record` can also probe by itself. It does so for a configuration file or for this host, unless it is
/// asked for the past.
bool reads_storage(const Flags& flags) {
  if (flags.command == Command::record) {
    return flags.since || (flags.config_file.empty() && !flags.targets.empty() &&
                           std::ranges::none_of(flags.targets, is_default_target));
  }
  return flags.command == Command::report || (flags.command == Command::replay && flags.target.empty());
}

bool reads_configuration(const Flags& flags) {
  if (flags.command == Command::check) return flags.web_config_file.empty();
  return flags.command == Command::once || flags.command == Command::rules ||
         flags.command == Command::test_alert;
}

void use_installed_configuration(Flags& flags, const InstalledPaths& installed) {
  if (flags.config_file.empty() && is_installed(installed.config_file))
    flags.config_file = installed.config_file;
}

/// Returns false if the command is not meant for a daemon that this user has started in the foreground.
bool use_user_state(Flags& flags, const InstalledPaths& installed, std::ostream& err) {
  if (installed.user_state.empty()) return false;
  const bool can_read_service = ::access(installed.storage_path.c_str(), R_OK | X_OK) == 0;
  if (!flags.config_file.empty()) {
    const auto own = user_state(installed.user_state, flags.config_file);
    const bool is_service = own.config_file == installed.config_file;
    if (is_service && can_read_service) return false;
    if (is_installed(own.path) || (flags.command == Command::report && !is_service)) {
      flags.storage_path = own.path;
      return true;
    }
    // Only `replay` tries one configuration on the recording of another.
    if (flags.command != Command::replay) return false;
  }
  if (can_read_service) return false;
  const auto latest = latest_user_state(installed.user_state);
  if (!latest) return false;
  err << fmt::format("quorumwatch: reading the storage of `quorumwatch run{}{}` in {}\n",
                     latest->config_file.empty() ? "" : " ", latest->config_file, latest->path);
  flags.storage_path = latest->path;
  if (flags.config_file.empty()) flags.config_file = latest->config_file;
  return true;
}

}  // namespace

void use_installed_paths(Flags& flags, const InstalledPaths& installed, std::ostream& err) {
  if (reads_configuration(flags)) use_installed_configuration(flags, installed);
  if (!reads_storage(flags) || !state_folder(flags.storage_path).empty()) return;
  if (use_user_state(flags, installed, err)) return;
  // The service's recording has other targets than the file that `record` was given.
  if (flags.command == Command::record && !flags.config_file.empty() &&
      flags.config_file != installed.config_file)
    return;
  if (flags.command == Command::replay) use_installed_configuration(flags, installed);
  if (is_installed(installed.storage_path)) flags.storage_path = installed.storage_path;
}

}  // namespace qw
