#include "probes/systems/etcd/wire/etcd_probing.hpp"

#include <boost/json.hpp>

#include "daemon/base/rfc3339.hpp"

namespace qw::wire {
namespace {

namespace json = boost::json;

constexpr std::size_t kMaxBody = 4096;

}  // namespace

Result<WallTime> parse_etcd_probing(std::string_view body) {
  const auto malformed = [] {
    return fail(ErrorKind::protocol, "etcd: /raft/probing: the reply has no timestamp");
  };
  if (body.size() > kMaxBody) return malformed();
  boost::system::error_code error;
  const auto value = json::parse(json::string_view(body.data(), body.size()), error);
  const auto* object = error ? nullptr : value.if_object();
  const auto* now = object ? object->if_contains("Now") : nullptr;
  if (now == nullptr || !now->is_string()) return malformed();
  const auto time = parse_timestamp(std::string_view(now->get_string().data(), now->get_string().size()));
  if (!time) return malformed();
  return *time;
}

}  // namespace qw::wire
