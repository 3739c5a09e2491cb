#pragma once
#include <functional>
#include <set>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric.hpp"

namespace qw::probes {

/// How members may address the machine that this daemon runs on.
struct OwnNames {
  std::set<std::string, std::less<>> addresses;  ///< without loopback
  std::string host_name;
  std::string node = {};  ///< node_name()
};

/// Of this machine. They are read again after 30 s, because addresses come and go.
const OwnNames& own_names(SteadyTime now);

/// The value for Traits::own_host. `tuning` may be null.
std::string find_own_host(const Facts& facts, const OwnNames& own, const Tuning* tuning);

}  // namespace qw::probes
