#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "probes/common/background_job.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Opens a new connection to each member now and then, because a connection limit, a lack of file descriptors
/// or a firewall does not affect the probe's own connection. A failure is reported as refused reads.
class ConnectionCheck {
 public:
  /// Connects, completes the handshake and disconnects. Its task may outlive the probe, so bind a coroutine
  /// function to shared pointers.
  using Attempt = std::function<Task<Result<void>>(SteadyTime deadline)>;
  /// Called once for a member. Returns an empty Attempt if the member is not to be checked.
  using Prepare = std::function<Attempt(const std::string& member)>;
  /// Whether clients need this very member.
  using IsEssential = std::function<bool(const Facts& facts, const std::string& member)>;
  static bool is_leader(const Facts& facts, const std::string& member);

  /// Both must pass between two attempts. The rounds bound the check's share of the load on the server.
  struct Pace {
    Nanoseconds pause;
    unsigned rounds;
    bool starts_early = false;  ///< one more attempt follows the first contact
  };
  /// A connection is costly if it needs TLS or a password hash, or if the server logs it.
  static constexpr Pace pace(bool is_costly) {
    return is_costly ? Pace{std::chrono::minutes(3), 36} : Pace{std::chrono::seconds(30), 6};
  }

  /// Without `is_essential`, clients can use any member.
  ConnectionCheck(const ProbeContext& context, Pace pace, IsEssential is_essential = {});

  /// Call it last in each round. It waits only briefly, and a later round reports a slow attempt.
  Task<void> run(Prepare prepare, Facts& into, SteadyTime deadline);
  /// Whether an attempt succeeded in the last round, so that the probe can risk replacing its connection.
  bool has_connected(const std::string& member) const;

 private:
  struct Outcome {
    Result<void> result = {};
    bool was_delayed = false;  ///< the daemon itself did not run for much of the attempt
    bool ended_early = false;  ///< before its deadline
  };
  struct Member {
    Attempt attempt = {};
    std::unique_ptr<BackgroundJob> job = nullptr;
    std::shared_ptr<Outcome> outcome = std::make_shared<Outcome>();
    Result<void> result = {};  ///< of the last attempt that counted
    /// Since when every attempt has had a timeout that the daemon's own delay can explain.
    std::optional<SteadyTime> delayed_since = {};
    SteadyTime attempted = {};
    SteadyTime suspect_until = {};  ///< its own block has begun or ended recently
    unsigned rounds = 0;            ///< since the last attempt
    unsigned failures = 0;          ///< consecutive ones that affect other clients too
    bool has_connected = false;

    bool is_blocked() const;
  };
  static Task<void> measure(Task<Result<void>> attempt, SteadyTime deadline, asio::any_io_executor executor,
                            const Clock* clock, std::shared_ptr<Outcome> into);
  void start(Member& member, SteadyTime deadline);
  bool is_due(const Member& member, SteadyTime now) const;
  void collect(Member& member);
  void report(const std::string& name, const Member& member, Facts& into) const;

  asio::any_io_executor executor_;
  const Clock* clock_;
  Pace pace_;
  IsEssential is_essential_;
  std::map<std::string, Member> members_;  ///< those that responded in the last round
  SteadyTime watched_until_;               ///< all members are checked in each round until then
};

}  // namespace qw::probes
