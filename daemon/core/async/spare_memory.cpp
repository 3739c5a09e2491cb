#include "daemon/core/async/spare_memory.hpp"

#include <malloc.h>

namespace qw {
namespace {

constexpr Nanoseconds kFirst = std::chrono::seconds(30);
constexpr Nanoseconds kEvery = std::chrono::minutes(10);

}  // namespace

void trim_heap() {
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
}

Task<void> give_back_memory(const Clock& clock, async::WorkerPool& pool) {
  for (auto wait = kFirst;; wait = kEvery) {
    const bool slept = co_await async::sleep_until(clock.steady() + wait);
    if (!slept) co_return;
    pool.post(trim_heap);
  }
}

}  // namespace qw
