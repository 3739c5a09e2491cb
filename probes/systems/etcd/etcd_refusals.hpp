#pragma once
#include <span>
#include <vector>

#include "probes/systems/etcd/etcd_facts.hpp"

/// What etcd's members did not tell, in words that say what to do about it.
namespace qw::probes {

/// Why there is no claim: what was asked, and what came of it.
Error explain_silence(const EtcdAnswer& answer);

/// Why members that show their raft state do not tell the rest. What all of them keep from us is said once.
std::vector<Warning> explain_what_is_missing(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster);

}  // namespace qw::probes
