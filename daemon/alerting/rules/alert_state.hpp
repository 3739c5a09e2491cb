#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/alerting/health/further_subjects.hpp"
#include "daemon/alerting/promql/value.hpp"
#include "daemon/alerting/rules/data_gap.hpp"
#include "daemon/alerting/rules/derived_series.hpp"
#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/alerting/rules/selectors.hpp"
#include "daemon/core/model/coverage.hpp"
#include "daemon/core/model/labels.hpp"
#include "daemon/core/model/round.hpp"

namespace qw::rules {

enum class AlertState : std::uint8_t { inactive, pending, firing };
/// "inactive", "pending", "firing".
std::string_view name(AlertState state);

/// One alert of a rule: what the expression gave for one label set, and since when. All times are on the
/// daemon's own time line (rule_engine.hpp).
struct ActiveAlert {
  Labels labels;  ///< alertname among them
  Labels annotations;
  double value = 0;
  AlertState state = AlertState::pending;
  Millis active_at = 0;               ///< since when the condition holds
  std::optional<Millis> fired_at;     ///< since when it fires
  std::optional<Millis> resolved_at;  ///< of an inactive one: when it ended
  std::optional<Millis> keep_firing_since;
  /// Since when nobody knows: its condition is not seen, but neither is its target.
  std::optional<Millis> unknown_since;
  /// The labels of those names in the expression's result; empty where it has none.
  std::string system, target;
  /// The daemon was away for longer than kAlertLifetime. The alert is not sent until its condition is seen.
  bool is_expired = false;
  /// For how long its target has responded without data about it, if that is bounded.
  Millis unconfirmed = 0;
  health::Page page = {};  ///< of a critical alert of a plain rule
  /// The parts of its target that the account could not read when the condition was last observed.
  std::set<std::string> denied = {};

  bool operator==(const ActiveAlert&) const = default;
};
/// Marks the alert as expired, unless it reports lost data, which no later probe can confirm.
void expire(ActiveAlert& alert);
/// The labels of each alert that is sent for it, the latest page last. They may add `worsened`, which the
/// rule's own series, such as ALERTS, lack.
std::vector<Labels> labels_to_send(const ActiveAlert& alert);
using ActiveAlertPtr = std::shared_ptr<const ActiveAlert>;

/// Resolved alerts are kept for this long, so that whoever sends them can repeat it.
inline constexpr Millis kResolvedRetention = 15 * 60 * 1000;
/// An alert that is older than our watch over its target is not over before that has lasted so long, and for
/// as long as the rule looks back or waits: what it takes to raise it, it takes to deny it.
inline constexpr Millis kLeastWatched = 60 * 1000;

/// For an alert whose own first step is not known.
inline constexpr std::string_view kGeneralFirstStep =
    "Open the alert's link for the details and the next steps.";

/// A target of the configuration, and whether its last round gave data.
struct TargetHealth {
  std::string system;
  std::string target;
  Coverage coverage;  ///< of its last round
  /// The metric names of its last good round; null: it may have any.
  std::shared_ptr<const std::set<std::string, std::less<>>> names = nullptr;
  /// When its first round ended, in this process and under its present configuration: whatever counts from a
  /// first look counts from then. Nothing: it has had none yet.
  std::optional<Millis> watched_since = 0;
  /// While it has a split brain: the first step that replaces that of its alerts.
  std::string deferral = {};
};

/// What is known about the data behind a cycle.
struct DataHealth {
  std::vector<TargetHealth> targets;  ///< in order of system and target
  /// Since when there is history: the daemon's start. What a rule looks at from before that is missing.
  Millis since = 0;
  Millis paused = 0;  ///< the total time for which the daemon was suspended, such as in a frozen VM
};

/// Which of a rule's series are there, as far as their labels agree with those of an alert.
enum class SeriesThere : std::uint8_t { all, some, none };

/// The states of all alerts of one rule, as in Prometheus; and, unless it is switched off, an alert whose
/// target or member did not answer keeps its state. Copies share their alerts, none of which ever changes:
/// one copy can be read while the next evaluation makes another.
class AlertStates {
 public:
  explicit AlertStates(RulePtr rule);

  /// One result of the expression with its labels and annotations expanded.
  struct Candidate {
    Labels labels;
    Labels annotations;
    double value = 0;
    std::string system, target;
    Labels source = {};       ///< the labels of the result
    bool incomplete = false;  ///< expanding a template failed
    /// Where in all() the alert of these labels stands, if that is known; then `labels` may be empty.
    std::optional<std::size_t> known = std::nullopt;
    bool same_annotations = false;  ///< as the known one has; then `annotations` may be empty
  };
  /// Whether the series that an alert may come from are there.
  using Look = std::function<SeriesThere(const ActiveAlert&)>;
  /// How long the longest lasting of the durations has lasted that the rule compares, in the alert's series.
  using Lasted = std::function<Millis(const ActiveAlert&)>;
  /// One evaluation at `at`; health null: no data means that the condition is false. Errors as in Prometheus:
  /// two candidates with the same labels change nothing, more than `limit` alerts forget them all.
  Result<void> update(std::vector<Candidate> candidates, Millis at, std::size_t limit,
                      const DataHealth* health, const Look& look = nullptr, const Lasted& lasted = nullptr);

  /// In place of update(), for an alert of the verdict: `firing` are now the alerts of the target, with their
  /// annotations. It only records when each began and ended.
  void record(const TargetId& target, std::map<Labels, Labels> firing, Millis at, const DataHealth& health);
  void forget_resolved(Millis at);

  /// Gives the alerts about a target that has a split brain its deferral, and the others their own first
  /// step.
  void defer_first_steps(const DataHealth& health);

  struct Entry {
    ActiveAlertPtr alert;
    std::shared_ptr<const Labels> source;  ///< of the result that it came from; null: not known
    bool incomplete = false;
    DataGap gap;
    std::shared_ptr<const std::string> own_step;  ///< null unless a deferral has replaced it
    struct Series {
      DerivedSeriesPtr pending, firing, for_state, unknown;
    };
    std::shared_ptr<const Series> series;  ///< what it writes; null: nothing so far
  };
  /// In order of labels.
  const std::vector<Entry>& all() const { return alerts_; }
  const ActiveAlert* find(const Labels& labels) const;
  /// The alert that came from a result of these labels, where results come in about the same order each time.
  /// `cursor`: 0 for the first result, then handed on from one to the next.
  std::optional<std::size_t> recall(std::size_t& cursor, const Labels& source) const;
  /// What the active alerts write: ALERTS, ALERTS_FOR_STATE, and which are unknown.
  std::vector<DerivedSample> write(const DerivedFamilies& families);

  AlertState state() const;
  bool any_pending() const;
  /// Rises whenever an alert begins, fires, ends, or its target stops or starts to answer.
  std::uint64_t transitions() const { return transitions_; }
  /// Takes over the alerts of an earlier version of the rule, or of an earlier run.
  void restore(std::vector<ActiveAlert> alerts);
  /// Goes on with alerts of another daemon, but for those that are known here.
  void adopt(std::vector<ActiveAlert> alerts);
  /// Forgets the pending and firing alerts of a target, and returns them: another daemon goes on with them.
  std::vector<ActiveAlertPtr> let_go(std::string_view system, std::string_view target);
  const Rule& rule() const { return *rule_; }
  const std::vector<RuleSelector>& selectors() const { return *selectors_; }

 private:
  std::size_t place_of(const Labels& labels) const;
  void discount_pause(Millis paused);
  void note_further_subjects(Millis at);
  void leave_out_unseen(std::vector<Candidate>& candidates, const DataHealth& health) const;
  bool is_unknown(ActiveAlert& alert, DataGap& gap, Millis at, const DataHealth& health, const Look& look,
                  const Lasted& lasted) const;
  bool lacks_data(const ActiveAlert& alert, const DataHealth& health, const Look& look) const;
  bool is_too_new(const ActiveAlert& alert, std::optional<Millis> watched_since, Millis at) const;
  bool may_last_longer(const ActiveAlert& alert, Millis watched, const Lasted& lasted) const;
  bool reads_series_of(const TargetHealth& target) const;
  bool keeps_firing(ActiveAlert& alert, Millis at) const;
  enum class Outcome : std::uint8_t { active, ended, gone };
  void take(Entry& entry, Candidate& candidate, Millis at, const DataHealth* health);
  Outcome present(ActiveAlert& alert, Millis at);
  Outcome missing(ActiveAlert& alert, DataGap& gap, Millis at, const DataHealth* health, const Look& look,
                  const Lasted& lasted);

  RulePtr rule_;
  std::shared_ptr<const std::vector<RuleSelector>> selectors_;
  bool asks_for_absence_;
  Millis range_;
  Millis threshold_;
  std::vector<Entry> alerts_;
  /// The alert of each candidate of the last update, in their order.
  std::vector<std::uint32_t> order_;
  std::uint64_t transitions_ = 0;
  std::optional<Millis> updated_;  ///< the time of the last update, moved forward by pauses
  std::optional<Millis> paused_;   ///< DataHealth::paused at the last update
};
using AlertStatesPtr = std::shared_ptr<const AlertStates>;

}  // namespace qw::rules
