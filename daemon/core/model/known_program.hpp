#pragma once
#include <cstdint>
#include <string_view>

namespace qw {

/// How `quorumwatch discover` recognises a server by its process, without parsing its files.
struct KnownProgram {
  std::string_view program;
  std::string_view argument = {};  ///< required among its arguments, for a shared program such as `java`
  std::uint16_t listens_on = 0;    ///< the port that identifies a server process; 0: any process
  std::uint16_t probe_port = 0;    ///< the port to write into `members`; 0: no `members` are written
  bool complete = false;           ///< false: the user must add keys, so the target is printed as a comment
  std::string_view advice;         ///< printed above the target
  std::string_view alias = {};     ///< written in place of the system's name
  std::uint16_t tls_port = 0;      ///< probed with TLS if the server does not listen on `probe_port`
  /// Texts, separated by '|', that show in the arguments or configuration files that the server requires TLS.
  std::string_view tls_signs = {};
  std::string_view login_signs = {};  ///< the same for a password
};

}  // namespace qw
