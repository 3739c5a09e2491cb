#include "probes/systems/application/application_replication.hpp"

#include "probes/systems/application/job_states.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;
/// The members that claim to lead, by scope.
using LeadersByScope = std::map<std::string_view, std::set<std::string_view>>;

/// An application does not name its log, so all positions of a scope count in one.
constexpr std::string_view kOnlyLineage = "log";

/// Reads the positions and lags of one member.
struct MemberPositions {
  const ApplicationOptions& options;
  const Answer<InstanceState>& answer;
  const LeadersByScope& leaders;
  SelectedNumbers numbers;
  std::set<std::string>& measured;
  Facts& into;

  void add_all(bool is_listed_anywhere) {
    const auto& state = answer.state;
    const bool has_scoped_leaders = options.selectors[Part::leader].stars() > 0;
    const auto& listing = state.parts[has_scoped_leaders ? Part::leader : Part::lag];
    // Its values may be stale, and an instance that is not serving has its own alert.
    if (options.selectors[Part::only_if].stars() == 0 && !state.meets_only_if(options, "")) return;
    bool is_complete =
        numbers.check_selectors({Part::position, Part::leader_position, Part::lag, Part::scope});
    if (options.tests_jobs_of(options.selectors[Part::lag])) numbers.check_selectors({Part::only_if});

    std::vector<std::string_view> keys;
    for (const auto& [key, value] : listing) keys.push_back(key);
    // An instance without a role in any scope has nothing to replicate.
    if (keys.empty() && !has_scoped_leaders) {
      if (options.selectors[Part::lag].stars() > 0) return check_empty_listing(is_listed_anywhere);
      keys.emplace_back();
    }

    std::map<std::string, std::vector<std::string_view>> scopes;
    for (const auto key : keys) {
      const auto scope = state.scope_of(options, std::string(key));
      if (scope) scopes[*scope].push_back(key);
      if (!scope && !state.statuses[Part::scope].problem) numbers.add_missing_value(Part::scope, key);
      is_complete = is_complete && scope;
    }
    if (is_complete || measured.size() > wire::kMaxSelected)
      std::erase_if(measured, [&scopes](const std::string& scope) { return !scopes.contains(scope); });
    for (const auto& [scope, keys_of_scope] : scopes) add(scope, keys_of_scope);
  }

  void check_empty_listing(bool is_listed_anywhere) {
    const auto& state = answer.state;
    const bool leads = std::ranges::any_of(
        leaders, [this](const auto& entry) { return entry.second.contains(answer.member); });
    if (leads || state.statuses[Part::lag].has_listing || numbers.is_confirmed_empty(Part::lag))
      return measured.clear();
    if (!state.failed_jobs.empty() || (is_listed_anywhere && measured.empty())) return;
    numbers.set_was_measured(!measured.empty());
    numbers.add_missing_value(Part::lag, "");
  }

  void add(const std::string& scope, SelectedNumbers::Keys keys) {
    const auto& selectors = options.selectors;
    const bool has_one_leader = selectors[Part::leader].stars() == 0 && selectors[Part::scope].empty();
    const auto claimed = leaders.find(has_one_leader ? std::string_view() : std::string_view(scope));
    const bool leads = claimed != leaders.end() && claimed->second.contains(answer.member);
    // Rival leaders write different logs. Comparing their positions would suggest that one has all the data.
    if (leads && claimed->second.size() > 1) return;
    const auto meets_only_if = [this](std::string_view key) {
      return answer.state.meets_only_if(options, key);
    };
    if (!std::ranges::all_of(keys, meets_only_if) ||
        !are_jobs_running(options, answer.state, selectors[Part::lag], keys))
      return;
    if (keys.size() > 1 && !selectors[Part::position].empty())
      numbers.add_gap(Part::scope, scope, GapReason::unreadable, "finds the same name twice",
                      "select a name that is unique, because positions cannot be combined");

    numbers.set_was_measured(measured.contains(scope));
    const bool has_own_selector = leads && !selectors[Part::leader_position].empty();
    const auto position =
        numbers.count(has_own_selector ? Part::leader_position : Part::position, keys.first(1));
    ReplicaPosition fact;
    if (!leads && !is_among(numbers.find(Part::lag, keys), options.idle_lag_values))
      fact.told_lag = numbers.duration(Part::lag, keys, options.lag_unit);
    if (!position && !fact.told_lag) return;
    measured.insert(scope);
    fact.member = fact.reported_by = answer.member;
    fact.asked = answer.times;
    fact.role = leads ? Role::leader : Role::replica;
    fact.scope = scope;
    fact.unit = options.position_unit;
    if (position) {
      fact.lineage = kOnlyLineage;
      fact.position = *position;
    }
    into.positions.push_back(std::move(fact));
  }
};

}  // namespace

ApplicationReplication::ApplicationReplication(const ProbeContext& context, const ApplicationOptions& options)
    : options_(&options),
      measured_(context.memory.keep_each<MeasuredScopes>(options.access.member_names())) {}

void ApplicationReplication::add_positions(std::span<const Answer<InstanceState>* const> answers,
                                           const ProvenSelectors& proven, Facts& into) {
  // A second address of a leader has a claim too, but is not among the answers.
  std::set<std::string_view> members;
  for (const auto* answer : answers) members.insert(answer->member);
  LeadersByScope leaders;
  for (const auto& claim : into.claims) {
    if (claim.claim == Claim::leader && members.contains(claim.member))
      leaders[claim.scope].insert(claim.member);
  }
  const bool is_listed_anywhere = std::ranges::any_of(answers, [](const auto* answer) {
    return !answer->state.parts.empty() && answer->state.statuses[Part::lag].has_listing;
  });
  for (const auto* answer : answers) {
    if (answer->state.parts.empty()) continue;
    MemberPositions member{.options = *options_,
                           .answer = *answer,
                           .leaders = leaders,
                           .numbers = SelectedNumbers(*options_, *answer, proven, GapPart::replication, into),
                           .measured = measured_.at(answer->member)->names,
                           .into = into};
    member.add_all(is_listed_anywhere);
  }
}

}  // namespace qw::probes
