#include "probes/host/wire/proc_storage.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

constexpr std::string_view kDataFileSystems[] = {
    "bcachefs", "btrfs", "ceph",   "cifs", "ext2", "ext3",  "ext4", "f2fs", "fuse.glusterfs",
    "gfs2",     "jfs",   "lustre", "nfs",  "nfs4", "ocfs2", "smb3", "xfs",  "zfs"};

std::vector<std::string_view> proc_columns(std::string_view line) {
  auto columns = split(line, ' ');
  std::erase(columns, std::string_view());
  return columns;
}

/// The kernel writes a space as "\040".
std::string unescape_mount_path(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto digits = text.substr(i + 1, 3);
    if (text[i] != '\\' || digits.size() < 3 ||
        digits.find_first_not_of("01234567") != std::string_view::npos) {
      out += text[i];
      continue;
    }
    out += static_cast<char>(((digits[0] - '0') * 64) + ((digits[1] - '0') * 8) + (digits[2] - '0'));
    i += 3;
  }
  return out;
}

}  // namespace

std::vector<Mount> parse_mounts(std::string_view text) {
  std::map<std::string_view, Mount> by_device;
  std::map<std::string, std::string_view> visible;  // a later mount on a path hides the earlier one
  for (const auto line : split(text, '\n')) {
    const auto separator = line.find(" - ");
    if (separator == std::string_view::npos) continue;
    const auto mount = split(line.substr(0, separator), ' ');
    const auto system = split(line.substr(separator + 3), ' ');
    if (mount.size() < 6 || system.size() < 3) continue;

    auto path = unescape_mount_path(mount[4]);
    visible[path] = mount[2];
    if (std::ranges::count(kDataFileSystems, system[0]) == 0) continue;
    // Since Linux 6.15, ext4 reports a remount after an error as emergency_ro.
    const auto options = split(system[2], ',');
    const bool read_only =
        std::ranges::count(options, "ro") > 0 || std::ranges::count(options, "emergency_ro") > 0;
    auto& known = by_device[mount[2]];
    if (known.path.empty() || path.size() < known.path.size())
      known = {std::move(path), std::string(mount[2]), read_only, std::string(system[1])};
  }

  std::vector<Mount> out;
  for (auto& [device, mount] : by_device) {
    if (visible[mount.path] == device) out.push_back(std::move(mount));
  }
  std::ranges::sort(out, {}, &Mount::path);
  return out;
}

std::map<std::string, DiskActivity> parse_disk_activity(std::string_view text) {
  constexpr std::size_t kReads = 3, kWrites = 7, kInFlight = 11, kDiscards = 14, kFlushes = 18;
  std::map<std::string, DiskActivity> out;
  for (const auto line : split(text, '\n')) {
    const auto columns = proc_columns(line);
    if (columns.size() <= kInFlight) continue;
    const auto reads = parse_uint64(columns[kReads]), writes = parse_uint64(columns[kWrites]);
    const auto in_flight = parse_uint64(columns[kInFlight]);
    if (!reads || !writes || !in_flight) continue;
    DiskActivity disk{
        .completed = *reads + *writes, .in_flight = *in_flight, .name = std::string(columns[2])};
    for (const auto column : {kDiscards, kFlushes}) {
      if (column < columns.size()) disk.completed += parse_uint64(columns[column]).value_or(0);
    }
    out[fmt::format("{}:{}", columns[0], columns[1])] = std::move(disk);
  }
  return out;
}

std::optional<std::uint64_t> parse_oom_kills(std::string_view text) {
  constexpr std::string_view kKey = "\noom_kill ";
  const auto at = text.find(kKey);
  if (at == std::string_view::npos) return std::nullopt;
  const auto rest = text.substr(at + kKey.size());
  return parse_uint64(rest.substr(0, rest.find('\n')));
}

}  // namespace qw::wire
