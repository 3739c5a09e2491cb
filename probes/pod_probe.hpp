#pragma once
#include <memory>
#include <vector>

#include "daemon/core/model/pod.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// The probe of a target whose members are named after Pods. It resolves those names to the Pods' addresses,
/// for this target alone, because two namespaces may use the same names. It also fills Traits::pods.
Result<std::unique_ptr<Probe>> make_pod_probe(const ProbeMaker& make, const ProbeContext& context,
                                              std::shared_ptr<const std::vector<Pod>> pods);

}  // namespace qw::probes
