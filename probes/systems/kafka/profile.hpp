#pragma once
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::kafka {

inline constexpr ProblemProfile kProblems[] = {
    {.code = ProblemCode::partitions_leaderless,
     .metric = metric::kKafkaPartitionsLeaderless,
     .first_step = "Do not force an unclean election, which loses messages."},
    {.code = ProblemCode::under_min_isr,
     .metric = metric::kKafkaPartitionsUnderMinIsr,
     .first_step = "Do not lower min.insync.replicas without the data's owner."}};

inline constexpr SystemProfile kProfile{
    .roles = {.leader = "active controller", .follower = "standby controller"},
    .problems = kProblems,
    .broker_up_metric = metric::kKafkaBrokerUp,
    .queues_are_shards = true,
    .counts_all_lost_messages = true,
    .unmeasured = {
        .leader = "No broker reports a controller. With KRaft, list the controllers in `controllers`.",
        .replication_lag = "Only the lag of KRaft voters is measured, which needs several controllers in "
                           "`controllers`. A partition replica that lags is reported as under-replicated.",
        .consumer_lag = "No monitored consumer group has committed offsets. Check `groups`, `topics` and the "
                        "account's permissions."}};

}  // namespace qw::profiles::kafka
