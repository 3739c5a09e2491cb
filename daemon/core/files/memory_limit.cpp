#include "daemon/core/files/memory_limit.hpp"

#include <algorithm>
#include <array>
#include <fstream>

#include "daemon/core/base/text.hpp"

namespace qw::storage {
namespace {

/// Version 1 writes a number near 2^63 instead of "max".
constexpr std::uint64_t kNoMemoryLimit = 1ULL << 60U;

std::string read_kernel_file(const std::string& path) {
  std::array<char, 8192> text{};
  std::ifstream in(path);
  in.read(text.data(), text.size());
  return {text.data(), static_cast<std::size_t>(in.gcount())};
}

struct MemoryCgroup {
  std::string mount, path, limit_file;
};

std::optional<MemoryCgroup> find_memory_cgroup(const std::string& root) {
  const auto text = read_kernel_file(root + "/proc/self/cgroup");
  std::optional<MemoryCgroup> unified;
  for (const auto line : split(text, '\n')) {
    const auto slash = line.find(":/");
    if (slash == std::string_view::npos) continue;
    const std::string path(line.substr(slash + 1));
    if (line.substr(0, slash).ends_with(":memory"))
      return MemoryCgroup{
          .mount = root + "/sys/fs/cgroup/memory", .path = path, .limit_file = "/memory.limit_in_bytes"};
    if (line.starts_with("0::"))
      unified = {.mount = root + "/sys/fs/cgroup", .path = path, .limit_file = "/memory.max"};
  }
  return unified;
}

std::uint64_t room_under(const MemoryLimit& memory) {
  return memory.limit_bytes - std::min(memory.limit_bytes, memory.used_bytes);
}

}  // namespace

std::optional<std::uint64_t> parse_unreclaimable_bytes(std::string_view stat) {
  // The names of version 1 begin with "total_". Its "shmem" leaves out the cgroup's children.
  const bool is_version_1 = stat.contains("total_rss ");
  constexpr std::string_view kParts[] = {"anon",         "shmem",      "sock",
                                         "kernel_stack", "pagetables", "slab_unreclaimable"};
  std::uint64_t sum = 0;
  bool has_anonymous = false;
  for (const auto line : split(stat, '\n')) {
    const auto name = line.substr(0, line.find(' '));
    const auto bytes = parse_uint64(trim(line.substr(name.size())));
    const bool counts =
        is_version_1 ? name == "total_rss" || name == "total_shmem" : std::ranges::count(kParts, name) > 0;
    if (!counts || !bytes) continue;
    sum = std::min(sum + std::min(*bytes, kNoMemoryLimit), kNoMemoryLimit);
    has_anonymous = has_anonymous || name == "anon" || name == "total_rss";
  }
  return has_anonymous ? std::optional(sum) : std::nullopt;
}

std::optional<MemoryLimit> read_memory_limit(const std::string& root) {
  const auto cgroup = find_memory_cgroup(root);
  if (!cgroup) return std::nullopt;
  std::optional<MemoryLimit> tightest;
  // A container may see its own cgroup at the mount point, whatever its path is.
  for (auto path = cgroup->path == "/" ? "" : cgroup->path;; path.resize(path.rfind('/'))) {
    const auto directory = cgroup->mount + path;
    const auto limit =
        parse_uint64(trim(read_kernel_file(directory + cgroup->limit_file))).value_or(kNoMemoryLimit);
    const auto used = limit < kNoMemoryLimit
                          ? parse_unreclaimable_bytes(read_kernel_file(directory + "/memory.stat"))
                          : std::nullopt;
    const MemoryLimit found{.limit_bytes = limit, .used_bytes = used.value_or(0)};
    if (used && (!tightest || room_under(found) < room_under(*tightest))) tightest = found;
    if (path.empty()) return tightest;
  }
}

}  // namespace qw::storage
