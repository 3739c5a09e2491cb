#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::etcd {

inline constexpr AlarmProfile kAlarms[] = {
    {.name = "NOSPACE",
     .effect = "The database has reached its quota, and writes fail until the alarm is disarmed.",
     .first_step =
         "Compact the database, defragment one member at a time with the leader last, and disarm the alarm."},
    {.name = "CORRUPT",
     .effect = "Members hold different data, and writes fail until the alarm is disarmed.",
     .first_step = "Compare the members with `etcdctl endpoint hashkv`, and save a snapshot from a member "
                   "that matches the majority."}};

inline constexpr SystemProfile kProfile{
    .roles = {.observer = "learner"},
    .alarms = kAlarms,
    .unmeasured = {.member_rtt = "It needs two readings of each member's /metrics, so a daemon has it after "
                                 "about a minute, and `once` never does.",
                   .election_timeout =
                       "Set `election_timeout` to the members' --election-timeout, which is 1s by default."}};

}  // namespace qw::profiles::etcd
