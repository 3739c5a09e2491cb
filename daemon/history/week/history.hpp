#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "daemon/core/base/time.hpp"
#include "daemon/core/model/machines.hpp"
#include "daemon/core/model/signal_values.hpp"
#include "daemon/core/series/store.hpp"

namespace qw::status {

/// The last 30 minutes of each host and target, in slots that keep the worst value seen. It is separate from
/// the store, whose retention depends on the rules and whose size grows with the number of series.
struct History {
  static constexpr Nanoseconds kSampleEvery = std::chrono::seconds(5);
  static constexpr Nanoseconds kSlot = std::chrono::seconds(15);
  static constexpr std::size_t kSlots = 120;
  /// The trends of the six signals cover 15 minutes, as the alerts about elections do.
  static constexpr std::size_t kTrendSlots = 60;
  /// Each takes less than 3 kB.
  static constexpr std::size_t kMaxHosts = 2000, kMaxTargets = 1000;
  /// Less than any measured value.
  static constexpr float kUnknown = -1;

  /// How many of a host's members responded. Later values are worse.
  enum class Reach : std::uint8_t { unknown, all, some, none };
  /// How many members of a cluster were leader. Later values are worse.
  enum class Leaders : std::uint8_t { unknown, one, none, several };
  struct Leader {
    Leaders count = Leaders::unknown;
    std::uint8_t name = 0;  ///< an index into Target::leader_names if there is one leader
    bool operator==(const Leader&) const = default;
  };

  /// The newest slot is last.
  template <class Value>
  using Slots = std::array<Value, kSlots>;
  using Values = Slots<float>;
  using SignalTrend = std::array<float, kTrendSlots>;

  struct Host {
    Host();
    Slots<Reach> reach{};
    Values rtt_seconds, loss_ratio;
  };
  struct Target {
    Target();
    /// `none` during an outage by the verdict, and `unknown` while the daemon cannot see the target.
    Slots<Reach> service{};
    std::optional<SteadyTime> suspected;  ///< the end of the slot in which an unconfirmed outage began
    Slots<Leader> leader{};
    std::vector<std::string> leader_names;
    Values lag_seconds;  ///< of the slowest replica or consumer
    /// By SignalId. The slots of elections have the number of new ones, and those of clocks have no sign.
    std::array<SignalTrend, kSignalCount> signals{};
    std::optional<double> elections;  ///< the last known total
  };

  SteadyTime began;  ///< the first sample
  SteadyTime end;    ///< of the newest slot
  std::map<std::string, Host, std::less<>> hosts;
  std::map<TargetId, Target> targets;
  bool truncated = false;  ///< the last sample had hosts or targets beyond the limits
};
using HistoryPtr = std::shared_ptr<const History>;

/// `before`, which may be null, with the snapshot added as the sample at `now`.
History with_sample(const History* before, const store::Snapshot& snapshot, SteadyTime now,
                    const Machines& machines = {});

}  // namespace qw::status
