#include "probes/wire/json_reader.hpp"

#include <gtest/gtest.h>

#include <string>

namespace qw::wire {
namespace {

/// A list of `item` that almost reaches the limit of a reply.
std::string longest_list_of(const std::string& item) {
  std::string out = "[" + item;
  while (out.size() + item.size() + 2 < kMaxJsonListBytes) out += "," + item;
  return out + "]";
}

TEST(JsonReader, ReadsOrdinaryJsonOfTheLargestSize) {
  const auto parsed = parse_json(
      longest_list_of(R"({"state":"STARTED","primary":true,"node":"dKv3XqLhS0mYfB1c9RtZ2w","shard":12,)"
                      R"("index":"logs-2026.01.05","allocation_id":{"id":"p0Qe7vNaTn6uJc4WbYx8Lg"}})"),
      kMaxJsonListBytes);
  ASSERT_TRUE(parsed) << parsed.error().message();
  EXPECT_GT(parsed->as_array().size(), 100'000U);
}

TEST(JsonReader, RefusesTinyValuesThatTakeFarMoreThanTheirText) {
  for (const auto* item : {"0", "[[0]]", R"({"":0})"}) {
    const auto parsed = parse_json(longest_list_of(item), kMaxJsonListBytes);
    ASSERT_FALSE(parsed) << item;
    EXPECT_EQ(parsed.error().kind(), ErrorKind::too_large);
    EXPECT_TRUE(parsed.error().message().contains("limit of 64 MiB")) << parsed.error().message();
  }
}

}  // namespace
}  // namespace qw::wire
