#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"

/// What etcd's gateway answers about keys and leases.
namespace qw::wire {

struct EtcdKey {
  std::string value;  ///< in base64
  std::uint64_t create_revision = 0;
  std::int64_t lease = 0;  ///< 0: it has none
};
/// POST /v3/kv/range: the first key; nothing where there is none.
Result<std::optional<EtcdKey>> parse_etcd_range(std::string_view body);

struct EtcdLease {
  std::int64_t id = 0;
  std::optional<Nanoseconds> granted, left;  ///< in whole seconds; nothing: it has run out
};
/// POST /v3/lease/timetolive and /v3/lease/grant.
Result<EtcdLease> parse_etcd_lease(std::string_view body);

}  // namespace qw::wire
