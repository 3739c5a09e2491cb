#include "probes/common/events/event_options.hpp"

#include <algorithm>

namespace qw::probes {

std::vector<EventOptions> read_event_options(config::Fields& fields, EventSource source,
                                             std::string_view doc) {
  std::vector<EventOptions> all;
  const bool kafka = source == EventSource::kafka;
  fields.list("events", doc, [&all, kafka](config::Fields& inner) {
    EventOptions options;
    const auto pointer = [&inner, kafka](std::string_view key, std::string& value, std::string what) {
      if (kafka) what += " Also accepts `key`, `key/POINTER` and `header:NAME`.";
      inner.optional(key, &value, what);
      inner.check(key,
                  value.empty() || value.starts_with('/') || (kafka && wire::points_outside_value(value)),
                  kafka ? "expected a JSON pointer such as /videoId, or key, key/POINTER or header:NAME"
                        : "expected a JSON pointer that starts with '/', as in /videoId");
    };
    inner.required("topic", &options.topic,
                   "The topic, or the key of a Redis stream. Each uses up to 40 MB of memory.");
    if (!kafka) inner.optional("database", &options.database, "Number of the stream's database.");
    pointer("stream", options.pointers.stream,
            "JSON pointer to the field that groups events into streams, each with its own sequence. If "
            "empty, the topic is one stream.");
    pointer("sequence", options.pointers.sequence,
            "JSON pointer to a number that increases by 1 with each event in a stream.");
    pointer(
        "id", options.pointers.id,
        "JSON pointer to the ID that consumers deduplicate by. If empty, stream and sequence form the ID.");
    pointer("content", options.pointers.content,
            "JSON pointer to the part that is equal in all deliveries of an event. If empty, the whole event "
            "is compared, except for Debezium's timestamps.");
    inner.optional(
        "max_bytes_per_second", &options.max_bytes_per_second,
        "Maximum read rate. Events that stay unread for a full window are skipped with a warning.");
    inner.optional("window", &options.window, "How long IDs and idle streams are remembered.");
    inner.optional("missing_after", &options.missing_after,
                   "An event counts as missing if it has not arrived this long after a later event.");
    inner.check("topic", !options.pointers.sequence.empty() || !options.pointers.id.empty(),
                "also needs 'sequence', 'id' or both");
    const auto is_same = [&options](const EventOptions& other) {
      return other.topic == options.topic && other.database == options.database;
    };
    inner.check("topic", std::ranges::none_of(all, is_same), "is listed twice");
    inner.check("max_bytes_per_second", options.max_bytes_per_second > 0, "must be greater than 0");
    inner.check("window", options.window > Nanoseconds{}, "must be greater than 0");
    all.push_back(std::move(options));
  });
  return all;
}

}  // namespace qw::probes
