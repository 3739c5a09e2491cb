#include "probes/systems/etcd/wire/etcd_probing.hpp"

#include "daemon/core/base/rfc3339.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {

Result<WallTime> parse_etcd_probing(std::string_view body) {
  constexpr std::size_t kMaxBody = 4096;
  auto root = JsonReader::of(body, kMaxBody);
  const auto time = parse_timestamp(root.text("Now"));
  if (!time) return malformed("etcd: /raft/probing: the reply has no timestamp");
  return *time;
}

}  // namespace qw::wire
