// The daemon and the documentation both agree with the table of routes.
#include "daemon/app/routes.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "daemon/core/base/text.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using test::http;
using testing::HasSubstr;

std::string_view path_of(const Route* route) {
  return route ? route->path : "none";
}

TEST(Routes, AWordInCapitalsStandsForAnyText) {
  for (const auto& [path, route] : std::initializer_list<std::pair<const char*, const char*>>{
           {"/", "/"},
           {"", "none"},
           {"//metrics", "none"},
           {"/metrics", "/metrics"},
           {"/metrics/", "none"},
           {"/runbooks", "/runbooks"},
           {"/runbooksx", "none"},
           {"/runbooks/", "/runbooks/NAME"},
           {"/runbooks/A.md", "/runbooks/NAME"},
           {"/target/etcd", "none"},
           {"/target/etcd/a/b", "/target/SYSTEM/NAME"},
           {"/alert/One/Two", "/alert/NAME"},
           {"/api/v1/label/a.b/values", "/api/v1/label/NAME/values"},
           {"/api/v1/label/values", "none"},
           {"/api/v1/label/a/values/values", "/api/v1/label/NAME/values"},
           {"/api/v1/query/", "none"},
           {"/api/v2/query", "none"},
           {"/api/v1/placement/alerts", "/api/v1/placement/alerts"}}) {
    EXPECT_EQ(path_of(find_route(path)), route) << path;
  }
}

TEST(Routes, AreServedWithTheirMethodsAndNoOthers) {
  test::Child daemon({"run", "--web.listen-address=127.0.0.1:0"});
  const auto address = daemon.address();
  ASSERT_NE(address, "") << daemon.output();
  for (const auto& route : routes()) {
    const std::string path(route.path);
    const auto refused = http(address, "DELETE", path);
    EXPECT_EQ(refused.status, 405) << path;
    EXPECT_THAT(refused.head, HasSubstr("Allow: " + std::string(route.methods) + "\r\n")) << path;
    EXPECT_EQ(http(address, route.methods == "POST" ? "GET" : "PUT", path).status, 405) << path;
    // A stream has no end.
    if (path == "/events") continue;
    const auto served = http(address, route.methods == "POST" ? "POST" : "GET", path);
    const bool named = path.contains("NAME") || path.contains("SYSTEM") || path.ends_with("/ID") ||
                       path.contains("/placement/alerts") || path.contains("/explain");
    EXPECT_TRUE(served.status == 200 || served.status == 302 || served.status == 308 ||
                served.status == 400 ||
                (served.status == 503 && (path == "/-/ready" || path == "/api/v1/state")) ||
                (served.status == 404 && named))
        << path << ": " << served.status;
    EXPECT_NE(served.body, "not found\n") << path;
  }
  EXPECT_EQ(http(address, "GET", "/nothing").status, 404);
  EXPECT_EQ(http(address, "POST", "/nothing").status, 404);
  EXPECT_EQ(http(address, "GET", "/-/healthy").body, "quorumwatch is healthy\n");
  EXPECT_EQ(http(address, "HEAD", "/metrics").status, 200);
  EXPECT_THAT(http(address, "GET", "/status.css").head, HasSubstr("text/css; charset=utf-8"));
  EXPECT_THAT(http(address, "GET", "/status.js").head, HasSubstr("text/javascript; charset=utf-8"));
  EXPECT_THAT(http(address, "GET", "/status.svg").head, HasSubstr("image/svg+xml"));
  daemon.signal(SIGTERM);
  EXPECT_EQ(daemon.wait_exit(), 0) << daemon.output();
}

/// "`/metrics`", but neither a file system path nor an etcd path.
TEST(Routes, DocumentsNameNoOthers) {
  std::size_t found = 0;
  for (const std::string page : {"README.md", "SECURITY.md", "docs/alerting.md", "docs/operations.md",
                                 "docs/troubleshooting.md", "dashboards/runbooks/VARIABLES.md"}) {
    std::ifstream file(qw::test::source_dir() + "/" + page);
    const std::string text{std::istreambuf_iterator<char>(file), {}};
    for (auto at = text.find("`/"); at != std::string::npos; at = text.find("`/", at + 1)) {
      const auto path = text.substr(at + 1, text.find_first_of("`?", at + 1) - at - 1);
      const auto top = path.substr(0, path.find('/', 1));
      if (top == "/etc" || top == "/var" || top == "/usr" || top == "/run" || top == "/debug") continue;
      ++found;
      EXPECT_NE(find_route(path), nullptr) << page << ": " << path;
    }
  }
  EXPECT_GE(found, 5U);
}

}  // namespace
}  // namespace qw
