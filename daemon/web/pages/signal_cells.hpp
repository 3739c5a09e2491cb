#pragma once
#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/model/signal_values.hpp"
#include "daemon/history/week/history.hpp"
#include "daemon/web/pages/problems.hpp"

/// What the table of signals shows for one target.
namespace qw::status {

/// By SignalId.
inline constexpr std::array<std::string_view, kSignalCount> kSignalTitles{
    "leader elections", "split brain", "replication lag", "consumer lag", "round-trip time", "clock skew"};

struct SignalCell {
  enum class State : std::uint8_t { blank, not_measured, unknown, measured };

  State state = State::blank;
  /// Of the worst problem or firing alert about this signal. The table applies no threshold of its own.
  journal::Severity severity = journal::Severity::info;
  std::string value = {};
  std::string note = {};     ///< what has the worst value
  std::string problem = {};  ///< with its subject, unless `note` names that
  std::string advice = {};   ///< how to measure the signal, or the rest of it
  const History::SignalTrend* trend = nullptr;
};
using SignalCells = std::array<SignalCell, kSignalCount>;

/// `problem` is null for a healthy target. `with_clocks` is the result of hosts_with_clocks().
SignalCells signal_cells(const View& view, const Round& round, const SignalValues& values,
                         const TargetProblems* problem, const HostSet& with_clocks);

}  // namespace qw::status
