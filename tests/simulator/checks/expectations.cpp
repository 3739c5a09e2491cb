#include "tests/simulator/checks/expectations.hpp"

#include <algorithm>

#include "tests/simulator/checks/expected_consumers.hpp"
#include "tests/simulator/model/environment.hpp"

namespace qw::sim {
namespace {

/// Of the consumer signals and the loss ratio.
constexpr int kWindow = 60;

/// docs/limits.md: a lost primary pages 15 s after its failover should have ended.
int outage_wait(System system) {
  constexpr int kConfirmation = 15;
  if (system == System::postgres) return kConfirmation;
  // The daemon assumes up to 45 s where it cannot read the failover time.
  return kConfirmation + (system == System::kafka ? 45 : 5);
}

bool names_outage(const Notice& notice, System system) {
  return is_one_of(notice, {"TargetDown", "NoLeader", "WritesFailing"}) ||
         (notice.alert() == "QuorumLost" && system != System::redis);
}

bool names_part(const Scenario& scenario, const Notice& notice, Concern concern) {
  if (is_of_consumer(concern.harm)) return consumer_of(notice) == concern.part;
  if (!is_of_member(concern.harm) || notice.labels.get("member").empty() ||
      scenario.clusters[concern.cluster].system == System::nodes)
    return true;
  return member_of(scenario, notice) == concern.part;
}

/// A lowered alert replaces the page that the user has chosen not to get.
bool is_urgent_enough(const Scenario& scenario, const Notice& notice, const Promise& promise) {
  if (notice.labels.get("severity") == "info") return false;
  return notice.is_page || !promise.is_page ||
         (scenario.change == Override::lowered && notice.alert() == scenario.overridden);
}

}  // namespace

std::vector<Promise> promises_for(const Scenario& scenario, Index cluster) {
  using enum Harm;
  const auto system = scenario.clusters[cluster].system;
  const int lag_limit = scenario.lag_limit > 0 ? scenario.lag_limit : 600;
  std::vector<std::string_view> outages{"TargetDown", "NoLeader", "WritesFailing"};
  if (system != System::redis) outages.emplace_back("QuorumLost");
  const std::vector<std::string_view> clock_pages{"ClockSkewed", "ClocksApart", "HostClockSkewed"};

  // clang-format off
  std::vector<Promise> out{
    {.harm = outage, .alerts = outages, .least = 8, .most = outage_wait(system)},
    {.harm = unseen, .alerts = outages, .least = 8, .most = 60},
    {.harm = locked_writes, .alerts = {"WritesFailing"}, .least = 55, .most = 65},
    {.harm = shards_degraded, .alerts = {"PartitionsUnderMinIsr"}, .least = 30, .most = 30},
    {.harm = shards_offline, .alerts = {"PartitionsLeaderless"}, .least = 30, .most = 30},
    // A growing number of shards notifies at most every five minutes.
    {.harm = more_shards_offline, .alerts = {"PartitionsLeaderless"}, .least = 30, .most = 330},
    // Sentinel may take 15 s to demote a former primary.
    {.harm = split_brain, .alerts = {"SplitBrain"}, .most = system == System::redis ? 15 : 0, .ends_within = 120},
    {.harm = lost_writes, .alerts = {"DivergedWrites"}, .most = 15, .ends_within = kLongPeriod + 120},
    {.harm = isolated_leader, .alerts = {"IsolatedLeader"}, .least = 5, .most = 15},
    {.harm = lost_slot, .alerts = {"SlotLost"}},
    {.harm = member_down, .is_page = false, .alerts = {"MemberUnanswered"}, .most = 300},

    {.harm = replica_lag, .is_page = false, .alerts = {"ReplicationLag", "ReplicationLagLong", "ReplicationLinkDown"},
     .onset = 30, .most = 60},
    {.harm = replica_lag, .alerts = {"ReplicationLagLong"}, .onset = lag_limit, .least = 30, .most = 30},

    {.harm = clock_offset, .is_page = false, .alerts = {"ClockOutlier", "ClockStepped", "ClockSkewed", "ClocksApart"}, .most = 300},
    {.harm = clock_skew, .alerts = clock_pages, .most = 10},

    {.harm = packet_loss, .is_page = false, .alerts = {"PacketLoss", "HeavyPacketLoss", "LinkFault"}, .most = kWindow},
    {.harm = heavy_packet_loss, .is_page = false, .alerts = {"HeavyPacketLoss", "LinkFault"}, .most = kWindow + 60,
     .ends_within = kWindow + kLongestCalm},
    {.harm = slow_path, .is_page = false, .alerts = {"RoundTripSlow", "LinkFault"}, .most = 300, .needs_history = true},
  };
  if (system == System::redis)
    out.push_back({.harm = no_failover, .alerts = {"QuorumLost", "NoFailOver"}, .least = 30, .most = 60});
  // clang-format on
  return out;
}

std::vector<Promise> promises_for_consumer(const Run& run, Index cluster, Index consumer) {
  using enum Harm;
  const auto plan = run.scenario.clusters[cluster].consumers()[consumer];
  const auto expected = when_expected(run, cluster, consumer);
  const int default_limit = plan.is_work ? std::max(kWaitWithoutProgress, plan.window) : 0;
  const int lag_limit = run.scenario.lag_limit > 0 ? run.scenario.lag_limit : default_limit;
  // An undeclared job warns once its lag is half as long again as usual. It clears its backlog within a
  // minute.
  const bool is_job = !plan.is_declared() && plan.rests > 0 && plan.rests != kForever;
  const int late = std::max({600, plan.window, is_job ? (plan.rests + 60) * 3 / 2 : 0});

  // clang-format off
  std::vector<Promise> out;
  if (plan.client == Client::group)
    out.push_back({.harm = stopped_consumer, .alerts = {"ConsumerStopped"}, .unbroken = std::max(kWaitWithoutMembers, plan.window), .from = expected.connected});
  out.push_back({.harm = stuck_consumer, .alerts = {"ConsumerStalled", "ConsumerStopped"}, .unbroken = std::max(kWaitWithoutProgress, plan.window), .from = expected.certainly});
  out.push_back({.harm = stuck_consumer, .is_page = false, .alerts = {"ConsumerLagging"}, .onset = late, .most = 300});
  if (plan.client == Client::group && plan.rests == 0 && plan.window == 0)
    out.push_back({.harm = slow_consumer, .is_page = false, .alerts = {"ConsumerSlow", "ConsumerLagging"}, .onset = kWindow, .most = 600});
  // The lag of a crawling consumer grows more slowly than time passes.
  if (lag_limit > 0)
    out.push_back({.harm = consumer_lag, .alerts = {"ConsumerLagLong"}, .onset = lag_limit, .least = 30, .most = 30 + (lag_limit / 2)});
  // clang-format on
  return out;
}

bool states(const Run& run, const Notice& notice, Concern concern, const Promise& promise) {
  return cluster_of(notice).value_or(concern.cluster) == concern.cluster &&
         std::ranges::count(promise.alerts, notice.alert()) > 0 &&
         is_urgent_enough(run.scenario, notice, promise) && names_part(run.scenario, notice, concern);
}

bool replaces(const Run& run, const Notice& notice, Concern concern, const Promise& promise) {
  using enum Harm;
  if (!is_urgent_enough(run.scenario, notice, promise)) return false;
  // Lowering one alert must not lower the page about another harm.
  if (promise.is_page && !notice.is_page) return false;
  const auto harm = concern.harm;
  if (!cluster_of(notice)) {
    // A cause folds warnings, and the pages about reachability and redundancy.
    const bool is_inferred = harm == outage || harm == unseen || harm == no_failover;
    if (is_inferred) return is_about_blindness(notice);
    return !is_of_consumer(harm) && (!promise.is_page || harm == replica_lag);
  }
  if (cluster_of(notice) != concern.cluster) return false;
  if (is_of_consumer(harm)) {
    // A consumer has one page at a time.
    return is_one_of(notice, {"ConsumerStopped", "ConsumerStalled", "ConsumerLagLong"}) &&
           names_part(run.scenario, notice, concern);
  }
  if (harm == isolated_leader) return notice.alert() == "SplitBrain";
  if (harm == shards_degraded && notice.alert() == "PartitionsLeaderless") return true;
  if (harm == replica_lag && !promise.is_page && notice.alert() == "MemberUnanswered")
    return names_part(run.scenario, notice, concern);
  const bool is_part = harm >= locked_writes && harm <= more_shards_offline;
  return (is_part || harm == no_failover || harm == member_down) &&
         names_outage(notice, run.scenario.clusters[concern.cluster].system);
}

bool is_about_blindness(const Notice& notice) {
  return is_one_of(notice, {"MonitorIsolated", "ProbingBlocked"});
}

Index daemon_of(const Notice& notice) {
  return static_cast<Index>(notice.labels.get("daemon").back() - '0');
}

std::optional<Index> cluster_of(const Notice& notice) {
  const auto target = notice.labels.get("target");
  return target.empty() ? std::nullopt : std::optional(static_cast<Index>(target.back() - '0'));
}

std::optional<Index> member_of(const Scenario& scenario, const Notice& notice) {
  const auto cluster = cluster_of(notice);
  for (Index member = 0; cluster && member < scenario.clusters[*cluster].hosts.size(); ++member) {
    for (const Index port : {2379U, 5432U, 6379U, 9092U, 9093U}) {
      if (Environment::endpoint_of(scenario, *cluster, member, port) == notice.labels.get("member"))
        return member;
    }
  }
  return std::nullopt;
}

std::optional<Index> consumer_of(const Notice& notice) {
  for (Index consumer = 0; consumer < kMaxParts; ++consumer) {
    if (notice.labels.get("topic") == topic_of(consumer)) return consumer;
  }
  return std::nullopt;
}

bool is_one_of(const Notice& notice, std::initializer_list<std::string_view> alerts) {
  return std::ranges::count(alerts, notice.alert()) > 0;
}

}  // namespace qw::sim
