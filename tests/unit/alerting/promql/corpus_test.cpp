#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <string>

#include "daemon/alerting/promql/parser.hpp"
#include "daemon/alerting/promql/printer.hpp"
#include "same_tree.hpp"
#include "tests/support/promql/script.hpp"
#include "tests/unit/upstream.hpp"

namespace qw::promql {
namespace {

/// Every expression of Prometheus' own test scripts of 2.x and 3.x: printed, and read again as the same.
TEST(PromqlCorpus, WhatIsReadPrintsBack) {
  QW_NEEDS_UPSTREAM();
  int read = 0, refused = 0;
  for (const auto* folder : {"v2.42.0", "v3.5.5"}) {
    for (const auto& entry : std::filesystem::directory_iterator(upstream(folder))) {
      std::ifstream file(entry.path());
      const auto script = read_script(std::string(std::istreambuf_iterator<char>(file), {}));
      ASSERT_TRUE(script) << entry.path() << ": " << script.error().message();
      for (const auto& command : *script) {
        const auto* eval = std::get_if<EvalCommand>(&command.what);
        if (!eval) continue;
        const auto expr = parse(eval->expr);
        if (!expr) {
          ++refused;
          continue;
        }
        ++read;
        const auto printed = print(**expr);
        const auto again = parse(printed);
        ASSERT_TRUE(again) << printed << "\n" << again.error().print(printed);
        EXPECT_TRUE(same_tree(**expr, **again)) << eval->expr << "\n" << printed;
        EXPECT_EQ(print(**again), printed);
      }
    }
  }
  // Those that have to fail, and what ours leaves out.
  EXPECT_EQ(read, 1893);
  EXPECT_EQ(refused, 152);
}

}  // namespace
}  // namespace qw::promql
