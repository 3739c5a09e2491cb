#pragma once
#include <vector>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric.hpp"

namespace qw::probes {

/// Makes the node of a member's Pod its `host`, as if the configuration's `hosts` listed it.
class PodHosts {
 public:
  void observe(const std::vector<MemberPod>& pods);
  /// `configured` with those hosts. It is the same object until either changes.
  const TuningPtr& apply(const TuningPtr& configured);

 private:
  std::vector<MemberPod> pods_;
  bool outdated_ = false;
  TuningPtr configured_, result_;
};

}  // namespace qw::probes
