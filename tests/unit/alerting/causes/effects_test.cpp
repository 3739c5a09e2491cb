// Properties of what causes explain, in generated installations.
#include "daemon/alerting/causes/effects.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "daemon/alerting/causes/symptoms.hpp"
#include "tests/support/cpp/sanitized.hpp"
#include "tests/unit/alerting/causes/claims.hpp"
#include "tests/unit/alerting/causes/simulated_daemon.hpp"

namespace qw::installation {
namespace {

using causes::Affected;
using causes::Cause;
using causes::Kind;
using causes::Symptom;
using causes::TargetState;

causes::Causes causes_with_effects(SimulatedDaemon& daemon) {
  auto findings = causes::diagnose(daemon.observations(), daemon.site(), {});
  causes::add_effects(findings, daemon.targets(), daemon.viewpoint());
  causes::Causes found;
  for (auto& finding : findings) found.push_back(std::move(finding.cause));
  return found;
}

const TargetState& state_of(const SimulatedDaemon& daemon, const Affected& affected) {
  const auto targets = daemon.targets();
  return **std::ranges::find(targets, affected.target, &TargetState::id);
}

/// The hosts that the labels and the suspects of a cause mention.
bool mentions_host(const Cause& cause, const std::string& host) {
  return cause.host == host || cause.peer == host ||
         std::ranges::any_of(cause.suspects, [&host](const auto& suspect) { return suspect.contains(host); });
}

void check_members(const Cause& cause, const Affected& affected, const TargetState& target,
                   const std::string& own) {
  const bool is_of_daemon = cause.host.empty() || cause.host == own;
  for (const auto& name : affected.members) {
    const auto& member = *target.find(name);
    const bool shows_it_to_daemon = member.failure || member.pinged || member.clock.skewed;
    EXPECT_TRUE(mentions_host(cause, member.host) || (is_of_daemon && shows_it_to_daemon)) << name;
    EXPECT_TRUE(cause.member.empty() || cause.member == name) << name;
  }
  for (const auto& name : affected.dependents) {
    const auto& member = *target.find(name);
    const auto& follows = member.standing.follows;
    EXPECT_FALSE(member.failure || member.standing.leads) << name;
    EXPECT_TRUE(follows.empty() || std::ranges::count(affected.members, follows) > 0) << name;
  }
}

void check_symptoms(const Cause& cause, const Affected& affected, const TargetState& target) {
  for (const auto& [symptom, name] : causes::symptoms_of(cause, affected)) {
    EXPECT_EQ(symptom == Symptom::clock, cause.kind == Kind::clock_skewed);
    EXPECT_TRUE(symptom != Symptom::latency || cause.kind == Kind::bad_path);
    // A cause that blinds the daemon replaces the page about an outage.
    EXPECT_TRUE(symptom != Symptom::visibility || cause.critical);
    if (symptom != Symptom::reachability) continue;
    const auto& member = *target.find(name);
    EXPECT_TRUE(member.failure || member.pinged) << name;
  }
}

/// The problems of a cluster's members that a cause explains must be ones that its own fault produces.
void check_against_model(const SimulatedCase& simulated, Index daemon, const Cause& cause,
                         const Affected& affected) {
  const auto& site = simulated.site;
  const Index from = site.daemons[daemon].host;
  const auto subject = Claims(site, from, cause).subject();
  const bool joins_paths = cause.summary.contains("several network paths");
  for (const auto& fault : {simulated.faults.first, simulated.faults.second}) {
    // A disk can stop any server on its host, although it stops only some in the model.
    if (resource_of(site, fault) != subject || subject.starts_with("disk ")) continue;
    for (const auto& name : affected.obstructed) {
      const auto member = std::ranges::find(site.members, name, &Member::name);
      if (member == site.members.end()) continue;
      const auto index = static_cast<Index>(member - site.members.begin());
      EXPECT_NE(Physics(site, joins_paths ? simulated.faults : Faults{fault}).probe(from, index).reply,
                Reply::normal)
          << name;
    }
  }
}

void check_effects(Layout layout, Index most_hosts, std::uint64_t cases) {
  Index checked = 0;
  for (std::uint64_t seed = 0; seed < cases && !testing::Test::HasFailure(); ++seed) {
    SimulatedCase simulated(layout, 2, most_hosts, seed);
    SCOPED_TRACE(testing::Message() << "seed " << seed << ": " << describe(simulated.site, simulated.faults));
    auto& daemon = simulated.daemons[simulated.running.front()];
    for (const auto& cause : causes_with_effects(daemon)) {
      SCOPED_TRACE(cause.summary);
      for (const auto& affected : cause.affected) {
        check_members(cause, affected, state_of(daemon, affected), daemon.site().own);
        check_symptoms(cause, affected, state_of(daemon, affected));
        check_against_model(simulated, simulated.running.front(), cause, affected);
        ++checked;
      }
    }
  }
  EXPECT_GT(checked, cases);
}

TEST(GeneratedEffects, ASingleDaemonListsOnlyMembersThatACauseCanAffect) {
  check_effects(Layout::single_daemon, 10, test::sampled(600U));
}

TEST(GeneratedEffects, DaemonsInAMeshListOnlyMembersThatACauseCanAffect) {
  check_effects(Layout::daemon_on_every_host, 4, test::sampled(100U));
}

/// Random results for real members. Half of them are attributed to the host of the receiving daemon.
Observations forge_observations(const SimulatedDaemon& daemon, const Installation& site, Dice& dice) {
  const auto targets = daemon.targets();
  Observations out;
  for (Index count = dice.between(1, 40); count > 0; --count) {
    const auto& target = *targets[dice.below(targets.size())];
    if (target.members.empty()) continue;
    const auto& member = target.members[dice.below(target.members.size())];
    const auto& other = target.members[dice.below(target.members.size())];
    const bool is_own = dice.percent(50) && !daemon.site().own.empty();
    out.push_back({.origin = host_name(dice.below(site.hosts.size())),
                   .observer = is_own ? daemon.site().own : other.host,
                   .reporter = dice.percent(30) ? other.name : "",
                   .system = target.id.system,
                   .target = target.id.name,
                   .member = member.name,
                   .host = member.host,
                   .step = static_cast<Step>(dice.below(kStepNames.size())),
                   .outcome = dice.percent(50) ? Outcome::timed_out
                                               : static_cast<Outcome>(dice.below(kOutcomeNames.size())),
                   .since = daemon.now() - std::chrono::minutes(5),
                   .at = daemon.now(),
                   .value = 0.5});
  }
  return out;
}

std::set<TargetId> blind_targets(SimulatedDaemon& daemon) {
  std::set<TargetId> blind;
  for (const auto& cause : causes_with_effects(daemon)) {
    for (const auto& affected : cause.affected) {
      check_symptoms(cause, affected, state_of(daemon, affected));
      if (affected.blind) blind.insert(affected.target);
    }
  }
  return blind;
}

// An outage is hidden only in a target that is blind.
TEST(GeneratedEffects, ForgedObservationsNeverMakeATargetBlind) {
  for (std::uint64_t seed = 0; seed < test::sampled(800U) && !HasFailure(); ++seed) {
    Dice dice(seed);
    const auto layout = dice.percent(25) ? Layout::single_daemon : Layout::daemon_on_every_host;
    const auto site = make_installation(layout, dice.between(2, 5), dice);
    const auto faults = draw_faults(site, possible_faults(site), dice);
    SCOPED_TRACE(testing::Message() << "seed " << seed << ": " << describe(site, faults));
    const Physics physics(site, faults);
    if (!physics.is_up(site.daemons[0].host)) continue;
    SimulatedDaemon daemon(site, site.daemons[0], physics, dice, 0);
    const auto by_itself = blind_targets(daemon);
    daemon.receive(forge_observations(daemon, site, dice));
    for (const auto& target : blind_targets(daemon))
      EXPECT_TRUE(by_itself.contains(target)) << causes::describe(target);
  }
}

}  // namespace
}  // namespace qw::installation
