#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"

/// Facts about what could stop a cluster that works now (see facts.hpp).
namespace qw {

/// Whether a member can do its part in a Requirement.
enum class Readiness : std::uint8_t {
  /// Decided by the other facts: the member must respond, and if it has a claim or a position in the
  /// requirement's scope, it must follow the leader and have reached the leader's previous position.
  derived,
  ready,    ///< the cluster reports that it is in sync; it still does not count if its own probe failed
  behind,   ///< it may be running, but does not count yet
  down,     ///< the cluster reports that it takes no part, so stopping it changes nothing
  unknown,  ///< its state is not visible
};

struct RequiredMember {
  std::string member;
  Readiness readiness = Readiness::derived;
  unsigned weight = 1;
  auto operator<=>(const RequiredMember&) const = default;
};

/// The result of a Requirement that is not met.
enum class IfUnmet : std::uint8_t {
  harm,     ///< an outage, or a loss of data beyond what a failover announces
  unknown,  ///< the result cannot be predicted; `consequence` says why, and a `remedy` marks it as permanent
  notice,   ///< the stop is allowed, and `consequence` is shown: a pause, or less durable writes
};

enum class Takeover : std::uint8_t { none, lossless, asynchronous };

/// "At least `needed` of `members` must remain."
struct Requirement {
  std::string risk = {};  ///< its name in a waiver, from risk_names.hpp
  std::string scope = {};
  /// Every member that would count if it were healthy, including those that are down.
  std::vector<RequiredMember> members = {};
  /// A sum of weights. With no members and no trigger, the requirement is unmet for every host of the target.
  unsigned needed = 1;
  std::string trigger = {};  ///< if set, the requirement applies only when this member stops
  IfUnmet if_unmet = IfUnmet::harm;
  std::string consequence = {};  ///< a clause without changing numbers: "commits would hang"
  std::string remedy = {};       ///< for a lasting weakness: "add a second synchronous standby"
  /// Unless `none`, one of `members` replaces `trigger`, or the scope's leader if there is no trigger.
  Takeover takeover = Takeover::none;
  bool redundant = true;  ///< false if redundancy was never intended: a single copy, or manual failover
  /// If set, this other target must survive instead of `members`.
  std::string store_system = {}, store_target = {};
  unsigned more_scopes = 0;  ///< how many other scopes have the same requirement
  /// When the request for its data was sent, if that was before this round, as for a cached listing.
  std::optional<SteadyTime> as_of = std::nullopt;
  /// How long the takeover may last, if that differs from Traits::failover_time.
  std::optional<Nanoseconds> pause = std::nullopt;
  auto operator<=>(const Requirement&) const = default;
};

/// A setting that can lose or corrupt data. It is listed, and raises no alert.
struct RiskySetting {
  std::string setting;  ///< a fixed word: "unclean.leader.election.enable"
  std::string text;     ///< where it is set, the risk and the fix, without changing numbers
  bool operator==(const RiskySetting&) const = default;
};

/// The use of a resource whose exhaustion stops the member.
struct Headroom {
  std::string member;
  std::string resource;  ///< a fixed word: "transaction_ids", "quota", "connections", "disk"
  double used = 0;
  double limit = 0;
  std::string detail = {};  ///< which database or file system
};

}  // namespace qw
