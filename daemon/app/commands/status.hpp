#pragma once
#include <iosfwd>
#include <string>
#include <string_view>

#include "daemon/app/commands/flags.hpp"

namespace qw {

struct StatusScreen {
  std::string state;  ///< the overall verdict
  std::string text;
};

/// Lays out a response of /api/v1/health for a terminal. Links start with `url`.
Result<StatusScreen> status_screen(std::string_view body, std::string_view url, bool color);

/// Prints the running daemon's verdict, and returns the exit code.
int status_command(const Flags& flags, std::ostream& out, std::ostream& err, bool color);

}  // namespace qw
