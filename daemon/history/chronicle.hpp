#pragma once
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"
#include "daemon/history/journal/alert_watch.hpp"
#include "daemon/history/journal/cause_watch.hpp"
#include "daemon/history/journal/delivery_watch.hpp"
#include "daemon/history/journal/earlier_alerts.hpp"
#include "daemon/history/journal/journal.hpp"
#include "daemon/history/journal/watch.hpp"
#include "daemon/peers/placement/placement.hpp"
#include "daemon/targets/discovery/watch.hpp"

namespace qw {

/// The journal as a part of the daemon: whoever sees something change tells it, and it writes the journal. It
/// changes nothing of what it looks at.
class Chronicle {
 public:
  struct Parts {
    asio::any_io_executor executor;
    const Clock& clock;
    async::WorkerPool& disk;
    async::TaskGroup::OnBug on_bug;
    /// Of the notifier: the totals of each Alertmanager, and whether a Prometheus speaks for us.
    std::function<std::vector<Delivery>()> deliveries;
    std::function<bool()> silent;
    std::string folder;  ///< of all state; empty: the journal is kept in memory alone
  };
  explicit Chronicle(const Parts& parts);

  /// At the start and after each reload.
  void configure(const config::Config& config);
  void start(std::string_view version);
  /// Says that we stop, and why, and writes the last of it.
  Task<void> stop(std::string_view why);

  /// Called when something has changed that the status page should tell at once.
  void on_news(std::function<void()> tell) { tell_news_ = std::move(tell); }

  void on_round(const Round& round, const health::Problems& problems = {});
  /// As Watch::preparation().
  std::function<void()> preparation(const Round& round) { return watch_.preparation(round); }
  void on_causes(const causes::Causes& all);
  /// Called for the recent episodes of incidents, in order of time, once the journal has been read. Only an
  /// upgrade needs them.
  void on_past_episode(std::function<void(const causes::PastEpisode&)> restore) {
    restore_episode_ = std::move(restore);
  }
  /// `why`: for the end of what was wrong with it.
  void on_removed(const TargetId& target, std::string_view why);
  /// A target that one daemon at a time asks was taken or let go.
  void on_move(const placement::Move& move, const placement::Standing& standing);
  /// After each change of an alert; `restored`: they are those of an earlier run, and no changes.
  void on_alerts(const rules::RuleEngine& engine, bool restored);
  void on_reload(const Result<void>& reloaded);
  /// Rule files that are named and not there: the text of it, or nothing.
  void on_rules_missing(const std::string& text);
  /// Of a target whose members are found.
  void on_members(const members::News& news);
  /// The target's rounds ask them no more.
  void on_members_gone(const TargetId& target, std::span<const std::string> members);

  const journal::Journal& journal() const { return journal_; }
  void follow(health::Verdict& verdict) { watch_.follow(verdict); }
  const journal::Watch& watch() const { return watch_; }
  /// The number of changes that exceeded a limit of the journal.
  std::uint64_t left_out() const { return watch_.left_out() + alerts_.left_out(); }

 private:
  /// Until it is known what earlier runs left, events wait: the start comes first in the journal.
  void record(std::vector<journal::Event> events);
  void on_past(const journal::Journal::Past& past);
  Task<void> watch_deliveries();
  void look_at_deliveries();
  void settle_alerts();
  void tell(std::string_view what, journal::Severity severity, std::string text);

  const Clock& clock_;
  std::function<std::vector<Delivery>()> deliveries_;
  std::function<bool()> silent_;
  std::function<void()> tell_news_ = [] {};
  journal::Journal journal_;
  journal::Watch watch_;
  journal::AlertWatch alerts_;
  journal::CauseWatch causes_;
  std::function<void(const causes::PastEpisode&)> restore_episode_;
  journal::DeliveryWatch delivery_;
  std::set<TargetId> targets_;
  std::string version_;
  std::optional<std::vector<journal::Event>> early_ = std::vector<journal::Event>();
  SteadyTime started_{};
  WallTime started_wall_{};
  journal::EarlierAlerts earlier_alerts_;
  SteadyTime settle_at_{};
  async::TaskGroup tasks_;
};

/// Where the journal is, below the folder of all state; empty for none.
std::string journal_folder(const std::string& state_folder);

}  // namespace qw
