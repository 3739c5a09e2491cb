#pragma once
#include <cstdint>

#include "config/fields.hpp"

namespace qw::config {

/// The key `recording`, which limits the storage for probe results.
struct RecordingOptions {
  /// Including the journal, the state stays below 64 MiB. A Pod that exceeds that limit is evicted.
  std::uint64_t max_bytes = 32U << 20U;
  bool operator==(const RecordingOptions&) const = default;
};

/// Declares the root key.
void recording_fields(Fields& fields, RecordingOptions& options);

}  // namespace qw::config
