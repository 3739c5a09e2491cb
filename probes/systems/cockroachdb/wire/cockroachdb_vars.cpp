#include "probes/systems/cockroachdb/wire/cockroachdb_vars.hpp"

#include <cmath>
#include <cstdlib>
#include "probes/wire/selection.hpp"

namespace qw::wire {
namespace {

struct CockroachMetric {
  const char* name;
  const char* by;  ///< a node has a series for each store, or for each virtual cluster
  std::optional<double> CockroachVars::* field;
};
constexpr CockroachMetric kCockroachMetrics[] = {
    {"node_id", "tenant", &CockroachVars::node_id},
    {"liveness_livenodes", "tenant", &CockroachVars::live_nodes},
    {"clock_offset_meannanos", "tenant", &CockroachVars::clock_offset_nanoseconds},
    {"ranges_unavailable", "store", &CockroachVars::unavailable},
    {"ranges_underreplicated", "store", &CockroachVars::under_replicated},
    {"replicas_leaders_invalid_lease", "store", &CockroachVars::without_lease},
    {"requests_slow_lease", "store", &CockroachVars::slow_leases},
    {"kv_replica_circuit_breaker_num_tripped_replicas", "store", &CockroachVars::tripped},
};

}  // namespace

Result<CockroachVars> parse_cockroach_vars(std::string_view page) {
  CockroachVars out;
  for (const auto& [name, by, field] : kCockroachMetrics) {
    const Selector selector{.metric = name, .labels = {{by, "*"}}};
    const auto found = select_values(page, std::span(&selector, 1));
    if (!found) continue;
    for (const auto& [key, text] : found->front()) {
      const double value = std::strtod(text.c_str(), nullptr);
      if (std::isfinite(value) && (std::string_view(by) == "store" || key.empty() || key == "system"))
        out.*field = (out.*field).value_or(0) + value;
    }
  }
  if (!out.live_nodes)
    return fail(ErrorKind::protocol,
                "the metric liveness_livenodes is missing: this is not a CockroachDB node, or it has not "
                "joined a cluster yet");
  return out;
}

}  // namespace qw::wire
