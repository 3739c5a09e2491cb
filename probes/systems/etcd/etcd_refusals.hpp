#pragma once
#include <span>
#include <vector>

#include "probes/systems/etcd/etcd_facts.hpp"

/// Messages for etcd requests that failed, with advice on how to fix them.
namespace qw::probes {

/// Why a member has no claim: the requests and their errors.
Error explain_silence(const EtcdAnswer& answer);

/// Warnings for members that report their Raft state but not their status. A common cause is reported once.
std::vector<Warning> explain_what_is_missing(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster);

}  // namespace qw::probes
