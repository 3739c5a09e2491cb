#include <gtest/gtest.h>

#include "daemon/app/stop_report.hpp"

namespace qw {
namespace {

TEST(StopReport, RejectsAResponseThatDoesNotSupportItsAnswer) {
  for (const auto* body : {"", "{}", R"({"answer":"yes","hosts":[{"host":"a","known":true}]})",
                           R"({"answer":"yes"})", R"({"answer":"yes","hosts":[{"host":"a"}]})",
                           R"({"answer":"yes","hosts":[{"host":"a","known":true}],"clusters":[{}]})"})
    EXPECT_FALSE(StopReport::parse(body)) << body;
}

}  // namespace
}  // namespace qw
