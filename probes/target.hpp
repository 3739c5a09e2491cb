#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "daemon/core/base/thread_owner.hpp"
#include "daemon/core/model/round.hpp"
#include "probes/own_delay.hpp"
#include "probes/pod_hosts.hpp"
#include "probes/probe.hpp"
#include "probes/signals/coverage/fault_texts.hpp"
#include "probes/signals/coverage/gaps.hpp"
#include "probes/signals/coverage/reachability.hpp"
#include "probes/signals/judgement.hpp"
#include "probes/signals/redundancy/redundancy.hpp"

namespace qw::probes {

/// Families that every target reports, whatever its kind, for the metric reference.
std::span<const MetricFamily* const> target_families();
/// Every family that a round of any system can contain. A family may be listed more than once.
std::vector<const MetricFamily*> round_families();

/// By scope, since when nobody leads.
using Absences = std::map<std::string, SteadyTime>;
/// An absence that nobody has seen for longer may be another one than that of now.
inline constexpr Nanoseconds kSameAbsence = std::chrono::minutes(5);
Absences absences_in(const Round& round);
/// Those of a target before a restart, a reload or a take-over. Nothing: it is not known yet.
using EarlierAbsences = std::function<std::optional<Absences>(const TargetId&)>;

/// A probe and the signals that judge what it finds: one measure() is one round, second looks included.
class Target {
 public:
  Target(TargetId id, std::unique_ptr<Probe> probe, const Clock& clock, EarlierAbsences earlier = {});

  /// Asks everybody, lets the signals ask again at once where they must (a bounded number of times, all
  /// before `deadline`), and returns the whole round. Never fails: what went wrong is in the round.
  Task<Round> measure(SteadyTime deadline);
  /// Like measure(), but calls `own_delay` if a request has timed out, because that may be the daemon's own
  /// fault. There is no round if doubt_timeouts() leaves nothing to judge.
  Task<std::optional<Round>> measure_unless_delayed(SteadyTime deadline, std::function<OwnDelay()> own_delay);
  /// The last round is not published, so the next one gets its number.
  void discard_round() { --rounds_; }
  /// The rounds to come ask by `probe`, because the list of members changed. Between two rounds. What the
  /// signals know stays, but for members of whom the first round that succeeds says nothing.
  void exchange_probe(std::unique_ptr<Probe> probe);
  /// What the next probe must be given in its context to continue with this one's state.
  const ProbeMemory& memory() const { return memory_; }
  void set_memory(ProbeMemory memory) { memory_ = std::move(memory); }
  /// The round under way will be discarded, so it submits no more work and ends as a cancelled one.
  void retire() { retired_ = true; }
  /// The failed round that stands for a measure() that had to be cancelled.
  Round abandon(std::string_view reason);
  const TargetId& id() const { return id_; }
  /// Applies these thresholds and labels from the next probe round on.
  void set_tuning(TuningPtr tuning) { tuning_ = std::move(tuning); }
  /// Sets Traits::own_host from the next probe round on. A replay keeps the recorded value instead.
  void detect_own_host() { detects_own_host_ = true; }
  /// Sets Traits::lists_risks, which a replay takes from the recording instead. `last_round` finds the stores
  /// that the cluster depends on, and may be empty.
  void list_risks(std::function<RoundPtr(const TargetId&)> last_round);
  /// Makes the next round, and those of the next second, list the risks with data from after `since`.
  void request_risks(SteadyTime since);
  /// Once the target is large, its signals run there. Null: they run in the caller's thread.
  void set_pool(async::WorkerPool* pool) { pool_ = pool; }
  /// Whether a round has had so many facts or series that it takes more than a millisecond.
  bool is_large() const { return large_; }
  /// Rounds have no series of these families.
  void omit(std::span<const MetricFamily* const> families) { samples_.omit(families); }

 private:
  Question first_question();
  void find_stores(const Facts& facts);
  void note_size(const Facts& facts);
  /// Runs `work`, which may use the signals and the round, on a worker if the target is large.
  Task<void> judge(std::function<void()> work);
  bool may_look(SteadyTime deadline) const { return !cancelled_ && clock_.steady() < deadline; }
  void prepare_first(Round& round, Facts& facts);
  void observe_first(Round& round, Facts facts);
  /// Whether anybody could be asked; what is found out is judged and added to the round.
  Task<bool> look(Round& round, Question question, SteadyTime deadline);
  void note_look(Round& round, Look::About about, std::string member);
  Task<void> follow_up(Round& round, SteadyTime deadline);
  Question next_question(Look::About about);
  void apply_tuning();
  Round new_round() const;
  void resume_absences();
  void finish(Round& round);

  ThreadOwner thread_;  ///< a worker may use only the signals, and only while the round waits for it
  TargetId id_;
  ProbeMemory memory_;
  std::unique_ptr<Probe> probe_;
  const Clock& clock_;
  EarlierAbsences earlier_;  ///< empty once it has answered
  signals::Judgement judgement_;
  signals::Reachability reachability_;
  signals::Gaps gaps_;
  signals::FaultTexts fault_texts_;
  signals::Redundancy redundancy_;
  bool lists_risks_ = false;
  std::function<RoundPtr(const TargetId&)> last_round_;
  RisksByTarget stores_;
  std::optional<SteadyTime> fresh_since_;
  SteadyTime requested_until_;
  std::set<std::string> failed_members_;  ///< in the last round that was not doubted, and ever since
  Samples samples_;
  signals::ConsumerOverflow overflow_;
  TuningPtr tuning_;
  PodHosts pod_hosts_;
  std::uint64_t rounds_ = 0;
  bool detects_own_host_ = false;
  bool exchanged_ = false;  ///< and no round has succeeded since
  async::WorkerPool* pool_ = nullptr;
  bool large_ = false;
  bool retired_ = false;
  // Of the last round.
  bool cancelled_ = false;  ///< while a worker judged it
  SteadyTime started_;
  WallTime at_;
};

}  // namespace qw::probes
