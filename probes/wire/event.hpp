#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include "probes/wire/resp.hpp"

namespace qw::wire {

/// Where an event says what it is (RFC 6901); empty: it does not.
struct EventPointers {
  std::string stream, sequence, id;
};

/// All that is kept of an event: hashes, so that nothing of its text can be shown.
struct Event {
  std::uint64_t stream = 0;
  std::optional<std::uint64_t> sequence;
  std::uint64_t id = 0;  ///< without a pointer to it, that of stream and sequence
  std::uint64_t content = 0;
};

/// Nothing: it is no JSON, a pointer leads nowhere, or the sequence is no whole number.
std::optional<Event> read_event(std::string_view json, const EventPointers& pointers);
/// The same of the names and values of an entry of a Redis stream: a pointer's first step is a name.
std::optional<Event> read_event(std::span<const RespValue> fields, const EventPointers& pointers);

}  // namespace qw::wire
