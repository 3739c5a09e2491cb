#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/alerting/health/further_subjects.hpp"
#include "daemon/core/model/alert_table.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/problem_code.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::health {

using journal::Severity;

/// The value of the `impact` label.
std::string_view name(Impact impact);

/// The problems of one group and scope share a clock and a headline.
enum class Group : std::uint8_t {
  none,      ///< each problem has its own clock
  service,   ///< the cluster, or one scope, does not serve its clients
  shards,    ///< some partitions, slots or ranges are unavailable
  failover,  ///< the leader would not be replaced
  split,     ///< several sides may accept writes
  consumer,  ///< the pages about one consumer that is late
  cause,     ///< the warning and the page for one cause
};

/// Of the subject of a problem. The order is that of the evidence for the problem.
enum class State : std::uint8_t { failing, unknown, healthy };
/// Why a subject is unknown.
enum class Doubt : std::uint8_t {
  gap,          ///< the round says nothing about the subject, or a report of lost data is within its period
  member_down,  ///< the cluster responds, but the member that could show the subject is down
  warm_up,      ///< the signals of a new probe cannot show the problem yet
  remains,      ///< the symptom is gone, but the backlog behind it has not shrunk
  idle,         ///< no request fails any more, but none has completed
  worse,        ///< its finder reports a worse form of the problem instead
};
struct Judgement {
  State state = State::unknown;
  Doubt doubt = Doubt::gap;
};

struct Problem;
class Survey;

/// One kind of problem.
struct Code {
  ProblemCode id{};
  std::string_view name;  ///< the value of the `code` label
  std::string_view alert;
  Impact impact = Impact::degraded;
  Severity severity = Severity::warning;  ///< of the shipped rule
  Group group = Group::none;
  double wait = 0;         ///< seconds until it is reported, before the allowances of waits.cpp
  double hold = 0;         ///< further seconds until its alert fires, in which a cause can fold it
  double calm = 0;         ///< seconds of recovery until it ends; if 0, separate occurrences are unrelated
  bool recurs = false;     ///< its third occurrence raises it, although it has the timers of a page
  bool is_severe = false;  ///< a warning with the timers of a page
  double period = 0;       ///< seconds for which its signal reports a past event, which a restart forgets
  double shortest = 0;     ///< seconds from its start for which it stays reported, even if it has ended
  /// Decides about an open problem that a round lacks (judgement.hpp). Null for a cause.
  Judgement (*judge)(const Problem& open, Survey& survey) = nullptr;
  bool needs_history = false;  ///< the first rounds after a restart cannot show it
  bool inferred = false;       ///< a daemon that cannot reach the members finds it in a healthy cluster too
  std::string_view what = {};  ///< of the journal's condition
  /// For a problem of lag, consumers, clocks or packet loss: the series that shows whether it has ended.
  std::string_view metric = {};

  bool is_measured() const { return !metric.empty(); }
  bool has_timers_of_page() const { return severity == Severity::critical || is_severe; }
  /// Whether separate occurrences add up on the clock of its episode. The warning about a cause shares an
  /// episode with its page, for which its time must not count.
  bool adds_up() const { return calm > 0 && (group != Group::cause || has_timers_of_page()); }
};

/// Within a group, the most specific code comes first.
std::span<const Code> codes();
inline const Code& code_of(ProblemCode id) {
  return codes()[std::to_underlying(id)];
}
/// For stored names. Null if there is no such code.
const Code* find_code(std::string_view name);

/// After this much time without evidence, the warning about a member that is down replaces a page about it.
inline constexpr Nanoseconds kLongestUnknown = std::chrono::minutes(15);

enum class Stage : std::uint8_t {
  waiting,   ///< it has not lasted long enough for an alert
  hidden,    ///< the alert of another problem reports it
  reported,  ///< its alert fires, unless that is folded, held or disabled
};

/// How far the alert of a problem has come (folds.hpp).
enum class Progress : std::uint8_t {
  absent,   ///< the problem is not reported, or the alert of its cause stands for it
  pending,  ///< within the `hold` of its code
  firing,
};

enum class WaitReason : std::uint8_t {
  confirmation,
  failover,
  still_serving,
  blindness,
  starting,
  overridden,
  lag,  ///< the member's warning replaces the alert about its lag
};

/// Which other alert reports a hidden problem. From `cause` on, these are the excuses of excuses.hpp.
enum class HiddenBy : std::uint8_t { headline, wider_outage, blindness, cause, member, status };
inline constexpr std::array<std::string_view, 6> kHiddenByNames{"headline", "wider_outage", "blindness",
                                                                "cause",    "member",       "status"};
inline std::string_view name(HiddenBy reason) {
  return kHiddenByNames.at(std::to_underlying(reason));
}

/// How the journal, the pages and the command line show an observed problem.
struct JournalEntry {
  journal::Kind kind = journal::Kind::target;
  /// The main clause of the problem's text, followed by its measurements. If it is empty, history/changes has
  /// the words.
  std::string statement;
  std::vector<std::pair<std::string, std::string>> evidence;
  std::optional<double> size;   ///< the journal gets an update when it grows
  double delay = 0;             ///< seconds for which a waiting problem is not shown
  bool flickers = false;        ///< as Fault::flickers
  bool may_be_routine = false;  ///< it is only a warning while it waits
};

/// What a person has been notified of, so that worse harm notifies again (worsening.hpp).
struct Notified {
  /// One for each alert of the problem: the value of its `worsened` label, which the first usually lacks.
  std::vector<std::string> alerts{""};
  double extent = 0;   ///< the lost shards or partitions at the latest notification
  double ago = 0;      ///< seconds since then
  double doubled = 0;  ///< seconds for which the extent has been twice as large
  Page page = {};
};

struct Problem {
  // Set by the finder.
  const Code* code = nullptr;
  TargetId target;      ///< empty for a cause
  Labels labels;        ///< of its alert, without alertname and severity
  std::string subject;  ///< with `code->what`, the key of the journal's condition
  /// Whole sentences that continue "redis sessions: ". describe_problem() completes them.
  std::string text;
  /// The measurements in `text`, such as "45 seconds". The gauges round them (figures.hpp).
  std::vector<std::string> figures = {};
  std::string first_step;
  /// Of a split brain: one line for each side, with the facts in which they differ.
  std::string sides = {};
  std::optional<double> value;          ///< its size, for rules; by default the problem's age
  std::string metric;                   ///< the metric that shows it
  std::set<std::string> witnesses;      ///< the members that a cause has affected, or the sides of a split
  std::vector<TargetId> affected = {};  ///< the targets of a cause
  /// The parts that the account could not read while the problem was observed, and so cannot be hiding it.
  std::set<std::string> denied = {};
  double lasted = 0;              ///< seconds without a break; a finder sets it if the signal knows the start
  bool is_recurring = false;      ///< it has come and gone before it was found
  bool awaits_diagnosis = false;  ///< the next rounds may show that the daemon is isolated
  JournalEntry entry = {};
  std::string precision = {};     ///< "about" or "at least", if `value` is a lag or an offset
  std::string_view symptom = {};  ///< its kind, if a cause can explain it
  /// The status of a consumer whose lag is left to any alert that explains it, if that alert is sent.
  std::optional<ConsumerStatus> implied_by = {};
  std::optional<double> backlog = {};  ///< the messages of a stalled consumer
  /// The harm has built up within this many seconds, so an earlier occurrence has left nothing behind.
  std::optional<double> built_up_in = {};
  bool is_expected = false;  ///< its consumer is expected to run
  /// The requests whose failure showed the problem, by member and RequestEvidence::kind.
  std::set<std::pair<std::string, std::string>> failed_requests = {};

  // Set by the verdict.
  /// Sentences about the members that are not healthy in the latest round, even if the problem is unknown.
  std::string members = {};
  std::string host = {};                  ///< of its member, if it is reported
  WallTime worded = {};                   ///< the time of the latest step
  Impact impact = Impact::degraded;       ///< of the code, or blind if the daemon cannot see the cluster
  Severity severity = Severity::warning;  ///< after overrides
  WallTime since;                         ///< the finder of a cause sets the start of its evidence
  WallTime last_observed;
  State state = State::failing;
  Doubt doubt = Doubt::gap;  ///< of the last round, while it is unknown
  double wait = 0;
  WaitReason wait_reason = WaitReason::confirmation;
  Stage stage = Stage::waiting;
  HiddenBy hidden_by = HiddenBy::headline;
  Progress progress = Progress::absent;
  double pending_for = 0;    ///< the seconds of its hold that have passed
  bool is_headline = false;  ///< it stays reported until all problems that it implies have ended
  double absent = 0;         ///< seconds since it was last observed
  /// Seconds since it was observed in which its member was down or idle, or its backlog remained.
  double unconfirmed = 0;
  /// If it has not been observed since the probe was created: for how many seconds that probe has seen its
  /// subject.
  std::optional<double> warmed_up = {};
  std::optional<double> hastened_wait = {};  ///< of the previous round, if its reason was `lag`
  Notified notified = {};

  bool is_firing() const { return stage == Stage::reported && progress == Progress::firing; }
  /// Another fault explains it, so its wait is paused.
  bool is_excused() const { return hidden_by >= HiddenBy::cause; }
};
using Problems = std::vector<Problem>;

}  // namespace qw::health
