#include "daemon/core/base/memory_claim.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

constexpr std::size_t kHalfOfQueryMemory = MemoryClaim::kBytesForQueries / 2;

TEST(MemoryClaim, AQueryGetsWhatTheProbesLeave) {
  MemoryClaim query;
  EXPECT_TRUE(query.try_add(kHalfOfQueryMemory));
  {
    MemoryClaim reply, small_query;
    reply.resize(MemoryClaim::kBytesForQueries);
    EXPECT_FALSE(query.try_add(1));
    EXPECT_TRUE(small_query.try_add(100'000));
  }
  EXPECT_FALSE(query.try_add(1)) << "its result is already incomplete";
  EXPECT_TRUE(MemoryClaim().try_add(kHalfOfQueryMemory / 2));
}

}  // namespace
}  // namespace qw
