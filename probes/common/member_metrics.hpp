#pragma once
#include "probes/signals/membership/membership_metrics.hpp"

/// Metrics about members that several systems have.
namespace qw::probes {

using signals::kMembersDown;
using signals::kMemberServing;
using signals::kMembersUnseen;

inline constexpr MetricFamily kAlarmActive{
    metric::kAlarmActive,
    MetricType::gauge,
    "1 if the member has a condition that blocks writes. alarm is NOSPACE or CORRUPT (etcd), memory or disk "
    "(RabbitMQ), or memory, storage or stream_full (NATS).",
    "member alarm",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchAlarmActive",
     .what = "alarm",
     .label = "alarm",
     .text = "the cluster has raised this alarm"}};

}  // namespace qw::probes
