#include "daemon/core/base/name_filter.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(NameFilter, WithoutPatternsEverythingIsWanted) {
  EXPECT_TRUE(NameFilter().wants("anything"));
  EXPECT_TRUE(NameFilter::make({}, {})->wants(""));
}

TEST(NameFilter, APatternMatchesTheWholeName) {
  const auto filter = NameFilter::make({"orders-.*"}, {});
  EXPECT_TRUE(filter->wants("orders-eu"));
  EXPECT_FALSE(filter->wants("old-orders-eu"));
}

TEST(NameFilter, WhatIsExcludedIsNotWantedEvenIfIncluded) {
  const auto filter = NameFilter::make({"orders-.*", "stock"}, {".*-test"});
  EXPECT_TRUE(filter->wants("stock"));
  EXPECT_FALSE(filter->wants("orders-test"));
  EXPECT_TRUE(NameFilter::make({}, {"a"})->wants("b"));
}

TEST(NameFilter, AWrongPatternIsNamed) {
  const auto filter = NameFilter::make({"good"}, {"bad("});
  ASSERT_FALSE(filter);
  EXPECT_EQ(filter.error().kind(), ErrorKind::config);
  EXPECT_TRUE(filter.error().message().starts_with("'bad(': ")) << filter.error().message();
}

TEST(NameFilter, PlainNamesThatMatchNothingAreMissing) {
  using Names = std::vector<std::string>;
  const auto filter = *NameFilter::make({"jobs", "a.b", R"(c\.d)", "tmp-.*", R"(x\d)", "old"}, {"old"});
  EXPECT_EQ(filter.plain_names(), (Names{"jobs", "a.b", "c.d"}));
  EXPECT_FALSE(filter.has_only_plain_names());
  EXPECT_EQ(filter.missing_from({"a_b", "c_d", "jobs"}), Names{"c.d"});
  EXPECT_TRUE(NameFilter::make({"jobs"}, {})->has_only_plain_names());
  EXPECT_FALSE(NameFilter::make({}, {"jobs"})->has_only_plain_names());
}

TEST(NameFilter, EveryWantedNameStartsWithAPrefix) {
  using Names = std::vector<std::string>;
  const auto filter =
      *NameFilter::make({"jobs", R"(orders\..*)", "ab?c", "one|two", "(?i)mail", R"(a\+b)"}, {});
  EXPECT_EQ(filter.prefixes(), (Names{"jobs", "orders.", "a", "", "", "a"}));
  EXPECT_EQ(NameFilter().prefixes(), Names{""});
}

}  // namespace
}  // namespace qw
