#pragma once
#include "probes/common/members/member_probe.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_status.hpp"

namespace qw::probes {

std::span<const MetricFamily* const> pacemaker_families();

/// The facts in what nodes believe. Only a node's word about itself is a claim: in a cut it shows the
/// resources of a lost node until that is fenced. No I/O.
class PacemakerCluster {
 public:
  /// Members have the names of their nodes.
  Facts read(std::span<const Answer<wire::PacemakerStatus>> answers);

 private:
  static void add_claims(const Answer<wire::PacemakerStatus>& answer, Facts& into);
  void add_takeovers(const wire::PacemakerStatus& said, Facts& into);

  std::map<std::string, std::map<std::string, std::string>> ran_on_;  ///< by who saw it, and resource
};

}  // namespace qw::probes
