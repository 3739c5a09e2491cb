// As loop_templates.hpp, for test programs.
#pragma once
#include "cmake/loop_templates.hpp"
#include "cmake/test_headers.hpp"

namespace qw::precompiled {

template <class T, class U = T>
void use_comparisons(const T& left = {}, const U& right = {}) {
  EXPECT_EQ(left, right) << right;
  EXPECT_NE(left, right);
  EXPECT_LT(left, right);
  EXPECT_LE(left, right);
  EXPECT_GT(left, right);
  EXPECT_GE(left, right);
  EXPECT_EQ(std::optional<T>(left), right);
}

inline void use_test_templates(asio::io_context& context, const std::string& text,
                               const std::vector<std::string>& texts) {
  use_comparisons<int>();
  use_comparisons<double>();
  use_comparisons<double, int>();
  use_comparisons<std::size_t>();
  use_comparisons<std::size_t, unsigned>();
  use_comparisons<std::string>();
  use_comparisons<std::string_view>();
  EXPECT_EQ(texts, texts);
  EXPECT_EQ(Nanoseconds(), Nanoseconds());

  using namespace ::testing;
  EXPECT_THAT(text, HasSubstr(""));
  EXPECT_THAT(text, StartsWith(""));
  EXPECT_THAT(text, EndsWith(""));
  EXPECT_THAT(text, Not(HasSubstr("")));
  EXPECT_THAT(text, AllOf(HasSubstr(""), HasSubstr("")));
  EXPECT_THAT(texts, IsEmpty());
  EXPECT_THAT(texts, Contains(""));
  EXPECT_THAT(texts, ElementsAre(""));
  EXPECT_THAT(texts, ElementsAre("", ""));
  EXPECT_THAT(texts, ElementsAre("", "", ""));
  EXPECT_THAT(texts, ElementsAre(HasSubstr("")));
  EXPECT_THAT(texts, UnorderedElementsAre("", ""));

  asio::co_spawn(context, Task<void>(), [](const std::exception_ptr&) {});
}

}  // namespace qw::precompiled
