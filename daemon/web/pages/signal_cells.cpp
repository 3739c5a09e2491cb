#include "daemon/web/pages/signal_cells.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/model/alert_table.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/replicas.hpp"
#include "daemon/core/model/role_words.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/unmeasured_signals.hpp"
#include "daemon/history/journal/open_events.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/pages/recent_events.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using CellState = SignalCell::State;

/// The values of UnmeasuredSignal::id, by SignalId.
constexpr std::array<std::string_view, kSignalCount> kSignalIds{
    "leader_elections", "split_brain", "replication_lag", "consumer_lag", "member_rtt", "clock_skew"};

bool applies_to(std::string_view system, SignalId signal) {
  const auto& profile = system_profile(system);
  switch (signal) {
    case SignalId::leader_elections:
    case SignalId::split_brain:
      return profile.is_cluster && profile.unmeasured.has_leader;
    case SignalId::replication_lag:
      return profile.is_cluster && profile.unmeasured.has_replicas;
    case SignalId::consumer_lag:
      return !profile.unmeasured.consumer_lag.empty();
    case SignalId::member_rtt:
      return profile.is_cluster || system == kMeshSystem;
    case SignalId::clock_skew:
      break;
  }
  return profile.is_cluster || system == kMeshSystem || system == "clocks";
}

std::optional<SignalId> signal_of(const ListedProblem& problem) {
  using journal::Kind;
  if (problem.kind == Kind::alert) return health::find_alert(problem.alert).signal;
  if (problem.kind == Kind::election) return SignalId::leader_elections;
  if (problem.kind == Kind::split_brain) return SignalId::split_brain;
  if (problem.kind == Kind::replication) return SignalId::replication_lag;
  if (problem.kind == Kind::consumer) return SignalId::consumer_lag;
  if (problem.kind == Kind::round_trip) return SignalId::member_rtt;
  if (problem.kind == Kind::clock) return SignalId::clock_skew;
  return std::nullopt;
}

/// Fills the cells of one target.
class CellMaker {
 public:
  CellMaker(const View& view, const Round& round, const SignalValues& values)
      : view_(&view), round_(&round), values_(&values) {
    if (view.history) {
      if (const auto found = view.history->targets.find(round.target); found != view.history->targets.end())
        history_ = &found->second;
    }
    for (std::size_t i = 0; i < kSignalCount; ++i) {
      if (applies_to(round.target.system, static_cast<SignalId>(i))) cells_[i].state = CellState::unknown;
      if (history_ != nullptr) cells_[i].trend = &history_->signals[i];
    }
  }

  void add_values() {
    add_leadership();
    add_replication_lag();
    add_consumer_lag();
    add_round_trip();
    add_clock_skew();
  }

  void add_advice(const HostSet& with_clocks) {
    for (auto& signal : unmeasured_signals(*round_, with_clocks)) {
      const auto index =
          static_cast<std::size_t>(std::ranges::find(kSignalIds, signal.id) - kSignalIds.begin());
      auto& into = cells_.at(index);
      // A single member's gauge for split brain is always 0, so its value says nothing.
      const bool is_split = static_cast<SignalId>(index) == SignalId::split_brain;
      if (into.state == CellState::measured && !is_split) {
        into.advice = std::move(signal.advice);
      } else if (is_split || into.trend == nullptr || std::ranges::max(*into.trend) < 0) {
        // A signal that had a value recently stays unknown, because a fault has interrupted it.
        into = {.state = CellState::not_measured, .advice = std::move(signal.advice)};
      }
    }
  }

  void add_problem(const TargetProblems& problems) {
    for (const auto* problem : problems.problems) {
      if (const auto signal = signal_of(*problem)) worsen(cell(*signal), *problem);
    }
  }

  SignalCells take() { return std::move(cells_); }

 private:
  SignalCell& cell(SignalId signal) { return cells_.at(std::to_underlying(signal)); }

  void set(SignalId signal, std::string value, std::string note = {}) {
    auto& into = cell(signal);
    into.state = CellState::measured;
    into.value = std::move(value);
    into.note = std::move(note);
  }

  void worsen(SignalCell& into, const ListedProblem& problem) const {
    if (problem.severity <= into.severity) return;
    into.severity = problem.severity;
    if (into.state != CellState::measured) into.state = CellState::unknown;
    const auto title = problem.kind == journal::Kind::alert
                           ? std::string(health::find_alert(problem.alert).title)
                           : title_of(problem);
    const auto member = problem.labels.get("member"), topic = problem.labels.get("topic");
    const auto subject = !topic.empty()   ? name_consumer(problem.labels.get("consumer_group"), topic)
                         : member.empty() ? ""
                                          : host_name(member);
    if (!into.note.contains(subject)) {
      into.problem = fmt::format("{}: {}", subject, title);
    } else if (into.value != title) {
      into.problem = title;
    }
  }

  std::string host_name(std::string_view member) const {
    const auto host = view_->machines->name_of(machine_of(round_->tuning.get(), member));
    return std::string(host.empty() ? member : host);
  }

  std::string name_in(const SignalValue& worst, std::string_view label) const {
    return host_name(worst.series->labels.get(label));
  }

  /// In the period of the trend, including those since the history was last sampled.
  double recent_elections(double total) const {
    if (history_ == nullptr) return total;
    double out = std::max(total - history_->elections.value_or(0), 0.0);
    for (const auto slot : history_->signals.at(std::to_underlying(SignalId::leader_elections)))
      out += std::max(static_cast<double>(slot), 0.0);
    return out;
  }

  void add_leadership() {
    const auto rows = leaderships_of(round_->samples);
    std::vector<std::string> leaders;
    bool has_none = false;
    if (!rows.empty() && rows.front().scope.empty()) {
      for (const auto& claim : rows.front().claims) {
        if (claim.leads) leaders.push_back(host_name(claim.member));
      }
      has_none = leaders.empty() && (rows.front().absent_seconds > 0.0 || rows.front().leaders == 0.0);
    }

    if (has_none) {
      set(SignalId::leader_elections, "no leader");
    } else if (const auto& total = values_->of(SignalId::leader_elections)) {
      const auto role = role_words(round_->target.system).leader;
      // The history is empty after a restart, and the journal may have left out some elections of a storm.
      const auto recorded = count_elections(*view_, round_->target, view_->wall - kRecentPeriod);
      set(SignalId::leader_elections, number(std::max(recent_elections(total.value), recorded)),
          leaders.size() == 1 ? fmt::format("{} {}", role, leaders.front()) : "");
    }

    if (const auto& split = values_->of(SignalId::split_brain)) {
      set(SignalId::split_brain, split.value == 0 ? "no" : "yes");
    } else if (std::ranges::any_of(rows, [](const LeadershipRow& row) { return !row.unchecked.empty(); })) {
      cell(SignalId::split_brain).note = "a member is unreachable";
    }
  }

  void add_replication_lag() {
    const auto replicas = replicas_of(round_->samples);
    if (const auto& worst = values_->of(SignalId::replication_lag)) {
      const bool is_bound = std::ranges::any_of(replicas, [&worst](const ReplicaRow& row) {
        return row.seconds ? row.lower_bound == 1.0 && row.seconds == worst.value && worst.value > 0
                           : row.link_up == 0.0;
      });
      set(SignalId::replication_lag, (is_bound ? "\xE2\x89\xA5 " : "") + duration(worst.value),
          worst.value >= 1 ? name_in(worst, "member") : "");
    } else if (!replicas.empty()) {
      const auto& most = *std::ranges::max_element(
          replicas, {}, [](const ReplicaRow& row) { return std::pair(row.bytes, row.entries); });
      if (most.bytes || most.entries)
        set(SignalId::replication_lag,
            most.bytes ? print_bytes(*most.bytes) : number(most.entries) + " entries");
    }
  }

  void add_consumer_lag() {
    const auto& worst = values_->of(SignalId::consumer_lag);
    if (!worst) return add_backlog();
    const auto group = worst.series->labels.get("consumer_group");
    const auto topic = worst.series->labels.get("topic");
    const bool is_bound =
        worst.value > 0 && std::ranges::any_of(round_->samples, [&](const Sample& sample) {
          const auto& series = *sample.series;
          return std::isinf(sample.value) && series.family->name == metric::kConsumerLagErrorSeconds &&
                 series.labels.get("consumer_group") == group && series.labels.get("topic") == topic;
        });
    set(SignalId::consumer_lag, (is_bound ? "\xE2\x89\xA5 " : "") + duration(worst.value),
        worst.value >= 1 ? name_consumer(group, topic) : "");
  }

  /// For a system that reports no age of its messages.
  void add_backlog() {
    std::optional<double> most;
    for (const auto& [series, value] : round_->samples) {
      if (series->family->name == metric::kConsumerLagMessages) most = std::max(most.value_or(0), value);
    }
    if (most) set(SignalId::consumer_lag, number(most) + (most == 1.0 ? " message" : " messages"));
  }

  void add_round_trip() {
    const auto& worst = values_->of(SignalId::member_rtt);
    if (!worst) return;
    const bool is_pair = !worst.series->labels.get("peer").empty();
    set(SignalId::member_rtt, duration(worst.value),
        is_pair ? fmt::format("{} to {}", name_in(worst, "member"), name_in(worst, "peer"))
                : "to " + name_in(worst, "member"));
  }

  void add_clock_skew() {
    const auto& worst = values_->of(SignalId::clock_skew);
    if (!worst) return;
    const auto source = worst.lender != nullptr ? "via " + worst.lender->target.name : "";
    // An offset within its error is only noise, so the bound says more.
    if (std::abs(worst.value) <= worst.error)
      return set(SignalId::clock_skew, "\xE2\x89\xA4 " + duration(std::abs(worst.value) + worst.error),
                 source);
    set(SignalId::clock_skew, (worst.value < 0 ? "-" : "+") + duration(worst.value),
        fmt::format("\xC2\xB1 {} {}", duration(worst.error),
                    source.empty() ? "on " + name_in(worst, "member") : source));
  }

  const View* view_;
  const Round* round_;
  const SignalValues* values_;
  const History::Target* history_ = nullptr;
  SignalCells cells_;
};

}  // namespace

SignalCells signal_cells(const View& view, const Round& round, const SignalValues& values,
                         const TargetProblems* problem, const HostSet& with_clocks) {
  CellMaker maker(view, round, values);
  if (round.success) {
    maker.add_values();
    maker.add_advice(with_clocks);
  }
  if (problem != nullptr) maker.add_problem(*problem);
  return maker.take();
}

}  // namespace qw::status
