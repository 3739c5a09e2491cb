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
    .counts_all_lost_messages = true};

}  // namespace qw::profiles::kafka
