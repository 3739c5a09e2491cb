#include "daemon/history/journal/watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/changes/finders.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/incident_record.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/pace.hpp"
#include "daemon/history/journal/updates.hpp"

namespace qw::journal {
namespace {

/// Whether it was told that something began: only then its end is.
enum class Told : std::uint8_t { yes, withheld, not_yet };

struct Open {
  Condition condition;
  SteadyTime heard{};  ///< the last round that said something about it
  Told told = Told::yes;
  SteadyTime began{};
  /// Of what flickers: the first of the rounds that show it no more.
  std::optional<SteadyTime> gone_since = {};
  WallTime gone_at{};
  Peak peak = {};
  std::optional<WallTime> recovered = {};  ///< since then, only the verdict keeps it open
  bool is_observed = true;                 ///< by this process
};

/// What was there for a moment is gone at once, too.
bool is_shown(const Open& one) {
  return one.told != Told::not_yet || !one.gone_since;
}

Condition condition_of(const Event& event) {
  return {.kind = event.kind,
          .severity = event.severity,
          .target = event.target,
          .subject = event.subject,
          .what = event.what,
          .text = event.text,
          .since = event.at,
          .unknown_since = {},
          .evidence = event.evidence};
}

/// A condition that was restored from the journal of 0.3.0 has no impact.
bool ends_with_verdict(const Open& open) {
  const auto has_impact = [](const auto& pair) { return pair.first == "impact"; };
  return std::ranges::any_of(open.condition.evidence, has_impact) ||
         (!open.is_observed && is_of_verdict(open.condition.what));
}

/// The findings of a round that on_round() has yet to see.
struct PreparedFindings {
  PreparedFindings(SteadyTime finished_, Findings::IsOpen keys_)
      : finished(finished_), keys(std::move(keys_)) {}

  SteadyTime finished;
  Findings::IsOpen keys;  ///< a copy, since conditions may be restored or forgotten meanwhile
  Findings findings{keys};
};

}  // namespace

struct Watch::State {
  std::map<ConditionKey, Open> open;
  Findings::IsOpen keys;  ///< of `open`
  Memory memory;
  Pace pace;
  std::uint64_t number = 0;  ///< of the last round; 0: none yet
  SteadyTime last_answer{};
  std::shared_ptr<PreparedFindings> prepared;

  void begin(const Round& round) {
    // A target that was made anew counts from the beginning.
    if (round.number <= number) memory.counters.reset();
    number = round.number;
  }
  void add(ConditionKey key, Open one) {
    keys.insert(key);
    open.insert_or_assign(std::move(key), std::move(one));
  }
  auto remove(std::map<ConditionKey, Open>::iterator at) {
    keys.erase(at->first);
    return open.erase(at);
  }
  std::ptrdiff_t shown() const {
    return std::ranges::count_if(open, [](const auto& entry) { return is_shown(entry.second); });
  }
};

/// The events of one round, as far as they may be told.
struct Watch::Tell {
  Tell(State& state_, const Round& round_, std::uint64_t& left_out_)
      : state(state_), round(round_), left_out(left_out_) {}

  bool add(Event event) {
    // A lost end would keep its incident open.
    if (events.size() >= kMostEvents && event.change != Change::ended) {
      ++left_out;
      return false;
    }
    make_safe(event);
    events.push_back(std::move(event));
    return true;
  }

  /// The same key is told at its own pace.
  bool add_paced(Event event) {
    const ConditionKey key{event.what, event.subject};
    if (!state.pace.take(key, round.finished)) {
      ++left_out;
      return false;
    }
    if (const auto withheld = state.pace.withheld(key); withheld > 0)
      event.evidence.emplace_back("withheld_before", std::to_string(withheld));
    return add(std::move(event));
  }

  void began(Findings::Finding finding) {
    if (state.open.size() >= kMostConditions) {
      ++left_out;
      return;
    }
    ConditionKey key{finding.what, finding.subject};
    auto event = event_of(finding, Change::began);
    make_safe(event);
    auto condition = condition_of(event);
    Peak peak;
    if (finding.size) peak.observe(event, *finding.size);
    peak.journaled(event.text, finding.size.value_or(0), round.finished);
    auto told = Told::not_yet;
    if (!finding.flickers) told = add_paced(std::move(event)) ? Told::yes : Told::withheld;
    state.add(std::move(key), {.condition = std::move(condition),
                               .heard = round.finished,
                               .told = told,
                               .began = round.finished,
                               .peak = std::move(peak)});
  }

  /// What has held for long enough to be an event.
  void lasts(Open& open) {
    if (open.told != Told::not_yet || round.finished - open.began < kMatters) return;
    open.told = add_paced(beginning_of(open.condition)) ? Told::yes : Told::withheld;
  }

  /// What flickers is not over because one round does not show it. True: it is by now.
  bool is_over(Open& open) {
    open.heard = round.finished;
    if (!open.gone_since) {
      open.gone_since = round.finished;
      open.gone_at = round.at;
      open.condition.unknown_since.reset();
      open.condition.text += " (intermittent)";
    }
    return round.finished - *open.gone_since >= kMatters;
  }

  void goes_on(Open& open, Findings::Finding finding) {
    auto& condition = open.condition;
    const bool worse = finding.severity > condition.severity;
    auto event = event_of(finding, Change::happened);
    make_safe(event);
    condition.severity = finding.severity;
    condition.text = event.text;
    condition.evidence = event.evidence;
    condition.unknown_since.reset();
    open.heard = round.finished;
    open.gone_since.reset();
    open.recovered.reset();
    open.is_observed = true;
    const bool begins = open.told == Told::not_yet;
    lasts(open);
    if (finding.size) open.peak.observe(event, *finding.size);
    if ((worse && add_paced(std::move(event))) || begins) {
      open.peak.journaled(condition.text, finding.size.value_or(0), round.finished);
    } else if (open.told == Told::yes && updates.size() < kMostEvents) {
      add_update(open.peak.take_update(round.finished), round.at);
    }
  }

  void add_update(std::optional<Event> update, WallTime at) {
    if (!update || updates.size() >= kMostEvents) return;
    update->at = at;
    updates.push_back(std::move(*update));
  }

  void ended(std::map<ConditionKey, Open>::iterator at, std::string text, Evidence evidence = {}) {
    const auto& one = at->second;
    if (one.told == Told::yes) {
      const auto end = one.gone_since ? one.gone_at : round.at;
      add_update(one.peak.final_update(), end);
      if (one.recovered) evidence.emplace_back(kRecoveredEvidence, print_timestamp(*one.recovered));
      add(end_of(beginning_of(one.condition), end, std::move(text), std::move(evidence)));
    }
    state.remove(at);
  }

  void hold(Open& open, health::State presence) const {
    auto& condition = open.condition;
    open.heard = round.finished;
    open.recovered =
        presence == health::State::healthy ? std::optional(open.recovered.value_or(round.at)) : std::nullopt;
    if (presence != health::State::unknown) {
      condition.unknown_since.reset();
    } else if (!condition.unknown_since) {
      condition.unknown_since = round.at;
    }
  }

  void apply(Findings& findings, const health::Problems& problems, const health::Policy* policy) {
    const auto held = apply_verdict(round, problems, findings);
    if (policy != nullptr) mark_disabled_alerts(*policy, findings);
    const bool all_wait = std::ranges::all_of(problems, [](const health::Problem& problem) {
      return problem.stage == health::Stage::waiting || problem.severity != Severity::critical;
    });
    for (auto& finding : findings.over()) {
      const auto found = state.open.find({finding.what, finding.subject});
      if (found == state.open.end() || held.contains(found->first) ||
          (finding.flickers && !is_over(found->second)))
        continue;
      ended(found, std::move(finding.text), std::move(finding.evidence));
    }
    for (auto& finding : findings.wrong()) {
      const auto found = state.open.find({finding.what, finding.subject});
      found == state.open.end() ? began(std::move(finding)) : goes_on(found->second, std::move(finding));
    }
    for (auto at = state.open.begin(); at != state.open.end();) {
      const auto next = std::next(at);
      auto& open = at->second;
      if (const auto problem = held.find(at->first); problem != held.end()) {
        const auto [presence, severity] = problem->second;
        hold(open, presence);
        // The page has ended, and only its warning remains.
        open.condition.severity = std::min(open.condition.severity, severity);
        // Its wait is paused, so no page is on its way.
        if (round.success && presence == health::State::unknown && all_wait)
          open.condition.severity = std::min(open.condition.severity, Severity::warning);
      } else if (round.success && open.heard != round.finished && ends_with_verdict(open)) {
        ended(at, "");
      }
      at = next;
    }
  }

  Event event_of(const Findings::Finding& finding, Change change) const {
    return {.at = round.at,
            .kind = finding.kind,
            .change = change,
            .severity = finding.severity,
            .target = round.target,
            .subject = finding.subject,
            .what = finding.what,
            .text = finding.text,
            .evidence = finding.evidence};
  }

  State& state;
  const Round& round;
  std::uint64_t& left_out;
  std::vector<Event> events;
  std::vector<Event> updates;  ///< apart, so that they never crowd out an event
};

Watch::Watch() = default;
Watch::~Watch() = default;

void Watch::follow(health::Verdict& verdict) {
  verdict_ = &verdict;
  policy_ = &verdict.policy();
}

std::function<void()> Watch::preparation(const Round& round) {
  if (!round.success) return [] {};
  auto& state = targets_[round.target];
  if (!state) state = std::make_shared<State>();
  state->begin(round);
  state->prepared = std::make_shared<PreparedFindings>(round.finished, state->keys);
  return [&round, state, prepared = state->prepared] {
    Picker picker;
    find_all(round, picker, state->memory, prepared->findings);
  };
}

std::vector<Event> Watch::on_round(const Round& round, const health::Problems& problems) {
  auto& known = targets_[round.target];
  if (!known) known = std::make_shared<State>();
  auto& state = *known;
  if (state.prepared && state.prepared->finished != round.finished) state.prepared = nullptr;
  if (!state.prepared) state.begin(round);
  const auto shown = state.shown();
  Tell tell(state, round, left_out_);
  if (round.success) {
    judge(state, round, problems, tell);
  } else {
    for (auto& [key, one] : state.open) {
      if (key.what != kTargetDown && !one.condition.unknown_since) one.condition.unknown_since = round.at;
    }
    Findings findings(state.keys);
    tell.apply(findings, problems, policy_);
  }
  if (!tell.events.empty() || state.shown() != shown) ++changes_;
  tell.events.insert(tell.events.begin(), tell.updates.begin(), tell.updates.end());
  std::ranges::stable_sort(tell.events, {}, &Event::kind);
  return std::move(tell.events);
}

void Watch::judge(State& state, const Round& round, const health::Problems& problems, Tell& tell) {
  const auto prepared = std::exchange(state.prepared, nullptr);
  Findings found_now(state.keys);
  if (!prepared) find_all(round, picker_, state.memory, found_now);
  auto& findings = prepared ? prepared->findings : found_now;
  if (verdict_ != nullptr) {
    apply_severities(*policy_, findings);
    lower_losses_of_unused_consumers(verdict_->consumers_in_use(round.target), *policy_, findings);
  }
  tell.apply(findings, problems, policy_);
  for (auto& finding : findings.events()) {
    auto event = tell.event_of(finding, Change::happened);
    if (is_news(event, round, state.last_answer)) tell.add_paced(std::move(event));
  }
  for (auto at = state.open.begin(); at != state.open.end();) {
    const auto next = std::next(at);
    auto& one = at->second;
    if (one.heard == SteadyTime{}) one.heard = round.finished - Nanoseconds(1);  // of an earlier run
    if (one.heard != round.finished) {
      if (!one.condition.unknown_since) one.condition.unknown_since = round.at;
      if (round.finished - one.heard >= kGiveUpAfter)
        tell.ended(at, fmt::format("no data for {}; the outcome is unknown",
                                   spoken_duration(seconds(kGiveUpAfter))));
    }
    at = next;
  }
  state.last_answer = round.finished;
}

/// A step of our own clock is seen by every target: it is told once, and of none of them.
bool Watch::is_news(const Event& event, const Round& round, SteadyTime before) {
  if (event.what != kOwnStep) return true;
  auto& told = own_steps_[event.subject];
  if (before < told) return false;
  told = round.finished;
  return true;
}

void Watch::restore(std::span<const Event> open, WallTime at) {
  for (const auto& event : open) {
    auto& known = targets_[event.target];
    if (!known) known = std::make_shared<State>();
    const ConditionKey key{event.what, event.subject};
    if (const auto found = known->open.find(key); found != known->open.end()) {
      found->second.condition.since = event.at;
      found->second.told = Told::yes;
      continue;
    }
    if (known->open.size() >= kMostConditions) {
      ++left_out_;
      continue;
    }
    Open one{.condition = condition_of(event), .is_observed = false};
    one.condition.unknown_since = at;
    known->add(key, std::move(one));
  }
}

std::vector<Event> Watch::forget_members(const TargetId& target, std::span<const std::string> members,
                                         WallTime at) {
  std::vector<Event> ends;
  const auto known = targets_.find(target);
  if (known == targets_.end()) return ends;
  std::set<std::string> gone;
  for (const auto& member : members) gone.insert(subject_of(member));
  auto& state = *known->second;
  for (auto one = state.open.begin(); one != state.open.end();) {
    const auto next = std::next(one);
    if (gone.contains(one->first.subject)) {
      if (one->second.told == Told::yes)
        ends.push_back(end_of(beginning_of(one->second.condition), at, "member was removed from the target"));
      state.remove(one);
    }
    one = next;
  }
  return ends;
}

void Watch::forget(const TargetId& target) {
  targets_.erase(target);
}

std::vector<Condition> Watch::conditions() const {
  std::vector<Condition> out;
  for (const auto& [id, state] : targets_) {
    for (const auto& [key, one] : state->open) {
      if (!is_shown(one)) continue;
      out.push_back(one.condition);
      out.back().told = one.told == Told::yes;
      // One that an earlier run left open has yet to be judged by the verdict or by a rule.
      if (!ends_with_verdict(one) && policy_ != nullptr && !policy_->alerts.empty())
        out.back().severity = Severity::info;
      if (one.recovered) out.back().text += " (recovering)";
    }
  }
  std::ranges::stable_sort(
      out, {}, [](const Condition& one) { return std::tuple(-static_cast<int>(one.severity), one.since); });
  return out;
}

}  // namespace qw::journal
