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

inline constexpr SystemProfile kProfile{.alarms = kAlarms};

}  // namespace qw::profiles::nats
