#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/web/pages/view.hpp"

namespace qw::status {

/// Later values are worse.
enum class Health : std::uint8_t { good, unknown, degraded, failed };

struct HealthState {
  Health health = Health::good;
  std::string word;  ///< empty if the health is good
};

/// The members that one target has on one host.
struct HostCell {
  HealthState state;
  unsigned members = 0, down = 0;
  bool leader = false;
  bool host_responded = false;  ///< although a probe failed: it refused the connection, for example
};

struct HostState {
  std::string_view name;
  HealthState state;            ///< of the host as a whole
  Health worst = Health::good;  ///< of the host and its cells
  std::map<TargetId, HostCell> cells;
};

/// Every host that has a member, by name. The names point into the view.
std::vector<HostState> host_states(const View& view);

}  // namespace qw::status
