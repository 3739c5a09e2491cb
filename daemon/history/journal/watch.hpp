#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/changes/picked.hpp"
#include "daemon/history/changes/problem_list.hpp"
#include "daemon/history/journal/event.hpp"

namespace qw::journal {

/// Keeps the list of problems of each target, and turns its changes into events. Pure.
class Watch {
 public:
  Watch();
  ~Watch();
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  /// Call it before the first round. The verdict must outlive the following rounds.
  void follow(const health::Verdict& verdict) { verdict_ = &verdict; }

  /// What this round changed, in the order of Kind. `problems` is the verdict on the target. A failed round
  /// ends nothing, and a first round has nothing that happened.
  std::vector<Event> on_round(const Round& round, const health::Problems& problems);
  /// For a large round: a job that does most of on_round()'s work in advance, on any thread. While it runs,
  /// `round` must live, and no other round of its target may be passed to this watch.
  std::function<void()> preparation(const Round& round);

  /// The events that an earlier run left open. Each continues if the target's next list has its problem.
  void restore(std::span<const Event> open);
  /// The target is no longer probed. Returns the ends of its problems, with the text `why`.
  std::vector<Event> forget(const TargetId& target, WallTime at, std::string_view why);
  /// Returns the ends of the problems of members that the target no longer has.
  std::vector<Event> forget_members(const TargetId& target, std::span<const std::string> members,
                                    WallTime at);

  /// Of all targets, followed by the causes that are waiting.
  ProblemList problems() const;
  /// Whether the target has responded, and has nothing but notes.
  bool is_healthy(const TargetId& target) const;
  /// Problems and events that the caps have left out since the start.
  std::uint64_t left_out() const { return left_out_; }
  /// Rises with each round that had an event, or changed the length of the list.
  std::uint64_t changes() const { return changes_; }

 private:
  struct State;

  const std::shared_ptr<State>& state_of(const TargetId& target);
  Findings findings_of(const Round& round, State& state);
  bool is_news(const Finding& event, const Round& round, SteadyTime before);

  std::map<TargetId, std::shared_ptr<State>> targets_;
  const health::Verdict* verdict_ = nullptr;
  Picker picker_;
  std::map<std::string, SteadyTime> own_steps_;  ///< by direction, until when one was told
  std::uint64_t left_out_ = 0;
  std::uint64_t changes_ = 0;
};

}  // namespace qw::journal
