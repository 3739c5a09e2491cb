#pragma once
#include "config/fields.hpp"
#include "probes/wire/event.hpp"

namespace qw::probes {

/// One entry of `events`.
struct EventOptions {
  std::string topic;
  std::uint64_t database = 0;  ///< Redis only
  wire::EventPointers pointers;
  std::uint64_t max_bytes_per_second = 5'000'000;
  Nanoseconds window = std::chrono::minutes(10);
  Nanoseconds missing_after = std::chrono::minutes(1);
};

/// Kafka's records have a key and headers; Redis's streams are in numbered databases.
enum class EventSource : std::uint8_t { kafka, redis };
std::vector<EventOptions> read_event_options(config::Fields& fields, EventSource source,
                                             std::string_view doc);

}  // namespace qw::probes
