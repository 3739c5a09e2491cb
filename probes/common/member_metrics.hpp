#pragma once
#include "daemon/model/metric.hpp"
#include "daemon/model/metric_names.hpp"

/// What members say of themselves and of each other where no leader speaks for all.
namespace qw::probes {

inline constexpr MetricFamily kMemberServing{
    metric::kMemberServing, MetricType::gauge,
    "1 if the member is serving clients, 0 if it is reachable but not serving.", "member"};
inline constexpr MetricFamily kMembersDown{metric::kMembersDown, MetricType::gauge,
                                           "Number of cluster nodes that this member considers down.",
                                           "member"};
inline constexpr MetricFamily kMembersUnseen{
    metric::kMembersUnseen, MetricType::gauge,
    "Number of running nodes that this member considers down, which indicates a network partition.",
    "member"};

}  // namespace qw::probes
