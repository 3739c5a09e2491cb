#include "daemon/core/net/reply_memory.hpp"

#include <fmt/format.h>

#include <atomic>

#include "daemon/core/base/error_codes.hpp"

namespace qw::net {
namespace {

std::atomic<std::size_t> shared_reply_bytes = 0;
std::atomic<bool> is_overdraft_taken = false;

}  // namespace

ReplyMemory::~ReplyMemory() {
  shared_reply_bytes -= counted_;
  if (has_overdraft_) is_overdraft_taken = false;
}

bool ReplyMemory::try_grow_to(std::size_t bytes) {
  if (has_overdraft_ || bytes <= kFreeBytes + counted_) return true;
  const auto more = bytes - kFreeBytes - counted_;
  if (shared_reply_bytes + more > kSharedBytes + (bytes <= kMediumBytes ? kReservedBytes : 0)) {
    has_overdraft_ = !is_overdraft_taken.exchange(true);
    return has_overdraft_;
  }
  shared_reply_bytes += more;
  counted_ += more;
  return true;
}

Task<Result<void>> ReplyMemory::grow_to(std::size_t bytes, SteadyTime deadline) {
  // A worker may release memory, and cannot wake a coroutine.
  constexpr auto kPoll = std::chrono::milliseconds(5);
  while (!try_grow_to(bytes)) {
    const auto next = SystemClock().steady() + kPoll;
    // The error must arrive before the caller's own timeout, which would blame the member.
    if (next + kPoll >= deadline)
      co_return fail(
          ErrorKind::internal,
          fmt::format("the reply could not be read in time, because other large replies occupy the "
                      "daemon's limit of {} MiB",
                      kSharedBytes >> 20U),
          codes::kOwnShortage);
    const bool awake = co_await async::sleep_until(next);
    if (!awake) co_return fail(ErrorKind::canceled, "canceled");
  }
  if (bytes > claim_.bytes()) claim_.resize(bytes);
  co_return Result<void>();
}

}  // namespace qw::net
