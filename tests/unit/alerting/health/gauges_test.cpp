#include <gtest/gtest.h>

#include <map>
#include <string>

#include "daemon/core/model/metric_names.hpp"
#include "tests/unit/alerting/health/judged_cluster.hpp"

namespace qw::health {
namespace {

using HealthByImpact = std::map<std::string, double>;

/// quorumwatch_health after a minute of these faults, if the alerts of all pages have this severity.
HealthByImpact health_with_severity(const std::string& severity, const std::string& faults) {
  JudgedCluster cluster;
  for (const auto& code : codes()) {
    const auto label = code.severity == Severity::critical ? severity : "info";
    cluster.verdict().policy().alerts[&code] = {.severity = label};
  }
  cluster.run(90, faults);
  HealthByImpact out;
  for (const auto& round : cluster.verdict().take_series(cluster.now())) {
    for (const auto& [series, value] : round->samples) {
      if (series->family->name == metric::kHealth) out.emplace(series->labels.get("impact"), value);
    }
  }
  return out;
}

TEST(HealthGauge, FollowsALoweredSeverity) {
  const auto expect = [](const std::string& severity, double outage, double degraded) {
    EXPECT_EQ(health_with_severity(severity, "crash part=0"),
              (HealthByImpact{{"blind", 0}, {"data", 0}, {"degraded", degraded}, {"outage", outage}}))
        << severity;
  };
  expect("critical", 2, 0);
  expect("warning", 0, 2);
  expect("info", 0, 0);
  // These may page.
  expect("P1", 2, 0);
  expect("{{ $labels.tier }}", 2, 0);
}

TEST(HealthGauge, AnUnreachableTargetKeepsOneSeriesAtEverySeverity) {
  const std::string faults = "crash part=0; crash part=1; crash part=2";
  EXPECT_EQ(health_with_severity("critical", faults), (HealthByImpact{{"outage", 2}}));
  EXPECT_EQ(health_with_severity("warning", faults), (HealthByImpact{{"degraded", 2}}));
  EXPECT_EQ(health_with_severity("info", faults), (HealthByImpact{{"outage", 0}}));
}

}  // namespace
}  // namespace qw::health
