#include "daemon/causes/cause.hpp"

#include <algorithm>
#include <array>

namespace qw::causes {

std::string_view name(Kind kind) {
  static constexpr std::array<std::string_view, 6> kNames{"monitor_isolated",     "host_unreachable",
                                                          "host_partitioned",     "bad_path",
                                                          "process_unresponsive", "clock_skewed"};
  return kNames.at(static_cast<std::size_t>(kind));
}

bool is_critical(Kind kind) {
  return kind == Kind::monitor_isolated || kind == Kind::host_partitioned || kind == Kind::clock_skewed;
}

const Affected* Cause::find(const TargetId& target) const {
  const auto found = std::ranges::find(affected, target, &Affected::target);
  return found == affected.end() ? nullptr : &*found;
}

}  // namespace qw::causes
