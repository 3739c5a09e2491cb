#pragma once
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "probes/common/service/check_result.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Declares `write_check`. `write` completes the sentence "Verifies writes by ...", and `keys` declares the
/// keys of its mapping.
bool write_check_field(config::Fields& fields, std::string_view write,
                       const std::function<void(config::Fields&)>& keys = {});

/// Writes once in each round. A write that does not end within its round continues in the background, and
/// its member gets no other write until then. A write to a leader is only cancelled after five minutes, or
/// when the member is no longer one to write to.
class WriteCheck {
 public:
  /// The task may outlive the probe, so it must own all that it touches. Bind a coroutine function to shared
  /// pointers; a lambda that is itself a coroutine does not keep its captures.
  using Write = std::function<Task<CheckResult>(std::string member, SteadyTime deadline)>;
  enum class Path : std::uint8_t {
    leader,  ///< each member is the only one that accepts its writes
    /// Any member can coordinate a write. The check uses one until a write fails, and then the next. Its
    /// results name no member.
    any_member,
  };

  /// Use make(): a write stays outstanding when the probe is replaced.
  WriteCheck(const ProbeContext& context, bool enabled, Path path);
  static std::shared_ptr<WriteCheck> make(const ProbeContext& context, bool enabled,
                                          Path path = Path::leader);
  ~WriteCheck();
  WriteCheck(const WriteCheck&) = delete;
  WriteCheck& operator=(const WriteCheck&) = delete;

  bool is_enabled() const { return enabled_; }
  /// Call it once in each round, as the last step, even if the check is disabled or `members` is empty
  /// because leadership is in doubt.
  Task<void> run(std::vector<std::string> members, const Write& write, Facts& into, SteadyTime deadline);
  /// run() for signals::agreed_leader() of the claims and traits in `into`.
  Task<void> run_on_leader(const Write& write, Facts& into, SteadyTime deadline);

 private:
  struct Job;
  static Task<void> complete(std::shared_ptr<Job> job, Task<CheckResult> write, const Clock* clock);
  std::shared_ptr<Job> start(const std::string& member, const Write& write) const;
  std::string choose(const std::vector<std::string>& members);
  /// Returns whether the member is ready for the next write.
  bool report(const std::string& member, const Job& job, Facts& into);

  asio::any_io_executor executor_;
  const Clock* clock_;
  bool enabled_;
  Path path_;
  std::map<std::string, std::shared_ptr<Job>> jobs_;  ///< by member
  std::string coordinator_;
  bool has_failed_ = false;  ///< the last write that ended
};

}  // namespace qw::probes
