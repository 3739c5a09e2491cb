#include "daemon/history/week/history.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>
#include <utility>

#include "daemon/alerting/health/problem.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::status {
namespace {

using Leaders = History::Leaders;
using Reach = History::Reach;

/// One host, across all targets of a snapshot.
struct HostSample {
  bool any_up = false, any_down = false;
  std::optional<double> rtt, loss;
};
using HostSamples = std::map<std::string_view, HostSample>;

/// The values of quorumwatch_health, by impact.
struct VerdictLevels {
  static constexpr double kConfirmed = 2;
  double outage = 0, data = 0, blind = 0;
};
using LevelsByTarget = std::map<std::pair<std::string_view, std::string_view>, VerdictLevels>;

/// An override that lowers an alert also lowers quorumwatch_health, but the cluster still has the outage.
void add_lowered_problems(const Round& verdict, LevelsByTarget& into) {
  for (const auto& [series, value] : verdict.samples) {
    if (series->family->name != metric::kProblem) continue;
    const auto& labels = series->labels;
    const auto* const code = health::find_code(labels.get("code"));
    if (code == nullptr || code->is_measured()) continue;
    auto& levels = into[{labels.get("system"), labels.get("target")}];
    if (levels.blind > 0) continue;
    if (code->impact == health::Impact::outage) levels.outage = std::max(levels.outage, value);
    if (code->impact == health::Impact::data) levels.data = std::max(levels.data, value);
  }
}

LevelsByTarget read_verdicts(const store::Snapshot& snapshot) {
  LevelsByTarget out;
  for (const auto& round : snapshot.derived) {
    for (const auto& [series, value] : round->samples) {
      if (value == 0 || series->family->name != metric::kHealth) continue;
      const auto& labels = series->labels;
      auto& levels = out[{labels.get("system"), labels.get("target")}];
      const auto impact = labels.get("impact");
      if (impact == "outage") levels.outage = value;
      if (impact == "data") levels.data = value;
      if (impact == "blind") levels.blind = value;
    }
    add_lowered_problems(*round, out);
  }
  return out;
}

struct TargetSample {
  Reach service = Reach::all;
  Leaders leaders = Leaders::unknown;
  std::string_view leader;
  std::optional<double> lag;
};

template <class Value, std::size_t Size>
void shift(std::array<Value, Size>& slots, std::size_t by, Value empty) {
  const auto kept =
      std::shift_left(slots.begin(), slots.end(), static_cast<std::ptrdiff_t>(std::min(by, Size)));
  std::fill(kept, slots.end(), empty);
}

template <class Value>
bool is_all(const History::Slots<Value>& slots, Value value) {
  return std::ranges::all_of(slots, [value](Value slot) { return slot == value; });
}

/// Moves on by so many slots, and forgets what has no data left.
void advance(History& history, std::size_t by) {
  for (auto& [name, host] : history.hosts) {
    shift(host.reach, by, Reach::unknown);
    shift(host.rtt_seconds, by, History::kUnknown);
    shift(host.loss_ratio, by, History::kUnknown);
  }
  for (auto& [id, target] : history.targets) {
    shift(target.service, by, Reach::unknown);
    shift(target.leader, by, History::Leader());
    shift(target.lag_seconds, by, History::kUnknown);
    for (auto& trend : target.signals) shift(trend, by, History::kUnknown);
  }
  std::erase_if(history.hosts, [](const auto& entry) { return is_all(entry.second.reach, Reach::unknown); });
  std::erase_if(history.targets,
                [](const auto& entry) { return is_all(entry.second.service, Reach::unknown); });
}

void keep_largest(std::optional<double>& kept, double value) {
  kept = std::max(kept.value_or(value), value);
}

template <std::size_t Size>
void add_value(std::array<float, Size>& values, const std::optional<double>& value) {
  constexpr double kLargest = 1e30;
  if (value) values.back() = std::max(values.back(), static_cast<float>(std::clamp(*value, 0.0, kLargest)));
}

TargetSample read_round(const Round& round, const Machines& machines, HostSamples& hosts) {
  TargetSample out;
  if (!round.success) out.service = Reach::none;
  for (const auto& [series, value] : round.samples) {
    if (!std::isfinite(value)) continue;
    const auto family = series->family->name;
    const auto& labels = series->labels;
    const auto host = [&]() -> HostSample& {
      return hosts[machines.name_of(machine_of(round.tuning.get(), labels.get("member")))];
    };
    const auto cluster_has = [&](Leaders leaders) {
      if (labels.get("scope").empty()) out.leaders = std::max(out.leaders, leaders);
    };
    if (family == metric::kMemberUp) {
      (value == 1 ? host().any_up : host().any_down) = true;
      if (value == 0) out.service = std::max(out.service, Reach::some);
    } else if (family == metric::kServiceUp && value == 0) {
      out.service = std::max(out.service, Reach::some);
    } else if (family == metric::kRttSeconds) {
      // The fastest method includes the least processing time, so it is closest to the network's latency.
      auto& rtt = host().rtt;
      rtt = std::min(rtt.value_or(value), value);
    } else if (family == metric::kRttLossRatio) {
      keep_largest(host().loss, value);
    } else if (family == metric::kReplicationLagSeconds || family == metric::kConsumerLagSeconds) {
      keep_largest(out.lag, value);
    } else if (family == metric::kLeaderClaim && value == 1 && labels.get("scope").empty()) {
      cluster_has(Leaders::one);
      out.leader = labels.get("member");
    } else if (family == metric::kLeaders && value > 1) {
      cluster_has(Leaders::several);
    } else if (family == metric::kLeaderAbsentSeconds && value > 0) {
      cluster_has(Leaders::none);
    }
  }
  return out;
}

/// Reuses the index of a name that no slot refers to, so there are never more names than slots.
std::uint8_t index_of(std::string name, History::Target& target) {
  auto& names = target.leader_names;
  auto index = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
  if (index < names.size()) return static_cast<std::uint8_t>(index);
  for (index = 0; index < names.size(); ++index) {
    const History::Leader leader{.count = Leaders::one, .name = static_cast<std::uint8_t>(index)};
    if (std::ranges::find(target.leader, leader) == target.leader.end()) break;
  }
  names.resize(std::max(names.size(), index + 1));
  names[index] = std::move(name);
  return static_cast<std::uint8_t>(index);
}

/// Null if the key is new and the map is full.
template <class Map>
typename Map::mapped_type* find_or_add(Map& map, const typename Map::key_type& key, std::size_t most) {
  return map.size() < most || map.contains(key) ? &map[key] : nullptr;
}

/// `probed` is what the probe round alone shows.
Reach availability(Reach probed, const VerdictLevels& verdict) {
  if (verdict.outage == VerdictLevels::kConfirmed) return Reach::none;
  if (probed == Reach::none) return verdict.blind > 0 ? Reach::unknown : Reach::none;
  return verdict.outage > 0 || verdict.data == VerdictLevels::kConfirmed ? Reach::some : probed;
}

/// A confirmed outage includes the time that the verdict waited for it.
void backdate_outage(History::Target& target, double level, SteadyTime end) {
  const auto since = std::exchange(target.suspected, std::nullopt).value_or(end);
  if (level == VerdictLevels::kConfirmed) {
    const auto slots = std::clamp<std::int64_t>(((end - since) / History::kSlot) + 1, 1, History::kSlots);
    std::replace(target.service.end() - slots, target.service.end(), Reach::some, Reach::none);
  } else if (level > 0) {
    target.suspected = since;
  }
}

void add_signals(History::Target& target, const SignalValues& values) {
  for (std::size_t i = 0; i < kSignalCount; ++i) {
    if (!values[i]) continue;
    auto& trend = target.signals[i];
    auto value = std::abs(values[i].value) - values[i].error;
    if (static_cast<SignalId>(i) == SignalId::leader_elections) {
      const auto before = std::exchange(target.elections, value).value_or(value);
      value = std::max(static_cast<double>(trend.back()), 0.0) + std::max(value - before, 0.0);
    }
    add_value(trend, value);
  }
}

void add_target(History& history, const TargetId& id, const TargetSample& sample, const SignalValues& values,
                const VerdictLevels& verdict) {
  auto* target = find_or_add(history.targets, id, History::kMaxTargets);
  if (target == nullptr) {
    history.truncated = true;
    return;
  }
  target->service.back() = std::max(target->service.back(), availability(sample.service, verdict));
  backdate_outage(*target, verdict.outage, history.end);
  add_value(target->lag_seconds, sample.lag);
  add_signals(*target, values);
  if (sample.leaders < target->leader.back().count) return;
  History::Leader leader{.count = sample.leaders};
  if (sample.leaders == Leaders::one) leader.name = index_of(std::string(sample.leader), *target);
  target->leader.back() = leader;
}

void add_host(History& history, std::string_view name, const HostSample& sample) {
  if (name.empty() || (!sample.any_up && !sample.any_down)) return;
  auto* host = find_or_add(history.hosts, std::string(name), History::kMaxHosts);
  if (host == nullptr) {
    history.truncated = true;
    return;
  }
  const auto reach = !sample.any_down ? Reach::all : sample.any_up ? Reach::some : Reach::none;
  host->reach.back() = std::max(host->reach.back(), reach);
  // An outage is not packet loss.
  if (reach == Reach::none) return;
  add_value(host->rtt_seconds, sample.rtt);
  add_value(host->loss_ratio, sample.loss);
}

}  // namespace

History::Host::Host() {
  rtt_seconds.fill(kUnknown);
  loss_ratio.fill(kUnknown);
}

History::Target::Target() {
  lag_seconds.fill(kUnknown);
  for (auto& trend : signals) trend.fill(kUnknown);
}

History with_sample(const History* before, const store::Snapshot& snapshot, SteadyTime now,
                    const Machines& machines) {
  History out = before != nullptr ? *before : History();
  const auto end = next_tick(now, History::kSlot);
  if (before == nullptr) {
    out.began = now;
  } else if (end > out.end) {
    advance(out, std::min(static_cast<std::size_t>((end - out.end) / History::kSlot), History::kSlots));
  }
  out.end = end;
  out.truncated = false;
  // These were sampled before their machine was known.
  for (const auto& [label, name] : machines.names) out.hosts.erase(label);
  HostSamples samples;
  auto verdicts = read_verdicts(snapshot);
  const auto values = signal_values(snapshot.rounds, machines);
  for (std::size_t i = 0; i < snapshot.rounds.size(); ++i) {
    const auto& round = *snapshot.rounds[i];
    const auto& id = round.target;
    add_target(out, id, read_round(round, machines, samples), values[i], verdicts[{id.system, id.name}]);
  }
  for (const auto& [name, sample] : samples) add_host(out, name, sample);
  return out;
}

}  // namespace qw::status
