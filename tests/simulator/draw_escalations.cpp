#include "tests/simulator/dice.hpp"
#include "tests/simulator/scenario.hpp"

namespace qw::sim {
namespace {

/// The first fault has paged before the second begins.
constexpr int kFirstFault = 60, kSecondFault = 330;

void add_lasting_fault(Scenario& out, FaultKind kind, Index part, int at, int end) {
  out.faults.push_back({.kind = kind, .part = part, .at = at, .length = end - at});
}

void draw_kafka_escalation(Dice& dice, int second, int end, Scenario& out) {
  using enum FaultKind;
  out.clusters.push_back({.system = System::kafka, .hosts = {0, 1, 2}});
  const auto first = dice.pick({consumer_stopped, consumer_stopped, shards_degraded, shards_offline});
  // The page about a consumer takes 5 minutes.
  if (first == consumer_stopped) {
    second += 90;
    end += 90;
  }
  add_lasting_fault(out, first, 0, kFirstFault, end);
  if (dice.percent(65))
    return add_lasting_fault(out, first == shards_degraded ? shards_offline : first, 1, second, end);
  if (dice.percent(50)) {
    // The fault is out of sight for longer than a page may stay without evidence.
    out.faults.front().length += 900;
    const auto listing = first == consumer_stopped ? Listing::groups : Listing::partitions;
    if (dice.percent(50))
      return add_lasting_fault(out, partial_reply, std::to_underlying(listing), second, end + 700);
    for (Index member = 0; member < 3; ++member) add_lasting_fault(out, crash, member, second, end + 700);
    return;
  }
  for (Index member = 0; member < 2; ++member) add_lasting_fault(out, crash, member, second, end);
  if (dice.percent(50)) {
    // The first fault begins during an outage that only warns.
    out.change = Override::lowered;
    out.overridden = "QuorumLost";
    out.faults.front().at = second + 20;
  }
}

void draw_postgres_escalation(Dice& dice, int second, int end, Scenario& out) {
  using enum FaultKind;
  out.clusters.push_back({.system = System::postgres, .hosts = {0, 1, 2}});
  const auto first = dice.pick({replay_paused, replay_paused, replay_paused, wrong_password, database_full});
  add_lasting_fault(out, first, first == replay_paused ? 1 : 0, kFirstFault, end);
  if (first != replay_paused) {
    for (Index member = 0; member < 3; ++member) add_lasting_fault(out, crash, member, second, end);
  } else if (dice.percent(50)) {
    add_lasting_fault(out, replay_paused, 2, second, end);
  } else {
    // An overloaded replica freezes again and again, each time too briefly for a warning.
    add_lasting_fault(out, hang, 1, kFirstFault + 10, end);
    out.faults.back().on = dice.between(12, 30);
    out.faults.back().off = dice.between(80, 110);
  }
}

/// Each restart lets a hung consumer handle one message, which is no recovery.
void draw_futile_restarts(Dice& dice, int second, int end, Scenario& out) {
  out.clusters.push_back({.system = System::kafka, .hosts = {0, 1, 2}});
  end += 600;  // the page takes 15 minutes
  add_lasting_fault(out, FaultKind::consumer_hung, 0, kFirstFault, end);
  add_lasting_fault(out, FaultKind::consumer_restart, 0, second, end);
  out.faults.back().on = 3;
  out.faults.back().off = dice.between(100, 300);
}

/// The user has disabled the alert of a cause, so the symptoms must be reported when the loss grows.
void draw_growing_loss(Dice& dice, int second, int end, Scenario& out) {
  out.clusters.push_back({.system = System::nodes, .hosts = {0, 1, 2, 3}});
  out.daemons = {0, 1};
  out.change = Override::disabled;
  out.overridden = "LinkFault";
  const auto host = dice.below(4);
  out.faults.push_back({.kind = FaultKind::link_loss,
                        .subject = host,
                        .at = kFirstFault,
                        .length = end - kFirstFault,
                        .amount = 10});
  out.faults.push_back({.kind = FaultKind::link_loss,
                        .subject = host,
                        .at = second + 250,
                        .length = end - second - 250,
                        .amount = 40});
}

}  // namespace

Scenario draw_escalation_scenario(std::uint32_t seed) {
  Dice dice(seed);
  Scenario out;
  dice.percent(65);  // an unused throw, without which every seed would draw another scenario
  out.phase = dice.below(30);
  out.daemons = {kServerHosts};
  if (dice.percent(20)) out.daemons.push_back(kServerHosts + 1);
  const int second = kSecondFault + dice.between(0, 120), end = second + dice.between(450, 600);
  const auto draw_common = dice.percent(55) ? draw_kafka_escalation : draw_postgres_escalation;
  (dice.percent(85) ? draw_common : dice.pick({draw_futile_restarts, draw_growing_loss}))(dice, second, end,
                                                                                          out);
  if (out.clusters[0].system == System::postgres && dice.percent(75)) out.lag_limit = 120;
  out.clusters[0].one_node = out.daemons.back() > kServerHosts && dice.percent(50);
  if (dice.percent(50)) {
    out.faults.push_back({.kind = dice.pick({FaultKind::daemon_down, FaultKind::daemon_reload}),
                          .subject = dice.below(out.daemons.size()),
                          .at = second + dice.between(-60, 300),
                          .length = dice.between(2, 10)});
  }
  return out;
}

}  // namespace qw::sim
