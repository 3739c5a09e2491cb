#pragma once
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"

namespace qw::probes {

/// What one read or write of a check came to. Reasons must not contain secrets.
struct CheckResult {
  ServiceOutcome outcome = ServiceOutcome::succeeded;
  std::string reason = {};
  GapReason gap = GapReason::none;  ///< why a skipped check cannot run; none if that needs no fix
  DiskFault disk = DiskFault::none;
  bool deliberate = false;     ///< the skip never becomes a gap
  bool of_connection = false;  ///< the gap is a failed connection or login, which an outage can cause too

  static CheckResult succeeded() { return {}; }
  /// The server declined because of its own state, and no failover will change that.
  static CheckResult refused(std::string reason);
  /// A refusal whose error code means that the disk is full.
  static CheckResult disk_full(std::string reason);
  /// The server did not do the work, as it would not during a failover.
  static CheckResult unavailable(std::string reason);
  /// The result says nothing about clients, for example because the member has just become a replica. A
  /// write check that stays skipped is a gap.
  static CheckResult skipped(std::string reason);
  /// The check is not meant to run in this topology, such as a standby cluster. Shown without an alert.
  static CheckResult not_applicable(std::string reason);
  /// With the current setup, a write would harm the cluster. This is a gap.
  static CheckResult harmful(std::string_view evidence, std::string_view correction);
  /// The account or the check's object is not set up. `reason` includes the fix.
  static CheckResult impossible(GapReason gap, std::string reason);
  /// For an error without a meaning of its own in the system: a failed login, handshake or reply is the
  /// daemon's problem, and a timeout or a lost connection is the clients' too.
  static CheckResult from(const Error& error);
};

/// A member's own statement that it refuses the operation. Report it in every round in which it holds.
ServiceResult reported_refusal(std::string member, RequestTimes times, Operation operation, bool essential,
                               std::string reason);

/// States on the target's page that the operation is not verified, without an alert.
ServiceResult not_verified(Operation operation, std::string reason, std::string member = {});

}  // namespace qw::probes
