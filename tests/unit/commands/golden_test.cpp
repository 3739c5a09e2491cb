#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "config/config.hpp"
#include "daemon/app/routes.hpp"
#include "daemon/app/target_plan.hpp"
#include "daemon/commands/reference.hpp"
#include "tests/source_dir.hpp"

namespace qw {
namespace {

/// The committed text must be what the program prints. QW_UPDATE_GOLDEN=1 writes it anew.
void hold_against(const std::string& file, const std::string& printed) {
  const auto path = qw::test::source_dir() + "/" + file;
  if (std::getenv("QW_UPDATE_GOLDEN")) {
    std::ofstream(path) << printed;
    return;
  }
  std::ostringstream committed;
  committed << std::ifstream(path).rdbuf();
  EXPECT_EQ(committed.str(), printed)
      << file << " is not what the program prints: run the test with QW_UPDATE_GOLDEN=1";
}

TEST(Golden, TheConfigurationReference) {
  hold_against("config/REFERENCE.md", config::print_reference(config_kinds()));
}
TEST(Golden, TheMetricReference) {
  hold_against("daemon/METRICS.md", print_metrics());
}
TEST(Golden, TheRoutes) {
  hold_against("daemon/ROUTES.md", print_routes());
}
TEST(Golden, TheKindsOfTarget) {
  hold_against("probes/PROBES.md", print_probes());
}

TEST(SystemPage, HasAccountKeysAndMetricsOfOneSystem) {
  for (const auto& kind : config_kinds()) {
    const auto page = print_probe(kind.system);
    EXPECT_TRUE(page.starts_with("# " + std::string(kind.system) + "\n")) << page;
    for (const auto* part :
         {"\n* Limits: ", "\n## Account\n\n", "\n```yaml ", "\n## Keys\n", "| key | type |"})
      EXPECT_NE(page.find(part), std::string::npos) << kind.system << part;
  }
  EXPECT_FALSE(print_probe("redis").contains("## Limits"));
  EXPECT_NE(print_probe("redis").find("openssl rand"), std::string::npos);
  EXPECT_EQ(print_probe("redis").find("postgres.password\n"), std::string::npos);
  EXPECT_EQ(print_probe("host").find("openssl rand"), std::string::npos);
  EXPECT_EQ(print_probe("re"), "");
}

TEST(SystemPage, NamesItsOwnAlerts) {
  EXPECT_TRUE(print_probe("postgres").contains("* `QuorumwatchSlotLost`"));
  EXPECT_FALSE(print_probe("redis").contains("QuorumwatchSlotLost"));
}

}  // namespace
}  // namespace qw
