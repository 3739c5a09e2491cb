#include "probes/systems/etcd/wire/etcd_keys.hpp"

#include "probes/wire/foreign_time.hpp"
#include "probes/wire/json_reader.hpp"

namespace qw::wire {

Result<std::optional<EtcdKey>> parse_etcd_range(std::string_view body) {
  auto root = JsonReader::of(body);
  root.object("header");
  std::optional<EtcdKey> out;
  if (auto keys = root.list("kvs"); !keys.empty()) {
    auto& key = keys.front();
    out = {std::string(key.text("value")), key.decimal("create_revision"),
           parse_int64(key.text("lease")).value_or(0)};
  }
  return root.finish(std::move(out));
}

Result<EtcdLease> parse_etcd_lease(std::string_view body) {
  auto root = JsonReader::of(body);
  EtcdLease out;
  out.id = parse_int64(root.text("ID")).value_or(0);
  if (out.id == 0) root.complain("ID", "a lease ID");
  if (root.has("grantedTTL")) {
    out.granted = bounded_time<std::chrono::seconds>(root.decimal("grantedTTL"));
    // Until a new leader has taken the leases over, they last for ever.
    out.left = std::min(*out.granted,
                        bounded_time<std::chrono::seconds>(parse_uint64(root.text("TTL")).value_or(0)));
  }
  return root.finish(out);
}

}  // namespace qw::wire
