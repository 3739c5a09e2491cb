#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

#include "probes/systems/redis/redis_answers.hpp"
#include "probes/systems/redis/wire/redis_clients.hpp"

namespace qw::probes {

/// Finds the clients whose writes one master holds back, as it does after CLIENT PAUSE WRITE. Redis counts
/// them together with idle workers that wait for a key, so only those that cannot be workers are reported.
class RedisPausedWrites {
 public:
  /// The PendingWork::what, whose progress counts the master's writes.
  static constexpr std::string_view kWork = "clients' commands are held back, as by CLIENT PAUSE WRITE";

  /// Takes the periodic reading of INFO clients.
  void observe_summary(const wire::RedisBlockedClients& clients);
  /// Sends a request only while clients may be held back. Call it in every round.
  Task<void> add_facts(const RedisNodeState& master, RedisConnection& connection, Facts& into,
                       SteadyTime deadline);
  /// Takes a reading that includes INFO commandstats, and returns how many clients are held back.
  std::uint64_t count_held(const wire::RedisBlockedClients& clients);
  /// Whether a pause would be noticed, as of the last reading.
  bool is_observable() const { return is_observable_; }

 private:
  /// The most clients that can be waiting for a key, and the blocking calls at that time.
  struct Workers {
    std::uint64_t count = 0;
    std::uint64_t calls = 0;
  };

  Task<void> read_held(RedisConnection& connection, PendingWork& work, SteadyTime deadline);

  bool is_suspected_ = false;
  bool is_observable_ = false;
  Workers workers_;
  std::optional<std::uint64_t> changes_;
  std::uint64_t rounds_with_writes_ = 0;
  std::uint64_t module_calls_ = 0;
};

}  // namespace qw::probes
