#include "probes/signals/round_trip/member_round_trips.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {
namespace {

constexpr MetricFamily kMemberRtt{
    metric::kMemberRttSeconds, MetricType::gauge,
    "Round-trip time from one member of a cluster to another. The source is peer_probe (etcd), coordinates "
    "(Consul's estimate), heartbeat (MongoDB), route_ping (NATS), or mesh for the time between their hosts. "
    "A pair can have both the system's figure and that of the mesh. A target exports at most 100 pairs: "
    "those whose time has risen, and then the most distant ones.",
    "member peer source"};
constexpr MetricFamily kMemberRttBaseline{
    metric::kMemberRttBaselineSeconds, MetricType::gauge,
    "The usual value of quorumwatch_member_rtt_seconds: its maximum in the best two minutes of the last "
    "hour.",
    "member peer source"};
constexpr const MetricFamily* kMemberRttFamilies[] = {&kMemberRtt, &kMemberRttBaseline};

/// All pairs of 64 members.
constexpr std::size_t kMaxKeptPairs = 4096;
constexpr std::size_t kMaxExportedPairs = 100;
/// The slowest regular source measures every 2 minutes, and is read about every 30 s.
constexpr Nanoseconds kMeasurementLifetime = std::chrono::seconds(160);
constexpr Nanoseconds kBaselinePeriod = std::chrono::minutes(2);
constexpr Nanoseconds kBaselineWindow = std::chrono::hours(1);

/// The lowest maximum of any period. A plain minimum would be too low, because a server's moving average
/// starts at 0, and an estimate varies around the true value.
class RttBaseline {
 public:
  void add(Nanoseconds value, SteadyTime now) {
    if (!current_ || now - current_->first >= kBaselinePeriod) {
      // A period that was cut short by an outage may contain only the first values of a restarted server.
      const bool is_complete = current_ && now - current_->last <= kMeasurementLifetime;
      if (is_complete) complete_.push_back(*current_);
      current_ = Period{.first = now, .last = now, .maximum = value};
    }
    current_->last = now;
    current_->maximum = std::max(current_->maximum, value);
    std::erase_if(complete_, [now](const Period& period) { return now - period.last > kBaselineWindow; });
  }

  Nanoseconds value() const {
    if (complete_.empty()) return current_.value_or(Period()).maximum;
    return std::ranges::min(complete_, {}, &Period::maximum).maximum;
  }

 private:
  struct Period {
    SteadyTime first, last;
    Nanoseconds maximum{};
  };
  std::optional<Period> current_;
  std::vector<Period> complete_;
};

struct PairHistory {
  Nanoseconds value{};
  bool is_new = false;  ///< measured in this round
  SteadyTime measured;
  RttBaseline baseline;

  bool is_current(SteadyTime now) const { return now - measured <= kMeasurementLifetime; }
};

/// Member, peer and source.
using PairKey = std::tuple<std::string, std::string, std::string>;

struct CurrentTime {
  MemberPair pair;
  Nanoseconds baseline{};

  bool has_risen() const { return pair.value > (2 * baseline) + std::chrono::milliseconds(5); }
};

/// The times of one pair, from one or two sources.
using CurrentPair = std::span<const CurrentTime>;

/// The baseline changes rarely, so the choice of exported pairs is stable.
auto rank_of_pair(CurrentPair times) {
  const auto& pair = times.front().pair;
  return std::tuple(std::ranges::none_of(times, &CurrentTime::has_risen),
                    -std::ranges::max(times, {}, &CurrentTime::baseline).baseline, pair.member, pair.peer);
}

/// `times` is in order of member and peer.
void export_pairs(std::span<const CurrentTime> times, Samples& out) {
  std::vector<CurrentPair> pairs;
  while (!times.empty()) {
    const auto end = std::ranges::find_if(times, [&first = times.front().pair](const CurrentTime& time) {
      return time.pair.member != first.member || time.pair.peer != first.peer;
    });
    times = times.subspan(pairs.emplace_back(times.begin(), end).size());
  }
  if (pairs.size() > kMaxExportedPairs) {
    std::ranges::nth_element(pairs, pairs.begin() + kMaxExportedPairs, {}, rank_of_pair);
    pairs.resize(kMaxExportedPairs);
    std::ranges::sort(pairs, {}, [](CurrentPair one) { return one.data(); });
  }
  for (const auto one : pairs) {
    for (const auto& [pair, baseline] : one) {
      const Samples::Label labels[]{{"member", pair.member}, {"peer", pair.peer}, {"source", pair.source}};
      out.add(kMemberRtt, seconds(pair.value), labels);
      out.add(kMemberRttBaseline, seconds(baseline), labels);
    }
  }
}

}  // namespace

struct MemberRoundTrips::State {
  std::map<PairKey, PairHistory> histories;
  std::vector<MemberPair> current;
};

MemberRoundTrips::MemberRoundTrips() : state_(std::make_unique<State>()) {}
MemberRoundTrips::~MemberRoundTrips() = default;
MemberRoundTrips::MemberRoundTrips(MemberRoundTrips&&) noexcept = default;
MemberRoundTrips& MemberRoundTrips::operator=(MemberRoundTrips&&) noexcept = default;

void MemberRoundTrips::observe(const Facts& facts) {
  auto& histories = state_->histories;
  for (const auto& trip : facts.member_round_trips) {
    if (trip.member == trip.peer || trip.value < Nanoseconds() || trip.value > kBaselineWindow) continue;
    PairKey key{trip.member, trip.peer, trip.source};
    if (histories.size() >= kMaxKeptPairs && !histories.contains(key)) continue;
    auto& history = histories[std::move(key)];
    history.value = trip.value;
    history.is_new = true;
  }
}

void MemberRoundTrips::keep_only(const MemberNames& members) {
  std::erase_if(state_->histories, [&members](const auto& entry) {
    return !members.contains(std::get<0>(entry.first)) || !members.contains(std::get<1>(entry.first));
  });
}

std::span<const MemberPair> MemberRoundTrips::report(SteadyTime now, Samples& out) {
  auto& [histories, current] = *state_;
  std::erase_if(histories, [now](const auto& entry) {
    return !entry.second.is_new && now - entry.second.measured > kBaselineWindow;
  });

  std::vector<CurrentTime> times;
  for (auto& [key, history] : histories) {
    if (std::exchange(history.is_new, false)) {
      history.measured = now;
      history.baseline.add(history.value, now);
    }
    if (!history.is_current(now)) continue;
    const auto& [member, peer, source] = key;
    times.push_back({.pair = {.member = member, .peer = peer, .source = source, .value = history.value},
                     .baseline = history.baseline.value()});
  }

  current.clear();
  for (const auto& time : times) current.push_back(time.pair);
  export_pairs(times, out);
  return current;
}

std::span<const MetricFamily* const> MemberRoundTrips::families() {
  return kMemberRttFamilies;
}

}  // namespace qw::signals
