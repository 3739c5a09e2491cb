#pragma once
#include "daemon/core/base/time.hpp"

namespace qw::probes {

/// Keeps a member that hangs from using up the time for the service checks of the other members.
class CheckReserve {
 public:
  /// Members get all of the time unless one of them used it up in the previous round.
  SteadyTime members_deadline(SteadyTime now, SteadyTime deadline) const {
    return had_timeout_ ? deadline - (deadline - now) / 4 : deadline;
  }
  void observe(SteadyTime finished, SteadyTime deadline) { had_timeout_ = finished >= deadline; }

 private:
  bool had_timeout_ = false;
};

}  // namespace qw::probes
