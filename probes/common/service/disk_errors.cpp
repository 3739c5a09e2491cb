#include "probes/common/service/disk_errors.hpp"

#include <array>
#include <utility>

namespace qw::probes {
namespace {

/// strerror() of ENOSPC, EDQUOT, EROFS and EIO.
constexpr std::array<std::pair<std::string_view, DiskFault>, 4> kDiskErrors{
    {{"No space left on device", DiskFault::full},
     {"Disk quota exceeded", DiskFault::full},
     {"Read-only file system", DiskFault::failed},
     {"Input/output error", DiskFault::failed}}};

std::pair<std::string_view, DiskFault> find_disk_error(std::string_view server_text) {
  for (const auto& entry : kDiskErrors) {
    // Go writes the first letter in lower case.
    if (server_text.contains(entry.first.substr(1))) return entry;
  }
  return {"", DiskFault::none};
}

}  // namespace

DiskFault disk_fault_in(std::string_view server_text) {
  return find_disk_error(server_text).second;
}

std::string_view disk_error_in(std::string_view server_text) {
  return find_disk_error(server_text).first;
}

}  // namespace qw::probes
