#pragma once
#include <bit>
#include <cstdint>
#include <map>
#include <string>
#include "daemon/core/base/error.hpp"

namespace qw::probes {

/// Distinguishes the address of a load balancer from one whose server was replaced.
class Balancers {
 public:
  /// Records the identity that the server reported. Until the identity is stable, the connection is closed,
  /// because a balancer chooses a server for each connection. A balancer is ErrorKind::config.
  template <class Client>
  Result<void> observe(Client& client, const std::string& identity) {
    auto& known = known_[client.name()];
    const bool changed = known.polls > 0 && known.identity != identity;
    known.changes = static_cast<std::uint16_t>(known.changes * 2U + (changed ? 1U : 0U));
    known.identity = identity;
    if (++known.polls < kInitialPolls || known.changes != 0) client.close();
    if (std::popcount(known.changes) < 2) return {};
    return fail(ErrorKind::config,
                "several servers respond at this address, so it is a load balancer or router: list each "
                "server's own address");
  }

 private:
  static constexpr std::uint64_t kInitialPolls = 4;
  struct Known {
    std::string identity;
    std::uint64_t polls = 0;
    std::uint16_t changes = 0;  ///< a bit for each of the last polls
  };
  std::map<std::string, Known> known_;
};

}  // namespace qw::probes
