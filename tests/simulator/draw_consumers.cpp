#include "tests/simulator/dice.hpp"
#include "tests/simulator/scenario.hpp"

namespace qw::sim {
namespace {

/// A consumer that never lets a backlog wait for 15 minutes, unless it has a `consumer_window`.
ConsumerPlan draw_frequent_consumer(Dice& dice, System system) {
  const int shift = dice.between(0, 300);
  const ConsumerPlan steady{}, declared{.is_work = true};
  const ConsumerPlan quiet{.busy = 1, .idle = dice.between(120, 1500)};
  const ConsumerPlan batches{.works = dice.between(20, 60), .rests = dice.between(100, 700), .shift = shift};
  const ConsumerPlan long_tasks{.works = dice.between(300, 2000), .rests = dice.between(300, 840)};
  const ConsumerPlan deployments{
      .works = dice.between(3800, 4500), .rests = dice.between(10, 240), .leaves = true};
  auto cron = batches;
  cron.leaves = true;
  const ConsumerPlan scheduled{.window = 1500, .works = 60, .rests = 1140, .shift = shift, .leaves = true};
  const ConsumerPlan without_members =
      system == System::kafka ? ConsumerPlan{.client = Client::job, .works = 1, .rests = dice.between(9, 240)}
                              : ConsumerPlan{.client = Client::list};
  return dice.pick({steady, steady, steady, declared, quiet, quiet, batches, long_tasks, deployments, cron,
                    scheduled, without_members, without_members});
}

/// Any healthy consumer.
ConsumerPlan draw_bystander(Dice& dice, System system) {
  if (dice.percent(60)) return draw_frequent_consumer(dice, system);
  const ConsumerPlan leftover{.rests = kForever, .leaves = true};
  const ConsumerPlan hourly{.works = dice.between(30, 600), .rests = 3000, .leaves = dice.percent(70)};
  const ConsumerPlan nightly{
      .works = dice.between(600, 3000), .rests = 80'000, .shift = 1200, .leaves = true};
  return dice.pick({leftover, hourly, nightly});
}

Fault draw_consumer_fault(Dice& dice, ClusterPlan& cluster) {
  using enum FaultKind;
  auto& consumer = cluster.listed.front();
  Fault out{.kind = dice.pick({consumer_stopped, consumer_stopped, consumer_hung, consumer_crash_loop})};
  if (cluster.system == System::kafka && dice.percent(25)) {
    out.kind = partition_stuck;
    consumer.partitions = 3;
  }
  const bool needs_an_hour = !consumer.is_declared() && consumer.client != Client::list;
  out.at = needs_an_hour && dice.percent(85) ? dice.between(4100, 4600) : dice.between(60, 1200);
  out.length = dice.percent(25) ? dice.between(100, 850) : 1400 + consumer.window + consumer.idle;
  return out;
}

/// A restart, a reload, a pause or a handover, shortly before the fault or during its wait.
Fault draw_interruption(Dice& dice, const Fault& during, Index daemons) {
  using enum FaultKind;
  Fault out{.kind = dice.pick({daemon_down, daemon_down, daemon_reload, daemon_paused}),
            .subject = dice.below(daemons),
            .at = during.at + dice.between(-50, dice.pick({280, 850}))};
  if (out.kind != daemon_reload)
    out.length = dice.between(2, dice.pick({10, 10, 120, daemons > 1 ? 1500 : 700}));
  return out;
}

}  // namespace

Scenario draw_consumer_scenario(std::uint32_t seed) {
  Dice dice(seed);
  Scenario out;
  dice.percent(65);  // an unused throw, without which every seed would draw another scenario
  out.phase = dice.below(30);
  out.daemons = {kServerHosts};
  if (dice.percent(30)) out.daemons.push_back(kServerHosts + 1);

  auto& cluster = out.clusters.emplace_back();
  cluster.system = dice.percent(65) ? System::kafka : System::redis;
  cluster.hosts = {0, 1, 2};
  cluster.one_node = out.daemons.size() > 1;
  if (dice.percent(30)) cluster.interval = 15;
  cluster.listed = {draw_frequent_consumer(dice, cluster.system), draw_bystander(dice, cluster.system)};

  const auto fault = draw_consumer_fault(dice, cluster);
  out.faults.push_back(fault);
  for (int left = dice.pick({0, 1, 1, 2}) + (cluster.one_node ? 1 : 0); left > 0; --left)
    out.faults.push_back(draw_interruption(dice, fault, out.daemons.size()));
  return out;
}

}  // namespace qw::sim
