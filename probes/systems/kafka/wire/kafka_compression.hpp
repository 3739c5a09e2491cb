#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace qw::wire::kafka {

/// Decompresses the records of a batch. `codec` 1 is gzip, 2 snappy, 3 lz4 and 4 zstd. Nullopt if they are
/// corrupt or exceed 32 MiB.
std::optional<std::string> unpack_records(std::string_view packed, int codec);

}  // namespace qw::wire::kafka
