#include "daemon/web/metrics/start_metrics.hpp"

#include "daemon/web/metrics/own_registry.hpp"

namespace qw::exporting {
namespace {

constexpr MetricFamily kAfterFailure{"quorumwatch_started_after_failure", MetricType::gauge,
                                     "1 if the previous process crashed or was killed. Absent if "
                                     "--storage.path is unset or the host has restarted.",
                                     ""};

}  // namespace

void add_start_metrics(prometheus::Registry& registry, std::optional<bool> after_failure) {
  if (after_failure) add_gauge(registry, kAfterFailure).Add({}).Set(*after_failure ? 1 : 0);
}

std::vector<MetricFamily> start_families() {
  return {kAfterFailure};
}

}  // namespace qw::exporting
