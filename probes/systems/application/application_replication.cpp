#include "probes/systems/application/application_replication.hpp"

#include <set>

#include "probes/systems/application/selected_values.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;
/// The members that claim to lead, by scope.
using LeadersByScope = std::map<std::string_view, std::set<std::string_view>>;

/// An application does not name its log, so all positions of a scope count in one.
constexpr std::string_view kOnlyLineage = "log";

void add_positions_of(const ApplicationOptions& options, const Answer<InstanceState>& answer,
                      const LeadersByScope& leaders, Facts& into) {
  const auto& state = answer.state;
  const auto& selectors = options.selectors;
  const bool has_scoped_leaders = selectors[Part::leader].stars() > 0;
  const bool has_one_leader = selectors[Part::leader].stars() == 0 && selectors[Part::scope].empty();
  SelectedNumbers numbers(options, answer, GapPart::replication, into);
  std::set<std::string> scopes;

  const auto add = [&](const std::string& key) {
    const auto scope = state.scope_of(options, key);
    if (!scope)
      return numbers.add_gap(Part::scope, key, GapReason::missing, "finds no value",
                             "compare the selector with the response to 'path'");
    if (!scopes.insert(*scope).second)
      return numbers.add_gap(Part::scope, *scope, GapReason::unreadable, "finds the same name twice",
                             "select a name that is unique");
    const auto claimed = leaders.find(has_one_leader ? std::string_view() : std::string_view(*scope));
    const bool leads = claimed != leaders.end() && claimed->second.contains(answer.member);
    // Rival leaders write different logs. Comparing their positions would suggest that one has all the data.
    if (leads && claimed->second.size() > 1) return;
    // Its values may be stale, and an instance that is not serving has its own alert.
    if (!state.meets_only_if(options, key)) return;

    const bool has_own_selector = leads && !selectors[Part::leader_position].empty();
    const auto position = numbers.count(has_own_selector ? Part::leader_position : Part::position, key);
    ReplicaPosition fact;
    if (!leads) fact.told_lag = numbers.duration(Part::lag, key, options.lag_unit);
    if (!position && !fact.told_lag) return;
    fact.member = fact.reported_by = answer.member;
    fact.asked = answer.times;
    fact.role = leads ? Role::leader : Role::replica;
    fact.scope = *scope;
    fact.unit = options.position_unit;
    if (position) {
      fact.lineage = kOnlyLineage;
      fact.position = *position;
    }
    into.positions.push_back(std::move(fact));
  };

  const auto& listing = state.parts[has_scoped_leaders ? Part::leader : Part::lag];
  for (const auto& [key, value] : listing) add(key);
  // An instance without a role in any scope has nothing to replicate.
  if (listing.empty() && !has_scoped_leaders) add("");
}

}  // namespace

void add_positions(const ApplicationOptions& options, std::span<const Answer<InstanceState>* const> answers,
                   Facts& into) {
  // A second address of a leader has a claim too, but is not among the answers.
  std::set<std::string_view> members;
  for (const auto* answer : answers) members.insert(answer->member);
  LeadersByScope leaders;
  for (const auto& claim : into.claims) {
    if (claim.claim == Claim::leader && members.contains(claim.member))
      leaders[claim.scope].insert(claim.member);
  }
  for (const auto* answer : answers) {
    if (!answer->state.parts.empty()) add_positions_of(options, *answer, leaders, into);
  }
}

}  // namespace qw::probes
