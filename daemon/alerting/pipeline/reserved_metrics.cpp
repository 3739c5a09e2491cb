#include "daemon/alerting/pipeline/reserved_metrics.hpp"

#include "daemon/alerting/rules/builtin_rules.hpp"

namespace qw {
namespace {

/// Searches the text, so that the queries of annotations count too.
store::MetricNames metrics_in_shipped_rules() {
  constexpr std::string_view kPrefix = "quorumwatch";
  store::MetricNames out{"ALERTS"};
  for (const auto& file : builtin_rule_files()) {
    for (auto at = file.text.find(kPrefix); at != std::string_view::npos;) {
      const auto end = file.text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_:", at);
      out.emplace(file.text.substr(at, end - at));
      at = file.text.find(kPrefix, end);
    }
  }
  return out;
}

}  // namespace

store::MetricNames metrics_for_alerts(const rules::RuleEngine& engine) {
  static const auto shipped = metrics_in_shipped_rules();
  auto out = shipped;
  for (const auto& [name, reach] : engine.reaches()) {
    out.insert(name);
    // The store knows a histogram by the name of its family.
    for (const std::string_view suffix : {"_bucket", "_sum", "_count"}) {
      if (name.ends_with(suffix)) out.insert(name.substr(0, name.size() - suffix.size()));
    }
  }
  return out;
}

}  // namespace qw
