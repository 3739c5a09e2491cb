#include "probes/systems/postgres/postgres_upgrades.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {

/// The bookmark is "SYSTEM,MAJOR,ORIGIN".
bool follows_postgres_upgrade(const PostgresSaid& primary, int server_version, std::string& bookmark) {
  constexpr int kVersionsOfMajor = 10'000;
  const auto major = server_version / kVersionsOfMajor;
  const auto system = percent_encode(primary.system);
  bool is_upgraded = false;
  if (const auto fields = split(bookmark, ','); fields.size() == 3) {
    // pg_upgrade continues after the old cluster's last WAL segment, and initdb stays in the first segment.
    const bool continues_wal = primary.written >= 2 * primary.segment_size;
    is_upgraded = fields[0] == system
                      ? fields[2] == "upgraded"
                      : continues_wal && std::cmp_greater(major, parse_uint64(fields[1]).value_or(0));
  }
  bookmark = fmt::format("{},{},{}", system, major, is_upgraded ? "upgraded" : "unknown");
  return is_upgraded;
}

}  // namespace qw::probes
