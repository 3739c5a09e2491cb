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
    "(RabbitMQ), memory, storage or stream_full (NATS), or read_only or flood_stage (Elasticsearch).",
    "member alarm",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchAlarmActive",
     .what = "alarm",
     .label = "alarm",
     .text = "the cluster has raised this alarm"}};

inline constexpr MetricFamily kQuorumExpectedMembers{
    metric::kQuorumExpectedMembers, MetricType::gauge,
    "Number of voters that a cluster should have, if it removes voters by itself. For Consul, this is the "
    "higher of bootstrap_expect and the most voters seen since bootstrap_expect last changed. For "
    "Elasticsearch, it is the number of master-eligible members, and is absent without voting exclusions. "
    "For single-primary Group Replication, it is the number of the target's members that may be in the "
    "group.",
    ""};

}  // namespace qw::probes
