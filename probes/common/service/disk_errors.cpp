#include "probes/common/service/disk_errors.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace qw::probes {

DiskFault disk_fault_in(std::string_view server_text) {
  // strerror() of ENOSPC, EDQUOT, EROFS and EIO, without the first letter, which Go writes in lower case.
  static constexpr std::array<std::pair<std::string_view, DiskFault>, 4> kTexts{
      {{"o space left on device", DiskFault::full},
       {"isk quota exceeded", DiskFault::full},
       {"ead-only file system", DiskFault::failed},
       {"nput/output error", DiskFault::failed}}};
  const auto* const found = std::ranges::find_if(
      kTexts, [server_text](const auto& entry) { return server_text.contains(entry.first); });
  return found == kTexts.end() ? DiskFault::none : found->second;
}

}  // namespace qw::probes
