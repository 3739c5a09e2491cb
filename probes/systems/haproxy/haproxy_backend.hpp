#pragma once
#include "probes/common/readings.hpp"
#include "probes/systems/haproxy/wire/haproxy_stats.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> haproxy_families();

/// One backend of one proxy from look to look. No I/O.
class HaproxyBackend {
 public:
  /// `expect` as it is configured.
  void add(const wire::HaproxyBackend& said, std::string_view expect, SteadyTime now, const Readings& out);

 private:
  using Servers = std::vector<wire::HaproxyServer>;
  /// A ratio of counters, which is taken when enough has happened since the one before.
  struct Ratio {
    Servers before;
    SteadyTime taken;
    std::optional<double> value;
    std::string server;
  };
  void weigh_load(const wire::HaproxyBackend& said, SteadyTime now);
  void weigh_failures(const Servers& servers, SteadyTime now);

  std::ptrdiff_t most_up_ = 0;
  bool used_ = false;
  Ratio load_, failures_;
};

}  // namespace qw::probes
