#pragma once
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "probes/common/service/check_result.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Declares `write_check`. `write` completes the sentence "Verifies writes by ...", and `keys` declares the
/// keys of its mapping.
bool write_check_field(config::Fields& fields, std::string_view write,
                       const std::function<void(config::Fields&)>& keys = {});

/// As write_check_field(), and declares the target's `failover_time`.
bool write_check_and_failover_fields(config::Fields& fields, std::string_view write,
                                     Nanoseconds& failover_time);

/// Where a system's clients send their writes. signals::WriteGate decides whether the check may do the same.
struct WriteRoute {
  enum class Kind : std::uint8_t { leader, shard_leaders, leader_or, any_of, standalone, none };
  Kind kind = Kind::leader;
  std::vector<std::string> members = {};
  CheckResult why_not = {};

  static WriteRoute leader() { return {}; }
  /// To the leader of every scope.
  static WriteRoute shard_leaders() { return {.kind = Kind::shard_leaders}; }
  /// To the leader, or else through members that forward writes to it. Results name the leader.
  static WriteRoute leader_or(std::vector<std::string> members) {
    return {.kind = Kind::leader_or, .members = std::move(members)};
  }
  /// Through any of these members. Results name no member.
  static WriteRoute any_of(std::vector<std::string> members) {
    return {.kind = Kind::any_of, .members = std::move(members)};
  }
  /// To a server that has no role because it is not replicated.
  static WriteRoute standalone(std::string member) {
    return {.kind = Kind::standalone, .members = {std::move(member)}};
  }
  /// Nowhere, for a reason that only the system's probe knows.
  static WriteRoute none(CheckResult why_not) { return {.kind = Kind::none, .why_not = std::move(why_not)}; }
};

/// Writes once in each round where the gate allows it, and confirms a failure as a client would (WritePath).
/// Its connections and outstanding writes outlast the probe, but not a change of the target's secrets.
class WriteCheck {
 public:
  /// Writes over one connection, never twice at a time. The function and its task may outlive the probe, and
  /// a cancelled task outlives the function, so each must own all that it touches. Bind a coroutine function
  /// to shared pointers; a lambda that is itself a coroutine does not keep its captures.
  using Write = std::function<Task<CheckResult>(SteadyTime deadline)>;
  /// Returns a Write with a new connection of its own, which the first write opens. Only called during run().
  using Connect = std::function<Write(const std::string& member)>;

  WriteCheck(const ProbeContext& context, bool enabled);

  bool is_enabled() const { return state_ != nullptr; }
  /// Whether the check holds a connection to the member.
  bool uses(std::string_view member) const;
  /// Call it once in each round, when `into` has the poll's other facts, even if the check is disabled or no
  /// member has responded.
  Task<void> run(WriteRoute route, Connect connect, Facts& into, SteadyTime deadline);

 private:
  class State;
  std::shared_ptr<State> state_;
  std::uint64_t secrets_fingerprint_;
};

}  // namespace qw::probes
