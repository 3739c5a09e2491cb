#include "daemon/app/commands/inputs.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <iostream>
#include "daemon/core/base/text.hpp"

namespace qw {
namespace {

/// systemd passes credentials to the service. Root can read the same files when checking the configuration.
void find_credentials() {
  constexpr const char* kOfService = "/run/credentials/quorumwatch.service";
  std::error_code error;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): commands read their configuration before they start a thread.
  if (std::filesystem::exists(kOfService, error)) ::setenv("CREDENTIALS_DIRECTORY", kOfService, 0);
}

}  // namespace

bool read_inputs(const Flags& flags, Inputs& into, config::Secrets secrets) {
  find_credentials();
  into = read_inputs(flags.config_file, flags.web_config_file, secrets);
  for (const auto& problem : into.problems) std::cerr << problem.print() << '\n';
  for (const auto& file : into.config.secrets) {
    if (file.has_blank)
      std::cerr << sanitize(file.path, file.path.size())
                << ": leading or trailing whitespace is treated as part of the secret\n";
  }
  return into.problems.empty();
}

std::string unknown_target(const config::Config& config, const std::string& requested) {
  std::vector<std::string_view> names;
  for (const auto* list : {&config.targets, &config.templates}) {
    for (const auto& target : *list) names.push_back(target.common.name);
  }
  const auto near = nearest(requested, names);
  return fmt::format("unknown target '{}'{}", requested,
                     near ? fmt::format("; did you mean '{}'?", *near) : "");
}

}  // namespace qw
