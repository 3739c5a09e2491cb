#pragma once
#include "daemon/model/metric.hpp"
#include "daemon/model/metric_names.hpp"

/// What members say of themselves and of each other where no leader speaks for all.
namespace qw::probes {

inline constexpr MetricFamily kMemberServing{metric::kMemberServing, MetricType::gauge,
                                             "Whether the member, which answers us, serves its clients.",
                                             "member"};
inline constexpr MetricFamily kMembersDown{
    metric::kMembersDown, MetricType::gauge,
    "Nodes that belong to the cluster and that this member takes for dead.", "member"};
inline constexpr MetricFamily kMembersUnseen{
    metric::kMembersUnseen, MetricType::gauge,
    "Nodes that live, and that this member takes for dead: it is cut off from them.", "member"};

}  // namespace qw::probes
