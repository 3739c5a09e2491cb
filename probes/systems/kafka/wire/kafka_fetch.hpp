#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include <functional>
#include "probes/systems/kafka/wire/kafka_offsets.hpp"
#include "probes/wire/event.hpp"

namespace qw::wire::kafka {

/// Messages of one partition, from an offset on. Ask its leader; needs the right Read on the topic. The reply
/// begins with a whole batch, however large, and only then counts `most_bytes`.
struct FetchRequest {
  static constexpr Api kApi = Api::fetch;
  static constexpr VersionRange kVersions{11, 12};  ///< the last that take a topic by its name
  std::string_view topic;
  std::int32_t partition = 0;
  std::int64_t from = 0;
  std::int32_t most_bytes = 0;
  Isolation isolation = Isolation::read_committed;
  void write(Writer& out, std::int16_t version) const;
};

struct FetchReply {
  /// A transaction that was aborted: what its producer wrote from here to its next mark is not to be read.
  struct Aborted {
    std::int64_t producer = -1;
    std::int64_t first_offset = 0;
  };
  ErrorCode error = ErrorCode::none;  ///< of the whole or of the partition; then nothing else counts
  std::vector<Aborted> aborted;       ///< only of what was fetched
  std::string_view records;           ///< batches, the last of which may be cut off

  /// Errors too: no partition, which is what a broker says that throttles us.
  static Result<FetchReply> read(std::string_view body, std::int16_t version,
                                 std::size_t max_elements = kMaxElements);
};

/// The first message at or after an offset that a reader of committed messages gets.
struct FirstMessage {
  /// Nothing: there is none before `until`. Where compaction has taken messages out of its batch, it may be a
  /// little later than this.
  std::optional<std::int64_t> offset;
  std::int64_t until = 0;  ///< the offset after the last one that was looked at; never before `from`
};
/// Looks at the heads of the batches only: no message is read or unpacked. What makes no sense ends it, and
/// is not counted as looked at.
FirstMessage find_first_message(const FetchReply& reply, std::int64_t from);

struct MessagesRead {
  std::int64_t until = 0;  ///< where to go on
  bool damaged = false;    ///< the last batch before that could not be read, or is of Kafka 0.10
};
using TakeMessage = std::function<void(std::int64_t offset, const EventRecord& record)>;
/// Passes each committed message at or after `from` to `take`. Stops early after 8 MiB of messages.
MessagesRead read_messages(const FetchReply& reply, std::int64_t from, const TakeMessage& take);

}  // namespace qw::wire::kafka
