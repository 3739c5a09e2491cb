#pragma once
#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "probes/target.hpp"
#include "tests/integration/alerts.hpp"
#include "tests/support/cpp/on_call.hpp"
#include "tests/support/cpp/round_values.hpp"

/// What the tests against real servers share.
namespace qw::probes {

/// How long a test waits for a state. Tests run side by side on a busy machine, so this only ends a test that
/// has failed. QW_PATIENCE sets it in seconds (default 90).
Nanoseconds patience();

/// The timeout of a round where no server is frozen, so that a slow reply is not taken for a missing one.
inline constexpr Nanoseconds kLongTimeout = std::chrono::seconds(10);

/// Runs a command and returns what it printed.
std::string shell(const std::string& command);

/// The target that the daemon makes of `{system: ..., name: lab, OPTIONS}` in a file of `folder`. Errors:
/// what is wrong with the options.
Result<std::unique_ptr<Target>> make_target(const ProbeKind& kind, const std::string& options,
                                            const ProbeContext& context,
                                            const std::filesystem::path& folder = "/tmp");

/// A target as the daemon makes it from its configuration; each round is measured when it is asked for.
class WatchedTarget {
 public:
  struct Pace {
    Nanoseconds interval;
    Nanoseconds timeout;
  };
  /// Throws where make_target() fails: the test is wrong.
  WatchedTarget(const ProbeKind& kind, const std::string& options, Pace pace,
                const std::filesystem::path& folder = "/tmp");

  /// The next round, on a grid of the interval.
  Round round();
  /// The first round that is as wanted, or the last one within the limit, which fails the test.
  Round until(const std::function<bool(const Round&)>& wanted, Nanoseconds limit = patience());
  /// For a value that also changes by itself: waits for a round before and after which `read` returns the
  /// same value, and returns that round and the value.
  std::pair<Round, std::int64_t> until_unchanged(const std::function<std::int64_t()>& read);
  /// For the rounds from now on: a short one while a server is frozen.
  void set_timeout(Nanoseconds timeout) { pace_.timeout = timeout; }
  /// Whom the shipped rules have paged so far.
  const test::OnCall& on_call() const { return *on_call_; }
  test::OnCall& on_call() { return *on_call_; }
  /// Drops the alerts, history and templates that the rules keep, for tests that measure the heap.
  void reset_on_call() { on_call_.emplace(test::OnCall::Rules::own); }

 private:
  Task<void> measure(std::optional<Round>& into);

  Pace pace_;
  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  std::unique_ptr<Target> target_;
  SteadyTime due_{};
  std::optional<test::OnCall> on_call_{std::in_place};
  async::TaskGroup tasks_;
};

/// Why nobody or somebody did not answer, in one text.
std::string reasons_in(const Round& round);

/// With QW_RECORD_TRACES=DIR: appends the round to the running test's file there
/// (tests/replay/traces/README.md).
void record(const Round& round);

}  // namespace qw::probes
