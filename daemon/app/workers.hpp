#pragma once
#include <array>
#include <chrono>
#include <string_view>
#include <utility>

#include "daemon/core/async/worker.hpp"

namespace qw {

/// The daemon's worker pools. They are separate so that neither a disk nor a query can delay an alert.
struct Workers {
  /// Every job has a lane, so a file system that hangs occupies one thread per lane.
  async::WorkerPool disk{32, std::chrono::seconds(10)};
  /// Each slow rule group occupies a thread, and so does the search for causes. The timeout applies to each
  /// rule, and ends before systemd's watchdog.
  async::WorkerPool rules{16, std::chrono::seconds(20)};
  async::WorkerPool probes{2};
  /// Queries occupy at most two threads, which leaves one for /metrics, pages and password checks.
  async::WorkerPool http{3, std::chrono::seconds(30)};

  /// The names are the values of the `kind` label, since a new label name would break targets that already
  /// use it.
  std::array<std::pair<std::string_view, const async::WorkerPool*>, 4> by_name() const {
    return {{{"disk", &disk}, {"rules", &rules}, {"probes", &probes}, {"http", &http}}};
  }
};

}  // namespace qw
