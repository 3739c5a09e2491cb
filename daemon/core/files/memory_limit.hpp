#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The memory limit of the process's cgroup, in version 1 or 2.
namespace qw::storage {

struct MemoryLimit {
  std::uint64_t limit_bytes = 0;
  std::uint64_t used_bytes = 0;  ///< by all processes under the limit, without what the kernel can reclaim
};

/// Of the cgroup or the ancestor with the least room. Nothing if there is no limit, or it cannot be read.
/// `root` is prepended to all paths.
std::optional<MemoryLimit> read_memory_limit(const std::string& root = "");

/// Reads memory.stat. Nothing if the text lacks the anonymous memory.
std::optional<std::uint64_t> parse_unreclaimable_bytes(std::string_view stat);

}  // namespace qw::storage
