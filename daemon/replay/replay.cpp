#include "daemon/replay/replay.hpp"

#include <algorithm>
#include <list>

#include "daemon/causes/finder.hpp"
#include "daemon/journal/cause_watch.hpp"
#include "daemon/journal/journal_files.hpp"
#include "daemon/replay/families.hpp"
#include "daemon/replay/rule_thread.hpp"
#include "daemon/replay/signal_player.hpp"

namespace qw::replay {
namespace {

/// Leaves the reader, which goes on to the end otherwise.
struct Stopped {};

}  // namespace

Result<Outcome> play(const Read& read, WallTime since, std::vector<std::vector<rules::RuleGroup>> rules,
                     const rules::GroupSettings& settings, const std::stop_token& stop,
                     const Tunings& tunings, const OnRound& on_round) {
  std::list<RuleThread> tried;
  Outcome out;
  for (auto& groups : rules) {
    out.unrecorded.merge(find_unrecorded(groups));
    tried.emplace_back(std::move(groups), settings);
  }
  SignalPlayer signals(tunings);
  causes::Finder finder;
  finder.set_explain(tunings.explain);
  journal::CauseWatch cause_watch;
  const auto find_causes = [&](const Round& round) {
    const auto update = finder.on_round(round);
    if (!update.series) return;
    for (auto& set : tried) set.hear(update.series);
    if (!update.changed) return;
    for (auto& event : cause_watch.on_causes(finder.causes(), round.at + (round.finished - round.started)))
      out.causes.push_back(std::move(event));
  };
  auto& span = out.span;
  WallTime run_began;
  const auto take = [&](recording::Recorded recorded) {
    if (stop.stop_requested()) throw Stopped();
    if (recorded.round.at < since) return;
    if (std::exchange(run_began, recorded.run->began) != recorded.run->began) {
      for (auto& set : tried) set.hear_restart();
    }
    const auto round = signals.play(std::move(recorded));
    if (!span.from) span.from = round->at;
    span.to = std::max(span.to, round->at);
    ++span.rounds;
    span.targets.insert(round->target);
    if (on_round) on_round(*round);
    find_causes(*round);
    for (auto& set : tried) set.hear(round);
  };
  recording::Reader reader({.find_family = find_family, .take = take});
  try {
    if (const auto done = read(reader); !done) return std::unexpected(done.error());
  } catch (const Stopped&) {
    return fail(ErrorKind::canceled, "the replay was stopped");
  }
  for (auto& set : tried) out.fired.push_back(set.finish());
  out.read = reader.outcome();
  return out;
}

Result<std::vector<Fired>> raised_then(const std::string& journal_folder, const Span& span) {
  FiredBook book;
  const auto read =
      journal::read_journal(journal_folder, [&book](const journal::Event& event) { book.hear(event); });
  if (!read) return std::unexpected(read.error());
  auto out = book.all();
  std::erase_if(out, [&](const Fired& fired) {
    return fired.from > span.to || fired.to.value_or(span.to) < *span.from ||
           !span.targets.contains(fired.target);
  });
  return out;
}

}  // namespace qw::replay
