#include "daemon/core/base/typed_text.hpp"

#include <gtest/gtest.h>

namespace qw {
namespace {

TEST(TypedText, NothingThatMayBeAPasswordIsRepeated) {
  for (const auto* text : {"monitor:hunter2@127.0.0.1:22005", "postgres://monitor:hunter2@db:5432/app",
                           "redis://:hunter2@db", "host=db password=hunter2", "monitor:hunter2",
                           "http://monitor:hunter2", "hun@ter2", "https://db/app?password=hunter2"}) {
    EXPECT_EQ(quote_typed(text), "'***'") << text;
  }
}

TEST(TypedText, AWrongAddressIs) {
  for (const auto* text : {"b c", "10.0.0.300:6379", "db:99999", "db", "http://db:2379/health",
                           "fe80::1%eth0", "[::1]:6379", "::ffff:10.0.0.1", "db:"}) {
    EXPECT_EQ(quote_typed(text), "'" + std::string(text) + "'");
  }
  EXPECT_EQ(quote_typed(std::string(100, 'a')), "'" + std::string(80, 'a') + "...'");
}

}  // namespace
}  // namespace qw
