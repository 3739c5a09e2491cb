#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "daemon/core/model/request_times.hpp"

/// Facts about the backends of a load balancer, for probes/signals/backends.
namespace qw {

enum class ServerHealth : std::uint8_t {
  unknown,  ///< not checked since the last reload
  up,
  failing,    ///< still up, but the last check failed
  unchecked,  ///< has no health check
  down,
  disabled,    ///< by an operator: maintenance, drained or weight 0
  unresolved,  ///< service discovery has no address for this slot
};

struct BackendServer {
  ServerHealth health = ServerHealth::unknown;
  std::string name = {};
  std::string address = {};  ///< empty if the load balancer does not report it
  bool backup = false;
  bool warming = false;  ///< in slow start
  std::uint64_t weight = 0;
  std::uint64_t sessions = 0;
  // Counters since the last reload.
  std::uint64_t chosen = 0;
  std::uint64_t answers = 0;  ///< including failures
  std::uint64_t failures = 0;
  std::uint64_t undecided = 0;  ///< counted in `answers`, but still open, so they may yet fail

  bool is_enabled() const { return health != ServerHealth::disabled && health != ServerHealth::unresolved; }
  bool is_usable() const { return is_enabled() && health != ServerHealth::down; }
};

/// Which servers of a backend should be up, according to the configuration.
enum class BackendExpectation : std::uint8_t { automatic, all_up, one_up, ignore };

/// What the balancing algorithm keeps even.
enum class Balancing : std::uint8_t { unknown, selections, sessions, nothing };

/// One backend, as one load balancer reports it.
struct ProxyBackend {
  std::string member;
  RequestTimes asked;
  std::string name;
  BackendExpectation expect = BackendExpectation::automatic;
  Balancing balancing = Balancing::unknown;
  bool used = false;  ///< it has had a session
  std::vector<BackendServer> servers = {};
  std::uint32_t most_up = 0;  ///< most_up_since() as the probe has stored it; 0 if it has not

  /// The most servers that were up at once, given that number for the previous round. Servers that have been
  /// disabled or removed no longer count.
  std::uint32_t most_up_since(std::uint32_t before) const {
    const auto up = std::ranges::count(servers, ServerHealth::up, &BackendServer::health);
    const auto enabled = std::ranges::count_if(servers, &BackendServer::is_enabled);
    return static_cast<std::uint32_t>(std::min(enabled, std::max<std::ptrdiff_t>({1, before, up})));
  }
};

}  // namespace qw
