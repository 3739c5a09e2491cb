// Any bytes as batches of Kafka, as replies about a Redis stream, or as bookmarks: no crash, and no step
// back.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/common/bookmarks.hpp"
#include "probes/systems/kafka/wire/kafka_fetch.hpp"
#include "probes/systems/redis/wire/redis_list.hpp"
#include "probes/systems/redis/wire/redis_stream.hpp"
#include "probes/wire/event.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const qw::wire::EventPointers pointers{"/v", "/n", ""}, inner{"", "", "/v/n"},
      outside{"key/v", "header:n", "key", "/v"};
  const auto read = qw::wire::kafka::read_messages({.aborted = {}, .records = text}, 0,
                                                   [&](std::int64_t, const qw::wire::EventRecord& record) {
                                                     qw::wire::read_event(record, pointers);
                                                     qw::wire::read_event(record, outside);
                                                   });
  if (read.until < 0) std::abort();
  using qw::probes::Bookmarks;
  const auto values = Bookmarks::parse(text).value;
  if (!values || Bookmarks::parse(Bookmarks::print(*values)).value != values) std::abort();
  qw::wire::RespReader reader;
  reader.feed(text);
  const auto reply = reader.next().value_or(std::nullopt).value_or(qw::wire::RespValue());
  static_cast<void>(qw::wire::read_stream_info(reply));
  static_cast<void>(qw::wire::read_stream_groups(reply));
  static_cast<void>(qw::wire::read_pending_entries(reply));
  qw::wire::age_at(qw::wire::read_list_element(text).enqueued_ms.value_or(0), reply);
  qw::wire::count_stream_consumers(reply, {});
  const auto page = qw::wire::read_stream_page(reply).value_or(qw::wire::StreamPage());
  for (const auto& entry : page.entries) qw::wire::read_event(entry.fields, inner);
  return 0;
}
