#pragma once
#include <cstdint>
#include <optional>

#include "probes/wire/resp.hpp"

/// The elements of a Redis list that is used as a job queue.
namespace qw::wire {

/// All that is kept of an element.
struct ListElement {
  std::uint64_t hash = 0;
  /// Sidekiq's `enqueued_at`, in milliseconds since 1970 by the producer's clock.
  std::optional<std::uint64_t> enqueued_ms = std::nullopt;
};
/// Reads only both ends of a large element, which is where job libraries put the job's ID.
ListElement read_list_element(std::string_view element);

}  // namespace qw::wire
