#pragma once
#include <latch>
#include <memory>
#include <string>
#include <utility>

#include "daemon/core/async/worker.hpp"

namespace qw::test {

/// Occupies one thread and one lane of a pool until it is released or destroyed, as a disk that hangs does.
class BlockedLane {
 public:
  BlockedLane(async::WorkerPool& pool, std::string lane) {
    pool.post([latch = latch_] { latch->wait(); }, std::move(lane));
  }
  ~BlockedLane() { release(); }
  BlockedLane(const BlockedLane&) = delete;
  BlockedLane& operator=(const BlockedLane&) = delete;

  void release() {
    if (latch_) std::exchange(latch_, nullptr)->count_down();
  }

 private:
  std::shared_ptr<std::latch> latch_ = std::make_shared<std::latch>(1);
};

}  // namespace qw::test
