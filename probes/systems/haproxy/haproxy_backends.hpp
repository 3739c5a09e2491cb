#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "config/fields.hpp"
#include "daemon/core/base/pattern.hpp"
#include "daemon/core/model/facts.hpp"
#include "probes/systems/haproxy/wire/haproxy_stats.hpp"

/// The `backends` key, and the conversion of HAProxy's statistics into facts.
namespace qw::probes {

struct BackendExpectations {
  std::map<std::string, BackendExpectation> by_name;
  std::vector<std::pair<Pattern, BackendExpectation>> by_pattern;

  /// A name takes precedence over the patterns, of which the first match wins.
  BackendExpectation of(const std::string& backend) const;
};
BackendExpectations read_backend_expectations(config::Fields& fields);

Balancing balancing_of(const wire::HaproxyBackend& backend);
std::vector<BackendServer> servers_of(const wire::HaproxyBackend& backend);

/// Completes `used` and `most_up` of the backends from `stored`, and updates it for the next round.
void remember_capacities(Facts& facts, std::map<std::string, std::string>& stored);

}  // namespace qw::probes
