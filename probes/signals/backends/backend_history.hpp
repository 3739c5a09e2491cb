#pragma once
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// One backend of one proxy, across rounds.
class BackendHistory {
 public:
  void evaluate(const ProxyBackend& backend, std::vector<Reading>& out);

 private:
  using Servers = std::vector<BackendServer>;
  /// A value derived from counters, which is updated when they have grown enough since `before`.
  struct Ratio {
    Servers before;
    SteadyTime taken;
    std::optional<double> value;
    std::string server;
  };
  void count_servers(const ProxyBackend& backend, std::vector<Reading>& out);
  void weigh_load(const ProxyBackend& backend, SteadyTime now);
  void weigh_failures(const Servers& servers, SteadyTime now);
  void weigh_outage(const Servers& servers, SteadyTime now);

  std::uint32_t most_up_ = 0;
  std::ptrdiff_t disabled_while_serving_ = 0;
  bool used_ = false;
  Ratio load_, failures_, outage_;
};

}  // namespace qw::signals
