#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::rabbitmq {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::split_brain,
     .first_step = "Check which partition has the clients, and choose the one to keep. Drain the classic "
                   "queues of the other partition before you reconnect or restart its nodes."}};

inline constexpr AlarmProfile kAlarms[] = {
    {.name = "disk",
     .effect = "A node has reached that limit, so all publishers are blocked.",
     .first_step = "Free disk space on the node, or check the consumers of the largest queues."},
    {.name = "memory",
     .effect = "A node has reached that limit, so all publishers are blocked.",
     .first_step = "Check the consumers of the largest queues."}};

inline constexpr SystemProfile kProfile{
    .problems = kProblems,
    .alarms = kAlarms,
    .unmeasured = {
        .leader = "Only quorum queues have leaders, and none is monitored.",
        .replication_lag = "It needs RabbitMQ 4 and a monitored quorum queue with several replicas.",
        .consumer_lag = "No monitored queue was found. Check `queues` and the account's permissions."}};

}  // namespace qw::profiles::rabbitmq
