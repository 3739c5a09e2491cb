// Reads the record batches of a Fetch response (kafka_fetch.hpp).
#include <algorithm>
#include <limits>
#include <set>

#include "probes/systems/kafka/wire/kafka_compression.hpp"
#include "probes/systems/kafka/wire/kafka_fetch.hpp"

namespace qw::wire::kafka {
namespace {

// Each batch begins with its first offset (8 bytes) and the size of what follows them (4).
constexpr std::size_t kSizedFrom = 12;
constexpr std::size_t kRecordsFrom = 61;
constexpr std::int16_t kCodec = 0x07;
constexpr std::int16_t kTransactional = 0x10;
constexpr std::int16_t kControl = 0x20;
constexpr std::int64_t kMaxOffset = std::numeric_limits<std::int64_t>::max() - INT32_MAX - 1;

struct Batch {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::int64_t producer = -1;
  bool transactional = false;
  bool marks = false;         ///< a control batch, which ends a transaction
  std::int32_t messages = 0;  ///< fewer than the offsets in a compacted batch
  int codec = -1;             ///< 0: uncompressed; -1: an old format
};

/// The first batch in `records` and its size in bytes. Nullopt if its header is invalid or truncated.
std::optional<std::pair<Batch, std::size_t>> read_head(std::string_view records) {
  Reader in(records, false);
  Batch batch;
  batch.first = batch.last = in.int64();
  const std::int32_t size = in.int32();
  in.int32();  // leader epoch; in old formats the checksum
  const std::int8_t format = in.int8();
  std::int32_t more = 0;
  if (format >= 2) {
    in.int32();  // checksum
    const std::int16_t attributes = in.int16();
    more = in.int32();
    in.int64();  // the first time stamp
    in.int64();  // and the last
    batch.producer = in.int64();
    in.int16();  // its epoch
    in.int32();  // the first sequence number
    batch.messages = in.int32();
    batch.transactional = (attributes & kTransactional) != 0;
    batch.codec = attributes & kCodec;
    batch.marks = (attributes & kControl) != 0;
  } else {
    // Before Kafka 0.11: one message, or a compressed set with the offset of its last message.
    batch.messages = 1;
  }

  const bool sound = in.ok() && format >= 0 && format <= 2 && size > 0 && more >= 0 && batch.messages >= 0 &&
                     batch.first >= 0 && batch.first < kMaxOffset;
  if (!sound) return std::nullopt;
  batch.last += more;
  return std::pair(batch, kSizedFrom + static_cast<std::size_t>(size));
}

/// Decides which batches a read_committed consumer receives. Pass the batches in order.
class Transactions {
 public:
  explicit Transactions(const FetchReply& reply) : aborted_(reply.aborted) {
    std::ranges::sort(aborted_, {}, &FetchReply::Aborted::first_offset);
  }
  bool lets_pass(const Batch& batch) {
    for (; begun_ < aborted_.size() && aborted_[begun_].first_offset <= batch.last; ++begun_)
      aborting_.insert(aborted_[begun_].producer);
    if (batch.marks) aborting_.erase(batch.producer);
    return !batch.marks && batch.messages > 0 && !(batch.transactional && aborting_.contains(batch.producer));
  }

 private:
  std::vector<FetchReply::Aborted> aborted_;
  std::size_t begun_ = 0;
  std::set<std::int64_t> aborting_;  ///< producers within an aborted transaction
};

/// Takes a zigzag varint from the front of `rest`. Returns -1 if there is none.
std::int64_t take_zigzag(std::string_view& rest) {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64 && !rest.empty(); shift += 7) {
    const std::uint64_t byte = static_cast<unsigned char>(rest.front());
    rest.remove_prefix(1);
    value |= (byte & 0x7fU) << shift;
    if (byte < 0x80) return static_cast<std::int64_t>((value & 1U) == 0 ? value >> 1U : ~(value >> 1U));
  }
  return -1;
}

/// Takes size-prefixed bytes. Nullopt if they are null or truncated.
std::optional<std::string_view> take_sized(std::string_view& rest) {
  const auto size = static_cast<std::size_t>(take_zigzag(rest));
  if (size > rest.size()) return std::nullopt;
  const auto taken = rest.substr(0, size);
  rest.remove_prefix(size);
  return taken;
}

/// Omits headers with a null value, and all headers after the first 256.
void read_headers(std::string_view rest, EventRecord& into) {
  constexpr std::int64_t kMaxHeaders = 256;
  into.headers.clear();
  for (auto left = std::min(take_zigzag(rest), kMaxHeaders); left > 0; --left) {
    const auto name = take_sized(rest);
    const auto value = take_sized(rest);
    if (name && value) into.headers.emplace_back(*name, *value);
  }
}

bool read_records(std::string_view records, const Batch& batch, std::int64_t from, const TakeMessage& take) {
  EventRecord message;
  while (!records.empty()) {
    auto record = take_sized(records).value_or("");
    if (record.empty()) return false;
    record.remove_prefix(1);  // attributes
    take_zigzag(record);      // time stamp
    const auto further = take_zigzag(record);
    if (further < 0 || further > batch.last - batch.first) return false;
    if (batch.first + further < from) continue;
    message.key = take_sized(record);
    message.value = take_sized(record);
    read_headers(record, message);
    take(batch.first + further, message);
  }
  return true;
}

}  // namespace

FirstMessage find_first_message(const FetchReply& reply, std::int64_t from) {
  Transactions transactions(reply);
  FirstMessage found{.offset = std::nullopt, .until = from};
  std::string_view records = reply.records;
  while (const auto head = read_head(records)) {
    const auto& [batch, bytes] = *head;
    if (transactions.lets_pass(batch) && batch.last >= from) {
      // The header does not show which offsets survived compaction, so it is unknown whether a message is
      // at or after `from`.
      const bool whole = batch.messages > batch.last - batch.first;
      if (!whole && batch.first < from) return found;
      found.offset = std::max(batch.first, from);
      found.until = batch.last + 1;
      return found;
    }
    found.until = std::max(found.until, batch.last + 1);
    if (bytes >= records.size()) break;
    records.remove_prefix(bytes);
  }
  return found;
}

MessagesRead read_messages(const FetchReply& reply, std::int64_t from, const TakeMessage& take) {
  constexpr std::size_t kEnough = 8U << 20U;
  Transactions transactions(reply);
  MessagesRead out{.until = from};
  std::string_view rest = reply.records;
  for (std::size_t unpacked = 0; unpacked < kEnough && !out.damaged;) {
    const auto head = read_head(rest);
    if (!head || head->second > rest.size()) break;
    const auto& [batch, bytes] = *head;
    const auto packed = rest.substr(0, bytes).substr(std::min(bytes, kRecordsFrom));
    rest.remove_prefix(bytes);
    out.until = std::max(out.until, batch.last + 1);
    if (!transactions.lets_pass(batch) || batch.last < from) continue;
    const auto records = batch.codec == 0 ? std::string(packed) : unpack_records(packed, batch.codec);
    out.damaged = !records || !read_records(*records, batch, from, take);
    if (records) unpacked += records->size();
  }
  return out;
}

}  // namespace qw::wire::kafka
