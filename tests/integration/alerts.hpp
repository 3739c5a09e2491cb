#pragma once
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <source_location>
#include <string_view>
#include <vector>

#include "daemon/core/model/round.hpp"
#include "tests/support/cpp/on_call.hpp"

/// Assertions on the shipped alerts. A pending alert counts: the rule tests prove that it fires after its
/// `for:` period. `Watcher` is WatchedTarget, or anything else with until() and on_call().
namespace qw::probes {

/// An alert that a phase without faults may raise, and why.
struct Allowed {
  std::string_view alert;
  std::string_view reason;
};

/// Other tests share the CPU, so replies really are late, compared with the lab's short election timeouts.
inline constexpr Allowed kAlwaysAllowed[] = {{"QuorumwatchElectionMarginLow", "busy machine"},
                                             {"QuorumwatchHeartbeatMarginLow", "busy machine"},
                                             {"QuorumwatchHeadroomLow", "the machine's own disk"},
                                             {"QuorumwatchRoundTripSlow", "busy machine"}};

inline test::OnCall::Names without(test::OnCall::Names alerts, const std::vector<Allowed>& allowed) {
  for (const auto& exception : allowed) alerts.erase(std::string(exception.alert));
  for (const auto& exception : kAlwaysAllowed) alerts.erase(std::string(exception.alert));
  return alerts;
}

/// Waits for a round after which the alert is pending or firing.
template <class Watcher>
Round expect_alert(Watcher& watcher, std::string_view alert,
                   std::source_location at = std::source_location::current()) {
  const ::testing::ScopedTrace trace(at.file_name(), static_cast<int>(at.line()), alert);
  return watcher.until([&](const Round&) { return watcher.on_call().active().contains(alert); });
}

/// Waits for three rounds in a row with no alert pending or firing. An alert that is pending for a moment, as
/// after one slow reply, never fires; one that stays pending would, and fails the test.
template <class Watcher>
void expect_resolved(Watcher& watcher, const std::vector<Allowed>& allowed = {},
                     std::source_location at = std::source_location::current()) {
  const ::testing::ScopedTrace trace(at.file_name(), static_cast<int>(at.line()), "no alert is active");
  int quiet = 0;
  watcher.until([&](const Round&) {
    quiet = without(watcher.on_call().active(), allowed).empty() ? quiet + 1 : 0;
    return quiet == 3;
  });
}

/// The end of a healthy phase: no alert has fired so far, and none is pending.
template <class Watcher>
void expect_quiet(Watcher& watcher, const std::vector<Allowed>& allowed = {},
                  std::source_location at = std::source_location::current()) {
  expect_resolved(watcher, allowed, at);
  if (const auto fired = without(watcher.on_call().fired(), allowed); !fired.empty())
    ADD_FAILURE_AT(at.file_name(), static_cast<int>(at.line()))
        << fmt::format("fired: {}", fmt::join(fired, ", "));
}

}  // namespace qw::probes
