#include "daemon/core/model/signal_values.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

using ValuesByName = std::map<std::string_view, SignalValue>;

/// Calls `visit(series, value)` for the samples of one family. The layout avoids a scan of all samples.
template <class Visit>
void visit_family(const Round& round, std::string_view family, const Visit& visit) {
  const auto take = [&visit](const Sample& sample) {
    if (std::isfinite(sample.value)) visit(*sample.series, sample.value);
  };
  if (!round.layout) {
    for (const auto& sample : round.samples) {
      if (sample.series->family->name == family) take(sample);
    }
    return;
  }
  for (const auto& run : round.layout->runs()) {
    if (run.family->name != family) continue;
    for (const auto& line : round.layout->lines().subspan(run.begin, run.end - run.begin))
      take(round.samples[line.sample]);
  }
}

void keep_worst(SignalValue& kept, const Series& series, double value) {
  if (!kept || value > kept.value) kept = {.series = &series, .value = value};
}

SignalValue largest_of(const Round& round, std::string_view family) {
  SignalValue out;
  visit_family(round, family, [&out](const Series& series, double value) { keep_worst(out, series, value); });
  return out;
}

SignalValue total_elections(const Round& round) {
  SignalValue out;
  visit_family(round, metric::kLeaderElectionsTotal, [&out](const Series& series, double value) {
    out = {.series = &series, .value = out.value + value};
  });
  return out;
}

/// A fenced leader cannot commit, so it is no split brain. A 0 counts only if every member was checked.
SignalValue worst_split(const Round& round) {
  SignalValue out;
  visit_family(round, metric::kSplitBrain, [&out](const Series& series, double value) {
    keep_worst(out, series, series.labels.get("kind") == "fenced" ? 0 : value);
  });
  return out.value == 0 && largest_of(round, metric::kSplitBrainUnchecked) ? SignalValue() : out;
}

/// Without the backlogs that nobody is meant to read, such as dead letters, which would hide all others.
SignalValue worst_consumer_lag(const Round& round) {
  const auto name_of = [](const Series& series) {
    return std::pair(series.labels.get("consumer_group"), series.labels.get("topic"));
  };
  std::set<std::pair<std::string_view, std::string_view>> unread;
  visit_family(round, metric::kConsumerStatus, [&](const Series& series, double value) {
    const auto status = value == 0 ? "" : series.labels.get("status");
    if (status == "parked" || status == "unsubscribed") unread.insert(name_of(series));
  });
  SignalValue out;
  visit_family(round, metric::kConsumerLagSeconds, [&](const Series& series, double value) {
    if (!out || value > out.value) keep_worst(out, series, unread.contains(name_of(series)) ? 0 : value);
  });
  return out;
}

/// The gauge keeps its last measurement for a few minutes, which is no current value if a member has failed.
SignalValue worst_pair_of_members(const Round& round) {
  std::set<std::string_view> failed;
  for (const auto& fact : round.facts->unanswered) failed.insert(fact.member);
  SignalValue out;
  visit_family(round, metric::kMemberRttSeconds, [&](const Series& series, double value) {
    if (!failed.contains(series.labels.get("member")) && !failed.contains(series.labels.get("peer")))
      keep_worst(out, series, value);
  });
  return out;
}

/// Only in a mesh is the time from the daemon to a member a path between members.
SignalValue worst_round_trip(const Round& round) {
  if (round.target.system != kMeshSystem) return worst_pair_of_members(round);
  // The fastest method includes the least processing time.
  ValuesByName fastest;
  visit_family(round, metric::kRttSeconds, [&fastest](const Series& series, double value) {
    auto& kept = fastest[series.labels.get("member")];
    if (!kept || value < kept.value) kept = {.series = &series, .value = value};
  });
  SignalValue out;
  for (const auto& [member, path] : fastest) keep_worst(out, *path.series, path.value);
  return out;
}

/// By member. A self-reported offset counts only for a member whose clock is not measured.
ValuesByName clock_offsets(const Round& round) {
  ValuesByName out;
  const auto add = [&](std::string_view offsets, std::string_view bounds, const auto& is_wanted) {
    visit_family(round, offsets, [&](const Series& series, double value) {
      if (is_wanted(series.labels.get("source")))
        out.emplace(series.labels.get("member"), SignalValue{.series = &series, .value = value});
    });
    visit_family(round, bounds, [&](const Series& series, double value) {
      const auto found = out.find(series.labels.get("member"));
      if (found != out.end() && found->second.series->family->name == offsets &&
          found->second.series->labels.get("source") == series.labels.get("source"))
        found->second.error = value;
    });
  };
  add(metric::kClockOffsetSeconds, metric::kClockBoundSeconds,
      [](std::string_view source) { return source == "all"; });
  // The kernel's offset is always 0 under chrony.
  add(metric::kClockClaimedOffsetSeconds, metric::kClockClaimedBoundSeconds,
      [](std::string_view source) { return source != "kernel"; });
  return out;
}

/// A confirmed offset is worse than a larger one that is within its error. Of those, the widest bound
/// is kept, because it holds for all members.
void keep_worst_clock(SignalValue& kept, const SignalValue& clock) {
  const auto rank = [](const SignalValue& one) {
    return std::pair(std::max(std::abs(one.value) - one.error, 0.0), std::abs(one.value) + one.error);
  };
  if (!kept || rank(clock) > rank(kept)) kept = clock;
}

}  // namespace

std::vector<SignalValues> signal_values(std::span<const RoundPtr> rounds, const Machines& machines) {
  using enum SignalId;
  const auto host_of_member = [&machines](const Round& round, std::string_view member) {
    return machines.name_of(machine_of(round.tuning.get(), member));
  };
  std::vector<SignalValues> out;
  out.reserve(rounds.size());
  ValuesByName clocks_by_host;
  for (const auto& round : rounds) {
    auto& values = out.emplace_back();
    values.of(leader_elections) = total_elections(*round);
    values.of(split_brain) = worst_split(*round);
    values.of(replication_lag) = largest_of(*round, metric::kReplicationLagSeconds);
    values.of(consumer_lag) = worst_consumer_lag(*round);
    values.of(member_rtt) = worst_round_trip(*round);
    for (const auto& [member, clock] : clock_offsets(*round)) {
      keep_worst_clock(values.of(clock_skew), clock);
      auto& best = clocks_by_host[host_of_member(*round, member)];
      if (best && best.error <= clock.error) continue;
      best = clock;
      best.lender = round.get();
    }
  }

  clocks_by_host.erase("");
  for (std::size_t i = 0; i < rounds.size(); ++i) {
    if (out[i].of(clock_skew) || !system_profile(rounds[i]->target.system).is_cluster) continue;
    for (const auto& responded : rounds[i]->facts->responded) {
      const auto found = clocks_by_host.find(host_of_member(*rounds[i], responded.member));
      if (found != clocks_by_host.end()) keep_worst_clock(out[i].of(clock_skew), found->second);
    }
  }
  return out;
}

}  // namespace qw
