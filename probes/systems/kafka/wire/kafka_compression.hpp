#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace qw::wire::kafka {

/// The records of a batch as its producer packed them: `codec` 1 is gzip, 2 snappy, 3 lz4, 4 zstd. Nothing:
/// they are damaged, or more than 32 MiB.
std::optional<std::string> unpack_records(std::string_view packed, int codec);

}  // namespace qw::wire::kafka
