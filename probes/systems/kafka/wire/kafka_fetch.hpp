#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include <functional>
#include "probes/systems/kafka/wire/kafka_offsets.hpp"
#include "probes/wire/event.hpp"

namespace qw::wire::kafka {

/// Fetches one partition from its leader. Requires Read on the topic. The first batch is returned in full
/// even if it exceeds `most_bytes`.
struct FetchRequest {
  static constexpr Api kApi = Api::fetch;
  static constexpr VersionRange kVersions{11, 12};  ///< the last versions that identify topics by name
  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t from = 0;
  std::int32_t most_bytes = 0;
  Isolation isolation = Isolation::read_committed;
  void write(Writer& out, std::int16_t version) const;
};

struct FetchReply {
  /// An aborted transaction. Its producer's records are skipped from here to the next control batch.
  struct Aborted {
    std::int64_t producer = -1;
    std::int64_t first_offset = 0;
  };
  ErrorCode error = ErrorCode::none;  ///< of the response or the partition; invalidates the rest
  std::vector<Aborted> aborted;       ///< only of what was fetched
  std::string_view records;           ///< batches, the last of which may be cut off

  /// Also fails if the partition is missing, as it is in a throttled response.
  static Result<FetchReply> read(std::string_view body, std::int16_t version,
                                 std::size_t max_elements = kMaxElements);
};

/// The first message at or after an offset that a read_committed consumer receives.
struct FirstMessage {
  /// Nullopt if there is none before `until`. In a compacted batch, the message may be slightly later.
  std::optional<std::int64_t> offset;
  std::int64_t until = 0;  ///< the offset after the last one examined; at least `from`
};
/// Reads only the batch headers, and stops before the first invalid one.
FirstMessage find_first_message(const FetchReply& reply, std::int64_t from);

struct MessagesRead {
  std::int64_t until = 0;  ///< the next offset to fetch
  bool damaged = false;    ///< the last batch before `until` is corrupt or in the Kafka 0.10 format
};
using TakeMessage = std::function<void(std::int64_t offset, const EventRecord& record)>;
/// Passes each committed message at or after `from` to `take`. Stops early after 8 MiB of messages.
MessagesRead read_messages(const FetchReply& reply, std::int64_t from, const TakeMessage& take);

}  // namespace qw::wire::kafka
