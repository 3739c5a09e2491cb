#pragma once
#include <cstdint>
#include <string_view>

namespace qw {

/// How `quorumwatch discover` recognises a server by its process alone, without reading its files.
struct KnownProgram {
  std::string_view program;
  std::string_view argument = {};  ///< required among its arguments, for a shared program such as `java`
  std::uint16_t listens_on = 0;    ///< the port that identifies a server process; 0: any process
  std::uint16_t probe_port = 0;    ///< the port to write into `members`; 0: no `members` are written
  bool complete = false;           ///< false: the user must add keys, so the target is printed as a comment
  std::string_view advice;         ///< printed above the target
};

}  // namespace qw
