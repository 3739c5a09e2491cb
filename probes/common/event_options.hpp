#pragma once
#include "config/fields.hpp"
#include "probes/wire/event.hpp"

namespace qw::probes {

/// One entry of `events`.
struct EventOptions {
  std::string topic;
  wire::EventPointers pointers;
  std::uint64_t max_bytes_per_second = 5'000'000;
  Nanoseconds window = std::chrono::minutes(10);
  Nanoseconds missing_after = std::chrono::minutes(1);
};

std::vector<EventOptions> read_event_options(config::Fields& fields, std::string_view doc);

}  // namespace qw::probes
