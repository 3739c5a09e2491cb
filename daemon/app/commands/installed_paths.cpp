#include "daemon/app/commands/installed_paths.hpp"

#include <fmt/format.h>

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

bool lacks_storage(const Flags& flags) {
  if (!state_folder(flags.storage_path).empty()) return false;
  if (flags.command == Command::record)
    return flags.config_file.empty() && !flags.targets.empty() &&
           std::ranges::none_of(flags.targets, is_default_target);
  return flags.command == Command::report || (flags.command == Command::replay && flags.target.empty());
}

bool needs_configuration(const Flags& flags) {
  if (flags.command == Command::check) return flags.web_config_file.empty();
  if (flags.command == Command::once) return !flags.target.empty() && !is_default_target(flags.target);
  return flags.command == Command::test_alert || (flags.command == Command::replay && lacks_storage(flags));
}

}  // namespace

void use_installed_paths(Flags& flags, const InstalledPaths& installed, std::ostream& err) {
  if (flags.config_file.empty() && is_installed(installed.config_file)) {
    if (needs_configuration(flags))
      flags.config_file = installed.config_file;
    else if (flags.command == Command::once || flags.command == Command::rules)
      err << fmt::format(
          "quorumwatch: the installed configuration is ignored; to use it, add --config.file={}\n",
          installed.config_file);
  }
  if (lacks_storage(flags) && is_installed(installed.storage_path))
    flags.storage_path = installed.storage_path;
}

}  // namespace qw
