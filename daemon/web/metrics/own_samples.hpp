#pragma once
#include <prometheus/metric_family.h>

#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "daemon/core/model/round.hpp"
#include "daemon/web/metrics/page.hpp"
#include "daemon/web/metrics/self_metrics.hpp"

namespace qw::exporting {

/// The daemon's own metrics as samples, which take the path of all others from here: to the page, to the
/// rules and to queries.
class OwnSamples {
 public:
  /// `format`: OpenMetrics spells the bounds of histograms in its own way.
  explicit OwnSamples(PageFormat format = PageFormat::text) : format_(format) {}

  /// One for each line of the page. A line that the call before had in its place is the same series.
  std::vector<Sample> read(std::span<const prometheus::MetricFamily> families);
  /// The same with its layout, for write_page().
  Round read_for_page(std::span<const prometheus::MetricFamily> families);
  /// As RuleService::OwnMetrics.
  Round read_for_rules(SelfMetrics::Collected collected, const std::string& host);

 private:
  struct Family;
  struct Known {
    std::shared_ptr<const Family> family;
    std::vector<SeriesPtr> lines;  ///< of the last read()
  };
  Known& find_or_make(const prometheus::MetricFamily& family);

  PageFormat format_;
  std::map<std::string, Known, std::less<>> families_;
  PageLayoutPtr layout_;
};

}  // namespace qw::exporting
