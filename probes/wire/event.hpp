#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>
#include "probes/wire/resp.hpp"

namespace qw::wire {

/// Where an event's fields are; empty: not configured. Each is a JSON pointer (RFC 6901) into the value or,
/// for an EventRecord, `key`, `key/POINTER` or `header:NAME`.
struct EventPointers {
  std::string stream, sequence, id;
  std::string content = {};  ///< the part that must be equal in two deliveries of one event
};
/// Whether `pointer` names the key or a header of an EventRecord.
bool points_outside_value(std::string_view pointer);

/// A Kafka record. An unset key or value is null.
struct EventRecord {
  std::optional<std::string_view> value = std::nullopt;
  std::optional<std::string_view> key = std::nullopt;
  std::vector<std::pair<std::string_view, std::string_view>> headers = {};
};

/// All that is kept of an event: hashes, so that nothing of its text can be shown.
struct Event {
  std::uint64_t stream = 0;
  std::optional<std::uint64_t> sequence;
  std::uint64_t id = 0;  ///< without a pointer to it, that of stream and sequence
  std::uint64_t content = 0;
};

/// Nothing if a pointer leads nowhere or the sequence is not a whole number. JSON may follow the Schema
/// Registry's prefix.
std::optional<Event> read_event(const EventRecord& record, const EventPointers& pointers);
/// The same for the fields of a Redis stream entry. The first segment of a pointer is a field name.
std::optional<Event> read_event(std::span<const RespValue> fields, const EventPointers& pointers);

}  // namespace qw::wire
