#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/secret.hpp"

namespace qw {

struct Login {
  std::string user;
  Secret password;
};

/// The credentials for a host in a .netrc file, as curl reads it: the first matching `machine HOST login USER
/// password PASSWORD` or `default` entry.
std::optional<Login> find_login(std::string_view netrc, std::string_view host);

}  // namespace qw
