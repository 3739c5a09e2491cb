#include "probes/systems/mysql/wire/mysql_gtid.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxGtidRanges = 20'000;

auto too_many_gtids() {
  return fail(ErrorKind::too_large, "the GTID set has more than 20,000 intervals");
}

}  // namespace

Result<Gtids> parse_mysql_gtids(std::string_view executed) {
  Gtids out;
  if (trim(executed).empty()) return out;
  std::map<std::pair<std::string_view, std::string_view>, std::uint64_t> ends;
  for (const auto server : split(executed, ',')) {
    const auto parts = split(trim(server), ':');
    if (parts.size() < 2 || parts[0].size() > 64)
      return fail(ErrorKind::protocol, "invalid GTID set: expected UUID:FIRST-LAST");
    std::string_view tag;
    for (const auto part : std::span(parts).subspan(1)) {
      if (!part.empty() && !is_digit(part.front())) {
        tag = part.substr(0, 32);
        continue;
      }
      const auto first = parse_uint64(part.substr(0, part.find('-'))),
                 last = parse_uint64(part.substr(part.find('-') + 1));
      auto& end = ends[{parts[0], tag}];
      if (!first || !last || *last < *first || *first <= end)
        return fail(ErrorKind::protocol, "invalid GTID set: the intervals are not in ascending order");
      if (out.size() == kMaxGtidRanges) return too_many_gtids();
      end = *last;
      out.push_back(
          {.origin = std::string(parts[0]), .stream = std::string(tag), .first = *first, .last = end});
    }
  }
  return out;
}

Result<Gtids> parse_mariadb_gtids(std::string_view logged, std::string_view applied) {
  Gtids out;
  for (const bool as_replica : {false, true}) {
    for (const auto gtid : split(as_replica ? applied : logged, ',')) {
      if (trim(gtid).empty()) continue;
      const auto parts = split(trim(gtid), '-');
      const auto number = parts.size() == 3 ? parse_uint64(parts[2]) : std::nullopt;
      if (!number || !parse_uint64(parts[0]) || !parse_uint64(parts[1]))
        return fail(ErrorKind::protocol, "invalid GTID: expected DOMAIN-SERVER-NUMBER");
      if (out.size() == kMaxGtidRanges) return too_many_gtids();
      out.push_back({.origin = std::string(parts[1]),
                     .stream = std::string(parts[0]),
                     .last = *number,
                     .applied = as_replica});
    }
  }
  return out;
}

std::uint64_t count_unapplied_gtids(const Gtids& received, const Gtids& applied) {
  const auto last_numbers = [](const Gtids& gtids) {
    std::map<std::pair<std::string_view, std::string_view>, std::uint64_t> out;
    for (const auto& range : gtids) {
      // In MariaDB, all servers of a domain share one sequence.
      auto& last = out[{range.first == 0 ? std::string_view() : range.origin, range.stream}];
      last = std::max(last, range.last);
    }
    return out;
  };
  auto done = last_numbers(applied);
  std::uint64_t out = 0;
  for (const auto& [sequence, last] : last_numbers(received)) out += last - std::min(last, done[sequence]);
  return out;
}

std::uint64_t count_owned_gtids(std::string_view owned, std::string_view uuid) {
  std::uint64_t out = 0;
  for (const auto server : split(owned, ',')) {
    if (trim(server.substr(0, server.find(':'))) == uuid)
      out += static_cast<std::uint64_t>(std::ranges::count(server, '#'));
  }
  return out;
}

std::optional<std::uint64_t> parse_log_position(std::string_view file, std::string_view offset,
                                                std::uint64_t file_span) {
  const auto number = parse_uint64(file.substr(file.rfind('.') + 1)), bytes = parse_uint64(offset);
  if (!number || !bytes || *bytes >= file_span ||
      *number >= std::numeric_limits<std::uint64_t>::max() / file_span)
    return std::nullopt;
  return *number * file_span + *bytes;
}

}  // namespace qw::wire
