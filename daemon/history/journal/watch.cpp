#include "daemon/history/journal/watch.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "daemon/history/changes/finders.hpp"
#include "daemon/history/journal/problem_record.hpp"

namespace qw::journal {

struct Watch::State {
  ProblemList listed;
  ProblemRecord record;
  Memory memory;
  std::uint64_t number = 0;  ///< of the last round; 0: none yet
  SteadyTime last_answer{};
  /// The findings of the round that finished at that time, which on_round() has yet to see.
  std::optional<std::pair<SteadyTime, Findings>> prepared;

  Findings find(const Round& round, Picker& picker) {
    // A target that was made anew counts from the beginning.
    if (round.number <= std::exchange(number, round.number)) memory.counters.reset();
    Findings out;
    if (round.success) find_all(round, picker, memory, out);
    return out;
  }
};

Watch::Watch() = default;
Watch::~Watch() = default;

const std::shared_ptr<Watch::State>& Watch::state_of(const TargetId& target) {
  auto& state = targets_[target];
  if (!state) state = std::make_shared<State>();
  return state;
}

std::function<void()> Watch::preparation(const Round& round) {
  return [&round, state = state_of(round.target)] {
    Picker picker;
    state->prepared.emplace(round.finished, state->find(round, picker));
  };
}

Findings Watch::findings_of(const Round& round, State& state) {
  auto prepared = std::exchange(state.prepared, std::nullopt);
  auto out = prepared && prepared->first == round.finished ? std::move(prepared->second)
                                                           : state.find(round, picker_);
  apply_severities(verdict_->policy(), out);
  lower_losses_of_unused_consumers(verdict_->consumers_in_use(round.target), verdict_->policy(), out);
  std::erase_if(out.events, [&](const Finding& event) { return !is_news(event, round, state.last_answer); });
  return out;
}

std::vector<Event> Watch::on_round(const Round& round, const health::Problems& problems) {
  auto& state = *state_of(round.target);
  auto findings = findings_of(round, state);
  if (round.success) state.last_answer = round.finished;
  const auto before = state.listed.size();
  state.listed = list_problems(round, problems, std::move(findings.notes), *verdict_, state.listed);

  auto changes = state.record.update(round, state.listed, findings.events);
  left_out_ += changes.left_out;
  if (!changes.events.empty() || state.listed.size() != before) ++changes_;
  return std::move(changes.events);
}

/// A step of our own clock is seen by every target: it is told once, and of none of them.
bool Watch::is_news(const Finding& event, const Round& round, SteadyTime before) {
  if (event.what != kOwnStep) return true;
  auto& told = own_steps_[event.subject];
  if (before < told) return false;
  told = round.finished;
  return true;
}

void Watch::restore(std::span<const Event> open) {
  for (const auto& event : open) state_of(event.target)->record.restore(event);
}

std::vector<Event> Watch::forget(const TargetId& target, WallTime at, std::string_view why) {
  const auto known = targets_.extract(target);
  if (!known) return {};
  return known.mapped()->record.end_if([](const ListedProblem&) { return true; }, at, why);
}

std::vector<Event> Watch::forget_members(const TargetId& target, std::span<const std::string> members,
                                         WallTime at) {
  const auto known = targets_.find(target);
  if (known == targets_.end()) return {};
  std::set<std::string> gone;
  for (const auto& member : members) gone.insert(subject_of(member));
  const auto is_gone = [&gone](const ListedProblem& problem) { return gone.contains(problem.subject); };
  auto& state = *known->second;
  std::erase_if(state.listed, [&is_gone](const auto& problem) { return is_gone(*problem); });
  return state.record.end_if(is_gone, at, "member was removed from the target");
}

ProblemList Watch::problems() const {
  ProblemList out;
  for (const auto& [id, state] : targets_) out.append_range(state->listed);
  out.append_range(list_waiting_causes(*verdict_));
  return out;
}

bool Watch::is_healthy(const TargetId& target) const {
  const auto known = targets_.find(target);
  return known != targets_.end() && known->second->last_answer != SteadyTime{} &&
         std::ranges::all_of(known->second->listed, &ListedProblem::is_note);
}

}  // namespace qw::journal
