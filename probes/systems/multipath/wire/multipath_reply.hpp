#pragma once
#include <string>
#include <vector>
#include "daemon/core/base/error.hpp"

/// The protocol of multipathd's socket. A message is its size as a native size_t, a text and a zero byte.
namespace qw::wire {

std::string write_multipath_message(std::string_view text);
bool is_whole_multipath_message(std::string_view bytes);

struct MultipathMap {
  std::string name, uuid, device;  ///< "mpatha", its WWID, "dm-3"
  bool queues = false;             ///< without a path, I/O waits instead of failing
  std::uint64_t paths = 0, faults = 0;
  std::uint64_t ready = 0, standby = 0;
};
/// The reply to "show maps json". Errors: timeout, where multipathd gave up itself; protocol.
Result<std::vector<MultipathMap>> parse_multipath_maps(std::string_view message);

}  // namespace qw::wire
