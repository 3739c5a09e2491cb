#pragma once
#include <bit>
#include <cstdint>
#include <map>
#include <string>
#include "daemon/base/error.hpp"

namespace qw::probes {

/// Tells an address behind which servers take turns from one whose server was replaced.
class Balancers {
 public:
  /// `client` has just heard of this identity. While that is in doubt its connection is closed, since a
  /// balancer chooses once a connection. Errors: config, where it is a balancer.
  template <class Client>
  Result<void> observe(Client& client, const std::string& identity) {
    auto& known = known_[client.name()];
    const bool changed = known.looks > 0 && known.identity != identity;
    known.changes = static_cast<std::uint16_t>(known.changes * 2U + (changed ? 1U : 0U));
    known.identity = identity;
    if (++known.looks < kFreshLooks || known.changes != 0) client.close();
    if (std::popcount(known.changes) < 2) return {};
    return fail(ErrorKind::config,
                "several servers respond at this address, so it is a load balancer or router: list each "
                "server's own address");
  }

 private:
  static constexpr std::uint64_t kFreshLooks = 4;
  struct Known {
    std::string identity;
    std::uint64_t looks = 0;
    std::uint16_t changes = 0;  ///< a bit for each of the last looks
  };
  std::map<std::string, Known> known_;
};

}  // namespace qw::probes
