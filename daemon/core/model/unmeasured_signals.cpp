#include "daemon/core/model/unmeasured_signals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw {
namespace {

constexpr std::string_view kRunMeshAdvice =
    "run a daemon with a `nodes` target and a reflector on the host of each member";

bool has_any_sample(const Round& round, std::initializer_list<std::string_view> families) {
  return std::ranges::any_of(round.samples, [families](const Sample& sample) {
    return std::ranges::count(families, sample.series->family->name) > 0;
  });
}

std::string advice_or(std::string_view specific, std::string_view general) {
  return std::string(specific.empty() ? general : specific);
}

std::string member_rtt_advice(const Facts& facts, const UnmeasuredAdvice& advice) {
  if (facts.responded.size() + facts.unanswered.size() < 2)
    return "The target has only one member. If the cluster has more, list all of them.";
  if (facts.responded.size() < 2) return "Only one member responds.";
  if (!advice.member_rtt.empty()) return std::string(advice.member_rtt);
  if (facts.traits.managed_service)
    return "The servers do not report it, and no daemon can run on the hosts of a managed service.";
  return fmt::format("The servers do not report it. To measure it, {}.", kRunMeshAdvice);
}

/// No other server's role is known, and the server cannot rule out a second leader by itself.
bool sees_one_server(const Facts& facts) {
  const auto is_of_first = [&facts](const LeadershipClaim& claim) {
    return claim.member == facts.claims.front().member;
  };
  return facts.traits.fencing == Fencing::unfenced && facts.responded.size() + facts.unanswered.size() == 1 &&
         !facts.claims.empty() && facts.grants.empty() && std::ranges::all_of(facts.claims, is_of_first);
}

void add_clock_hosts(const Round& round, HostSet& into) {
  const auto* tuning = round.tuning.get();
  for (const auto& clock : round.facts->clocks) into.emplace(machine_of(tuning, clock.member));
  for (const auto& state : round.facts->clock_states) {
    if (state.offset && state.source != "kernel") into.emplace(machine_of(tuning, state.member));
  }
}

/// The hosts of responding members, unless some target measures their clocks.
std::vector<std::string> hosts_without_clock(const Round& round, const HostSet& with_clocks) {
  HostSet own;
  add_clock_hosts(round, own);
  // Some probes do not read the clocks in every round.
  for (const auto& [series, value] : round.samples) {
    if (series->family->name == metric::kClockOffsetSeconds)
      own.emplace(machine_of(round.tuning.get(), series->labels.get("member")));
  }
  std::set<std::string_view> hosts;
  for (const auto& responded : round.facts->responded) {
    const auto host = machine_of(round.tuning.get(), responded.member);
    if (!own.contains(host) && !with_clocks.contains(host)) hosts.insert(host);
  }
  return {hosts.begin(), hosts.end()};
}

std::string clock_advice(std::vector<std::string> hosts, const Traits& traits) {
  // A member without an address has no host.
  std::erase(hosts, "");
  const auto problem = hosts.empty() ? std::string("The clocks of the members are not measured.")
                                     : fmt::format("The clock is not measured on {}.", name_some(hosts));
  if (traits.managed_service) return problem + " The provider of a managed service maintains them.";
  return fmt::format("{} Add a `clocks` target for the chronyd or NTP server of each host, or {}.", problem,
                     kRunMeshAdvice);
}

}  // namespace

HostSet hosts_with_clocks(std::span<const RoundPtr> all, const Machines& machines) {
  HostSet out;
  for (const auto& round : all) add_clock_hosts(*round, out);
  for (const auto& [label, name] : machines.names) {
    if (out.contains(label)) out.insert(name);
  }
  for (const auto& [label, name] : machines.names) {
    if (out.contains(name)) out.insert(label);
  }
  return out;
}

std::vector<UnmeasuredSignal> unmeasured_signals(const Round& round, const HostSet& with_clocks) {
  const auto& profile = system_profile(round.target.system);
  if (!round.success || !profile.is_cluster) return {};
  const auto& facts = *round.facts;
  const auto& advice = profile.unmeasured;
  std::vector<UnmeasuredSignal> out;

  if (advice.has_leader && facts.claims.empty() && facts.grants.empty()) {
    const auto text = advice_or(advice.leader, "No member reports a leader.");
    out.push_back({.id = "leader_elections", .title = "leader elections", .advice = text});
    // The sides of a cluster without a leader are compared instead.
    if (std::ranges::none_of(facts.views, [](const auto& view) { return view.accepts_writes.has_value(); }))
      out.push_back({.id = "split_brain", .title = "split brain", .advice = text});
  } else if (sees_one_server(facts)) {
    out.push_back({.id = "split_brain",
                   .title = "split brain",
                   .advice = "The target has only one member, so a second leader would go unnoticed. If the "
                             "cluster has more, list all of them."});
  }
  if (advice.has_replicas &&
      !has_any_sample(round, {metric::kReplicationLagSeconds, metric::kReplicationLagBytes,
                              metric::kReplicationLagEntries}))
    out.push_back({.id = "replication_lag",
                   .title = "replication lag",
                   .advice = advice_or(advice.replication_lag,
                                       "No replica can be compared with its leader. If the cluster has "
                                       "replicas, list them and the leader as members.")});
  if (!advice.consumer_lag.empty() &&
      !has_any_sample(round, {metric::kConsumerLagMessages, metric::kConsumerStatus}))
    out.push_back(
        {.id = "consumer_lag", .title = "consumer lag", .advice = std::string(advice.consumer_lag)});
  if (!has_any_sample(round, {metric::kMemberRttSeconds}))
    out.push_back({.id = "member_rtt",
                   .title = "round-trip time between members",
                   .advice = member_rtt_advice(facts, advice)});
  if (auto hosts = hosts_without_clock(round, with_clocks); !hosts.empty())
    out.push_back(
        {.id = "clock_skew", .title = "clock skew", .advice = clock_advice(std::move(hosts), facts.traits)});
  return out;
}

}  // namespace qw
