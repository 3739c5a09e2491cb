#pragma once
#include <cstddef>

#include "daemon/core/async/task.hpp"
#include "daemon/core/base/memory_claim.hpp"

namespace qw::net {

/// One reply's share of the memory for large replies. Each reply has its own limit, but many members can send
/// one at the same time. It grows on the event loop, and may be destroyed on any thread.
class ReplyMemory {
 public:
  /// For the whole process. One reply may exceed it, or incomplete replies could wait for each other.
  static constexpr std::size_t kSharedBytes = 32U << 20U;
  /// So much of each reply is not counted, so the requests that decide whether a member is up never wait.
  static constexpr std::size_t kFreeBytes = 256U << 10U;

  /// Replies of up to kMediumBytes may use this much more, so that a few huge ones cannot hold them up.
  static constexpr std::size_t kMediumBytes = 2U << 20U, kReservedBytes = 8U << 20U;

  ReplyMemory() = default;
  ~ReplyMemory();
  ReplyMemory(const ReplyMemory&) = delete;
  ReplyMemory& operator=(const ReplyMemory&) = delete;

  /// Waits until the reply may occupy `bytes`. Errors: codes::kOwnShortage at the deadline.
  Task<Result<void>> grow_to(std::size_t bytes, SteadyTime deadline);

 private:
  bool try_grow_to(std::size_t bytes);

  MemoryClaim claim_;
  std::size_t counted_ = 0;
  bool has_overdraft_ = false;
};

}  // namespace qw::net
