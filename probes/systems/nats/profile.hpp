#pragma once
#include "daemon/core/model/system_profile.hpp"

namespace qw::profiles::nats {

inline constexpr AlarmProfile kAlarms[] = {
    {.name = "memory",
     .effect = "A server has reached that limit and rejects writes.",
     .first_step = "Check the consumers of the largest streams, or raise the limit. Purging a stream deletes "
                   "its messages."},
    {.name = "storage",
     .effect = "A server has reached that limit and rejects writes.",
     .first_step = "Check the consumers of the largest streams, or raise the limit. Purging a stream deletes "
                   "its messages."},
    {.name = "stream_full",
     .effect = "A stream has reached its limit and rejects new messages.",
     .first_step = "Check the consumers of the largest streams, or raise the limit. Purging a stream deletes "
                   "its messages.",
     .is_partial = true}};

inline constexpr SystemProfile kProfile{
    .alarms = kAlarms,
    .unmeasured = {
        .replication_lag = "No monitored stream has several replicas.",
        .consumer_lag = "No monitored stream has a consumer. Check the filter `streams`.",
        .member_rtt =
            "No route has a recent time in /routez. NATS 2.9 may update it only once an hour: upgrade to "
            "2.10, or run a daemon with a `nodes` target and a reflector on the host of each member."}};

}  // namespace qw::profiles::nats
