#include "daemon/core/model/warnings.hpp"
#include "daemon/core/base/error_codes.hpp"

#include <gtest/gtest.h>

#include "daemon/core/model/fact_members.hpp"

namespace qw {
namespace {

TEST(GapReason, FollowsTheKindOfErrorAndTheHttpStatus) {
  const auto of = [](ErrorKind kind, const std::string& code = {}) {
    return name(gap_reason(Error(kind, "failed", code)));
  };
  EXPECT_EQ(of(ErrorKind::rejected), "permission");
  EXPECT_EQ(of(ErrorKind::timeout), "timeout");
  EXPECT_EQ(of(ErrorKind::too_large), "limit");
  EXPECT_EQ(of(ErrorKind::refused), "unavailable");
  EXPECT_EQ(of(ErrorKind::protocol, codes::http(404)), "missing");
  EXPECT_EQ(of(ErrorKind::protocol, codes::http(503)), "unavailable");
  EXPECT_EQ(of(ErrorKind::protocol), "unreadable");
}

TEST(HostOf, IsTheNameOrAddressWithoutSchemePortAndPath) {
  EXPECT_EQ(host_of("db-1.internal:5432"), "db-1.internal");
  EXPECT_EQ(host_of("node-1"), "node-1");
  EXPECT_EQ(host_of("[fd00::1]:2379"), "fd00::1");
  EXPECT_EQ(host_of("fd00::1"), "fd00::1");
  EXPECT_EQ(host_of("https://10.0.0.1:443/time"), "10.0.0.1");
  EXPECT_EQ(host_of("/run/haproxy.sock"), "");
  EXPECT_EQ(host_of("broker 3"), "");
}

}  // namespace
}  // namespace qw
