#pragma once
#include <string>
#include <vector>
#include "daemon/base/error.hpp"

/// The socket of multipathd: each message is its size, as this machine writes a size_t, a text and a 0.
namespace qw::wire {

std::string write_multipath_message(std::string_view text);
bool is_whole_multipath_message(std::string_view bytes);

struct MultipathMap {
  std::string name, uuid, device;  ///< "mpatha", its WWID, "dm-3"
  bool queues = false;             ///< without a path I/O waits, and does not fail
  std::uint64_t paths = 0, faults = 0;
  std::uint64_t ready = 0, standby = 0;
};
/// The reply to "show maps json". Errors: timeout, where multipathd gave up itself; protocol.
Result<std::vector<MultipathMap>> parse_multipath_maps(std::string_view message);

}  // namespace qw::wire
