#include "probes/common/event_options.hpp"

#include <algorithm>

namespace qw::probes {

std::vector<EventOptions> read_event_options(config::Fields& fields, std::string_view doc) {
  std::vector<EventOptions> all;
  fields.list("events", doc, [&all](config::Fields& inner) {
    EventOptions one;
    const auto pointer = [&inner](std::string_view key, std::string& value, std::string_view what) {
      inner.optional(key, &value, what);
      inner.check(key, value.empty() || value.starts_with('/'),
                  "expected a JSON pointer, which begins with a slash: /videoId");
    };
    inner.required("topic", &one.topic,
                   "The topic, or the key of a Redis stream. Each takes up to 40 MB of memory.");
    pointer("stream", one.pointers.stream,
            "JSON pointer to what the sequence counts within. Empty: the whole topic.");
    pointer("sequence", one.pointers.sequence,
            "JSON pointer to a number that rises by one with each event of a stream.");
    pointer("id", one.pointers.id,
            "JSON pointer to what consumers remove duplicates by. Empty: stream and sequence.");
    inner.optional("max_bytes_per_second", &one.max_bytes_per_second,
                   "How much is read at most. What waits for a whole window is skipped, and that is said.");
    inner.optional("window", &one.window, "How long an id and a quiet stream are remembered.");
    inner.optional("missing_after", &one.missing_after,
                   "An event that is not there so long after a later one is missing.");
    inner.check("topic", !one.pointers.sequence.empty() || !one.pointers.id.empty(),
                "needs 'sequence', 'id' or both beside it");
    inner.check("topic", std::ranges::count(all, one.topic, &EventOptions::topic) == 0, "is there twice");
    inner.check("max_bytes_per_second", one.max_bytes_per_second > 0, "must be more than 0");
    inner.check("window", one.window > Nanoseconds{}, "must be longer than 0");
    all.push_back(std::move(one));
  });
  return all;
}

}  // namespace qw::probes
