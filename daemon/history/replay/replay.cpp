#include "daemon/history/replay/replay.hpp"

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>

#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/journal/journal_files.hpp"
#include "daemon/history/replay/families.hpp"
#include "daemon/history/replay/focus.hpp"
#include "daemon/history/replay/rule_thread.hpp"
#include "daemon/history/replay/signal_player.hpp"

namespace qw::replay {
namespace {

/// Thrown to stop the reader before the end of its input.
struct Stopped {
  Error why;
};

/// Estimates the memory of a replay. The factors are measured by tests/bench/large_installation.
class Budget {
 public:
  explicit Budget(std::size_t most) : most_(most) {}

  /// The lists of a round double while it is read, and the signals remember about as much as it has.
  std::size_t most_fact_bytes() const { return most_ / kFactCopies; }
  void note_facts(const TargetId& target, std::size_t bytes) {
    raise(of_facts_[target], bytes * kFactCopies);
  }
  void note_series(const Round& round) { raise(of_series_[round.target], round.samples.size() * kOfSeries); }
  void check(std::size_t of_rules) const {
    if (of_targets_ + of_rules > most_)
      throw Stopped{{ErrorKind::too_large, "the replay needs too much memory"}};
  }

 private:
  static constexpr std::size_t kFactCopies = 3, kOfSeries = 450;
  void raise(std::size_t& known, std::size_t now) {
    of_targets_ += std::max(known, now) - known;
    known = std::max(known, now);
  }

  std::size_t most_;
  std::size_t of_targets_ = 0;
  std::map<TargetId, std::size_t> of_facts_, of_series_;
};

/// Without a `focus`, everything is played.
Result<Outcome> play_within(const Focus* focus, Budget budget, const Read& read, WallTime since,
                            std::vector<std::vector<rules::RuleGroup>> rules, rules::GroupSettings settings,
                            const std::stop_token& stop, const Tunings& tunings, const OnRound& on_round,
                            const OnAlerts& on_alerts) {
  std::list<RuleThread> tried;
  Outcome out;
  for (auto& groups : rules) {
    // play_alert() has checked this, with the rules that the focus omits.
    if (focus == nullptr) out.unrecorded.merge(find_unrecorded(groups));
    tried.emplace_back(std::move(groups), settings, focus, tried.empty() ? on_alerts : OnAlerts());
  }

  SignalPlayer signals(tunings, focus != nullptr ? focus->omitted() : std::vector<const MetricFamily*>());
  auto& span = out.span;
  WallTime run_began;
  const auto take = [&](recording::Recorded recorded) {
    if (stop.stop_requested()) throw Stopped{{ErrorKind::canceled, "the replay was stopped"}};
    if (recorded.round.at < since) return;
    if (std::exchange(run_began, recorded.run->began) != recorded.run->began) {
      for (auto& set : tried) set.observe_restart();
    }
    const auto of_rules = tried.empty() ? 0 : tried.front().bytes();
    budget.note_facts(recorded.round.target, recorded.bytes);
    budget.check(of_rules);
    const auto round = signals.play(std::move(recorded));
    budget.note_series(*round);
    budget.check(of_rules);
    if (!span.from) span.from = round->at;
    span.to = std::max(span.to, round->at);
    ++span.rounds;
    span.targets.insert(round->target);
    if (on_round) on_round(*round);
    for (auto& set : tried) set.observe(round);
  };

  recording::Reader reader({.find_family = find_family,
                            .take = take,
                            .skips_consumers = focus != nullptr && !focus->needs_consumers(),
                            .most_bytes = budget.most_fact_bytes()});
  try {
    if (const auto done = read(reader); !done) return std::unexpected(done.error());
  } catch (const Stopped& stopped) {
    return std::unexpected(stopped.why);
  }

  for (auto& set : tried) {
    out.fired.push_back(set.finish());
    out.failed_rules.merge(set.take_failed_rules());
  }
  if (!tried.empty()) {
    out.changes = tried.front().take_changes();
    out.causes = tried.front().take_causes();
  }
  out.read = reader.outcome();
  return out;
}

}  // namespace

Result<Outcome> play(const Read& read, WallTime since, std::vector<std::vector<rules::RuleGroup>> rules,
                     const rules::GroupSettings& settings, const std::stop_token& stop,
                     const Tunings& tunings, const OnRound& on_round, const OnAlerts& on_alerts) {
  return play_within(nullptr, Budget(SIZE_MAX), read, since, std::move(rules), settings, stop, tunings,
                     on_round, on_alerts);
}

Result<Outcome> play_alert(const Read& read, WallTime since, std::string_view alert,
                           const std::vector<rules::RuleGroup>& groups, const rules::GroupSettings& settings,
                           const Tunings& tunings, std::size_t most_bytes, const std::stop_token& stop,
                           const std::function<void(const Round&)>& on_round) {
  const Focus focus(alert, groups);
  if (auto unrecorded = find_unrecorded(focus.groups()); unrecorded.contains(alert))
    return Outcome{.span = Span(), .fired = {{}}, .unrecorded = std::move(unrecorded), .read = {}};
  const auto play_with = [&](const Focus& chosen) {
    auto out = play_within(&chosen, Budget(most_bytes), read, since, {chosen.groups()}, settings, stop,
                           tunings, on_round, {});
    if (out) std::erase_if(out->fired.front(), [alert](const Fired& fired) { return fired.alert != alert; });
    return out;
  };
  // The folding rules read all alerts, and thus all data, but only matter if a cause explains a symptom.
  try {
    return play_with(Focus(alert, groups, metric::kCauseSymptomSeconds));
  } catch (const FocusTooNarrow&) {
    return play_with(focus);
  }
}

Result<std::vector<Fired>> raised_then(const std::string& journal_directory, const Span& span,
                                       std::string_view alert) {
  FiredBook book;
  const auto read = journal::read_journal(
      journal_directory,
      [&](const journal::Event& event) {
        if (alert.empty() || std::string_view(event.subject).substr(0, event.subject.find(' ')) == alert)
          book.observe(event);
      },
      {.since = span.from.value_or(WallTime::min())});
  if (!read) return std::unexpected(read.error());
  auto out = book.all();
  std::erase_if(out, [&](const Fired& fired) {
    // An alert about a host or about the daemon has no target.
    const bool recorded = fired.target.name.empty() || span.targets.contains(fired.target);
    return fired.from > span.to || fired.to.value_or(span.to) < *span.from || !recorded;
  });
  return out;
}

}  // namespace qw::replay
