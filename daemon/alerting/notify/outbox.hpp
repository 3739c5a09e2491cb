#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "daemon/core/model/alert.hpp"

namespace qw::notify {

/// Names of alerts; null: none.
using Names = std::shared_ptr<const std::set<std::string, std::less<>>>;

/// Decides what becomes of the alerts that were raised while the daemon was cut off. Set all or none.
struct BacklogChecks {
  std::function<bool()> has_lost_members;
  std::function<bool(const Labels&)> is_about_data;
  /// Whether a probe round that began after this time found an outage of the alert's target.
  std::function<bool(const Labels&, SteadyTime)> has_outage_since;
  /// Whether the alert still fires only because its problem may recur. May be null.
  std::function<bool(const Labels&)> is_over = nullptr;
  /// Whether the alert's target has had no probe round yet, so that the alert is from an earlier run.
  std::function<bool(const Labels&)> is_unprobed = nullptr;
  /// True if a probe round shows the problem of the alert, false if it shows a recovery, and otherwise
  /// nothing. Set both of these or neither.
  std::function<std::optional<bool>(const Labels&)> is_confirmed = nullptr;
};

/// What one Alertmanager still has to hear. It is a state, not a queue: for each alert it knows what that
/// Alertmanager acknowledged last, so nothing is lost while it is away and nothing piles up. Sent means
/// acknowledged.
///
/// Pure; times are passed in.
class Outbox {
 public:
  struct Options {
    Options() = default;
    /// A firing alert is said again after this long.
    Nanoseconds resend = std::chrono::seconds(30);
    /// An acknowledged resolution is repeated once, at this age, because Alertmanager may lose it in a
    /// restart. Each repetition notifies again if its group still fires. A resolution without the label
    /// `daemon` is never repeated, because another daemon may still be firing the same alert.
    Nanoseconds repeat_ended = std::chrono::minutes(10);
    /// How long an end that nobody acknowledges is kept.
    Nanoseconds keep_ended = std::chrono::hours(24);
    std::size_t max_alerts = 50'000;  ///< more are left out and counted; firing ones push out ended ones
    std::size_t batch = 256;          ///< alerts in one request
    /// hold() does not hold the alert of this name: it tells that we are there ourselves.
    std::string never_held = {};
    /// These alerts report that the daemon is cut off. If they cannot be delivered for that reason, they
    /// would arrive just after the repair, so they are first given `settling` to resolve.
    std::set<std::string, std::less<>> about_being_cut_off = {};
    /// QuorumwatchMonitorIsolated outlasts its cause by up to 75 s, and the cause ends some rounds late.
    Nanoseconds settling = std::chrono::seconds(100);
    BacklogChecks backlog = {};
  };
  explicit Outbox(Options options) : options_(options) {}

  /// All alerts there are now, with the labels that are sent. A firing one that is no longer among them has
  /// ended (its rule is gone): it is told as ended at `wall`. One that was handed over is forgotten, or
  /// resolved after `resend` if it has the label `daemon`.
  void update(const std::vector<AlertPtr>& alerts, SteadyTime now, WallTime wall);
  /// Takes over what another one knows, which is empty after that.
  void adopt(Outbox&& other);
  /// Somebody else tells Alertmanager of the alerts of these names: nothing new of them is sent, but what was
  /// sent from here and has ended is.
  void hold(Names held) { held_ = std::move(held); }

  /// Call it before due(). After the daemon was suspended for longer than kAlertLifetime, the old alerts wait
  /// until the rules have had time to withdraw them.
  void note_time(SteadyTime now);
  /// What should go out now, the longest waiting first; empty: nothing. The same alerts come again until they
  /// are acknowledged or rejected. Rejected alerts come last.
  std::vector<AlertPtr> due(SteadyTime now) const;
  /// When due() will have something; nothing: only after the next update.
  std::optional<SteadyTime> next_due() const;

  /// These are being sent: until they are acknowledged, what Alertmanager knows of them is not sure.
  void begin(const std::vector<AlertPtr>& alerts);
  void acknowledge(const std::vector<AlertPtr>& alerts, SteadyTime now);
  /// A request has failed. If neither Alertmanager nor the members are reachable, the daemon may be cut off,
  /// so undelivered alerts wait for `settling` or for a new probe. Alerts about data do not wait.
  /// After the first successful request, no failure extends that wait.
  void note_failure(SteadyTime now, bool is_unreachable = false);
  bool is_failing() const { return is_failing_; }
  /// Alertmanager works, but has rejected this alert. It is sent again after `resend`, and a resolution is
  /// dropped once Alertmanager cannot have the firing alert. Returns whether this is its first rejection.
  bool reject(const AlertPtr& alert, SteadyTime now);
  bool has_rejected() const;

  /// Alerts whose state or last resend is not acknowledged. A failed resend of the heartbeat does not count.
  std::size_t waiting() const;
  std::size_t size() const { return entries_.size(); }
  std::uint64_t left_out() const { return left_out_; }

 private:
  /// unsure: it was sent another thing since, and nobody knows whether that arrived.
  enum class Said : std::uint8_t { nothing, firing, ended, unsure };
  struct Entry {
    AlertPtr alert;
    Said said = Said::nothing;      ///< what was acknowledged last
    Said rejected = Said::nothing;  ///< what was rejected last, since the last acknowledgement
    bool is_settling = false;       ///< it fires, and was postponed by note_failure()
    bool listed = false;            ///< by the last update
    SteadyTime due;                 ///< since when it waits, or when it will be said again
    SteadyTime since;               ///< when it came to its present state
    std::uint64_t number = 0;       ///< in order of arrival
    /// Alertmanager notifies nobody of an alert that arrives resolved, so the end of this one is sent no
    /// sooner.
    SteadyTime fires_until = SteadyTime::min();
    std::optional<SteadyTime> postponed_until = std::nullopt;
    bool is_postponement_final = false;  ///< further failures do not extend it
    bool has_unsent_text = false;
    bool is_restored = false;   ///< it fires, and waits for a probe round to confirm that
    bool was_accepted = false;  ///< as firing, and no resolution was acknowledged since
    bool is_over = false;       ///< it was postponed, and its problem has ended since
  };
  /// Alerts by their labels.
  struct SameLabels {
    std::size_t operator()(const AlertPtr& alert) const;
    bool operator()(const AlertPtr& a, const AlertPtr& b) const { return a->labels == b->labels; }
  };

  static Said state(const Alert& alert) { return alert.ends_at ? Said::ended : Said::firing; }
  static bool fires(const Entry& entry) { return !entry.alert->ends_at; }
  SteadyTime began(const Alert& alert, SteadyTime now, WallTime wall) const;
  bool is_repeated(const Entry& entry) const;
  bool is_waiting(const Entry& entry) const;
  bool is_held(const Entry& entry) const;
  bool wants_sending(const Entry& entry) const;
  bool is_done(const Entry& entry, SteadyTime now) const;
  void refresh_related(SteadyTime now);
  void postpone(Entry& entry, SteadyTime until, SteadyTime now) const;
  void release_restored(Entry& entry, SteadyTime now) const;
  void check_backlog(SteadyTime now);
  void take_over(Entry& entry, const AlertPtr& alert, SteadyTime now);
  void resolve(Entry& entry, SteadyTime now, WallTime wall);
  /// What may make room for what fires, the one that ended first at the end.
  using Ended = std::vector<std::pair<SteadyTime, AlertPtr>>;
  bool make_room(std::optional<Ended>& ended);

  Options options_;
  std::unordered_map<AlertPtr, Entry, SameLabels, SameLabels> entries_;
  std::uint64_t arrivals_ = 0;
  /// The entries of the last update's alerts, most of which come again as they are.
  std::unordered_map<AlertPtr, Entry*> unchanged_;
  Names held_;
  bool is_failing_ = false;            ///< the last request failed
  std::optional<SteadyTime> cut_off_;  ///< the last failure at which the daemon may have been cut off
  std::optional<SteadyTime> noted_;    ///< by note_time()
  std::uint64_t left_out_ = 0;
};

}  // namespace qw::notify
