#pragma once
// Record batches as a log holds them.
#include <string>

#include "probes/systems/kafka/wire/kafka_writer.hpp"

namespace qw::wire::kafka {

struct TestBatch {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::int64_t producer = -1;
  std::int16_t attributes = 0;  ///< 0x10: transactional, 0x20: the mark at the end of a transaction
  std::int32_t messages = -1;   ///< -1: one for each offset
  std::int8_t format = 2;
};
inline constexpr std::int16_t kInTransaction = 0x10;
inline constexpr std::int16_t kMark = 0x30;

/// The records themselves are filler bytes.
inline std::string print(const TestBatch& batch) {
  constexpr std::string_view kContent = "content";
  Writer out(false);
  out.int64(batch.first);
  out.int32(49 + static_cast<std::int32_t>(kContent.size()));
  out.int32(0);
  out.int8(batch.format);
  out.int32(0);
  out.int16(batch.attributes);
  out.int32(static_cast<std::int32_t>(batch.last - batch.first));
  out.int64(0);
  out.int64(0);
  out.int64(batch.producer);
  out.int16(0);
  out.int32(0);
  out.int32(batch.messages < 0 ? static_cast<std::int32_t>(batch.last - batch.first + 1) : batch.messages);
  return std::move(out).take() + std::string(kContent);
}

}  // namespace qw::wire::kafka
