#pragma once
#include <functional>
#include <string>

#include "daemon/core/async/worker.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/net/resolver.hpp"

namespace qw::members {

/// What discovery needs. All of it outlives every lookup.
struct Tools {
  const Clock& clock;
  net::Resolver& resolver;
  async::WorkerPool& pool;  ///< for parsing
  async::WorkerPool& disk;
  std::string storage = {};  ///< the storage directory; empty: nothing is kept
  /// The last probe round of a target, or null. Empty if no targets are probed.
  std::function<RoundPtr(const TargetId&)> last_round = {};
};

}  // namespace qw::members
