#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/metric.hpp"

/// The references that the program prints as Markdown. tests/e2e/docs/generate splits them into the pages of
/// docs/, and relies on their headings.
namespace qw {

/// `quorumwatch reference`: every configuration key.
std::string print_configuration();
/// `quorumwatch metrics`: every family, by where it comes from.
std::string print_metrics();
/// Every family that the daemon can export, of whatever kind of target.
std::vector<MetricFamily> all_families();
/// `quorumwatch probes`: each system and the requests that its probe sends.
std::string print_probes();
/// `quorumwatch probes NAME`: the page of a system. `name` may also be a product that the system covers, such
/// as "MariaDB". The error for an unknown name suggests the nearest one.
Result<std::string> print_probe(std::string_view name);

}  // namespace qw
