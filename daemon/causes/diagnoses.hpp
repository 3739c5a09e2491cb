#pragma once
#include "daemon/causes/cause.hpp"
#include "daemon/causes/hosts.hpp"

/// One function for each kind of cause. Each appends what it finds, and may read the causes that precede it.
namespace qw::causes {

// unreachable.cpp
void find_isolated_monitor(const Hosts& hosts, Causes& out);
void find_unreachable_hosts(const Hosts& hosts, Causes& out);
void find_unresponsive_processes(const Hosts& hosts, Causes& out);
// network.cpp
void find_partitioned_hosts(const Hosts& hosts, Causes& out);
void find_bad_paths(const Hosts& hosts, Causes& out);
// clocks.cpp
void find_skewed_clocks(const Hosts& hosts, Causes& out);

}  // namespace qw::causes
