#include "daemon/web/metrics/own_samples.hpp"

#include <gtest/gtest.h>
#include <prometheus/counter.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>

#include <array>
#include <string>
#include <vector>

#include "daemon/web/metrics/number.hpp"

namespace qw::exporting {
namespace {

TEST(OwnSamples, AreTheLinesOfThePage) {
  prometheus::Registry registry;
  prometheus::BuildCounter()
      .Name("c_total")
      .Help("h")
      .Register(registry)
      .Add({{"a", "x \"y\""}})
      .Increment(3);
  auto& histogram = prometheus::BuildHistogram()
                        .Name("h_seconds")
                        .Help("h")
                        .Register(registry)
                        .Add({}, std::vector<double>{0.0001, 1});
  histogram.Observe(0.5);
  const auto families = registry.Collect();
  const auto lines = [&](PageFormat format) {
    std::vector<std::string> out;
    for (const auto& sample : OwnSamples(format).read(families)) {
      std::array<char, kMaxNumber> number{};
      out.push_back(line_prefix(*sample.series) +
                    std::string(number.data(), write_number(number.data(), sample.value)));
    }
    return out;
  };
  std::vector<std::string> wanted{"c_total{a=\"x \\\"y\\\"\"} 3",
                                  "h_seconds_bucket{le=\"0.0001\"} 0",
                                  "h_seconds_bucket{le=\"1\"} 1",
                                  "h_seconds_bucket{le=\"+Inf\"} 1",
                                  "h_seconds_sum 0.5",
                                  "h_seconds_count 1"};
  EXPECT_EQ(lines(PageFormat::text), wanted);
  wanted[2] = "h_seconds_bucket{le=\"1.0\"} 1";
  EXPECT_EQ(lines(PageFormat::open_metrics), wanted);
}

TEST(OwnSamples, KeepTheirSeriesWhileTheLinesAreTheSame) {
  prometheus::Registry registry;
  auto& counter = prometheus::BuildCounter().Name("c_total").Register(registry).Add({{"a", "1"}});
  prometheus::BuildHistogram().Name("h").Register(registry).Add({}, std::vector<double>{1, 2});
  OwnSamples own;
  const auto first = own.read_for_page(registry.Collect());
  counter.Increment();
  const auto second = own.read_for_page(registry.Collect());
  EXPECT_EQ(second.layout, first.layout);
  EXPECT_TRUE(first.layout->is_of(second.samples));
  EXPECT_EQ(second.samples.front().value, 1);
}

TEST(OwnSamples, GiveNoValueToTheSeriesThatStoodInItsPlace) {
  prometheus::Registry registry;
  auto& family = prometheus::BuildCounter().Name("c_total").Register(registry);
  OwnSamples own;
  const auto page_with = [&](const prometheus::Labels& labels) {
    auto& counter = family.Add(labels);
    auto page = write_page({}, own.read_for_page(registry.Collect()), PageFormat::text);
    family.Remove(&counter);
    return page.substr(page.rfind("c_total"));
  };
  EXPECT_EQ(page_with({{"a", "1"}}), "c_total{a=\"1\"} 0\n");
  EXPECT_EQ(page_with({{"a", "2"}}), "c_total{a=\"2\"} 0\n");
  EXPECT_EQ(page_with({{"a", "2"}, {"b", "3"}}), "c_total{a=\"2\",b=\"3\"} 0\n");
  EXPECT_EQ(page_with({{"a", "2"}}), "c_total{a=\"2\"} 0\n");
}

}  // namespace
}  // namespace qw::exporting
