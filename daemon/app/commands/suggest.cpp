#include "daemon/app/commands/suggest.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/history/replay/suggest.hpp"

namespace qw {
namespace {

/// A shorter recording lacks part of the daily cycle, such as nightly jobs.
constexpr Nanoseconds kEnoughHistory = std::chrono::hours(24);
constexpr std::size_t kMaxEpisodes = 5;

std::string yaml_string(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<unsigned char>(c) < ' ' ? fmt::format("\\x{:02x}", static_cast<unsigned char>(c))
                                               : std::string(1, c);
  }
  return out + '"';
}

std::string yaml_thresholds(const Thresholds& thresholds) {
  std::vector<std::string> keys;
  for (const auto& spec : threshold_specs()) {
    if (const auto value = thresholds[spec.threshold])
      keys.push_back(fmt::format("{}: {}", spec.key, print_threshold(spec, *value)));
  }
  return fmt::format("thresholds: {{{}}}", fmt::join(keys, ", "));
}

std::string yaml_entry(const ConsumerTuning& entry) {
  std::vector<std::string> keys, labels;
  if (entry.match) keys.push_back("match: " + yaml_string(entry.match->text()));
  if (entry.topic) keys.push_back("topic: " + yaml_string(entry.topic->text()));
  auto thresholds = entry.thresholds;
  // An entry with `topic` cannot have it. The user's own entry still applies to the whole group.
  if (entry.topic) thresholds[Threshold::rebalances].reset();
  keys.push_back(yaml_thresholds(thresholds));
  if (entry.window) keys.push_back("consumer_window: " + format_duration(*entry.window));
  if (entry.purpose) keys.push_back(fmt::format("purpose: {}", purpose_name(*entry.purpose)));
  if (entry.holds_messages) keys.emplace_back("holds_messages: true");
  for (const auto& [name, value] : entry.labels) labels.push_back(name + ": " + yaml_string(value));
  if (!labels.empty()) keys.push_back(fmt::format("labels: {{{}}}", fmt::join(labels, ", ")));
  return fmt::format("{{{}}}", fmt::join(keys, ", "));
}

std::string whole_seconds(WallTime time) {
  return print_shortest(std::chrono::floor<std::chrono::seconds>(time));
}

std::string print_effect(const replay::Suggestion& suggestion, const replay::Outcome& before,
                         const replay::Outcome& after, std::string_view indent) {
  const auto& subject = suggestion.subject;
  const auto remaining = replay::lag_alerts(subject, after.fired.front());
  auto out =
      fmt::format("{}# {}: {} lag alerts before, {} after.\n", indent,
                  subject.is_consumer() ? sanitize(name_consumer(subject.group, subject.topic)) : "Replicas",
                  replay::lag_alerts(subject, before.fired.front()).size(), remaining.size());
  auto episodes = suggestion.notable;
  std::ranges::sort(episodes, std::greater(), &replay::LagEpisode::length);
  // Every episode that still alerts is listed. Of those that no longer do, the longest are enough.
  std::size_t silenced = 0;
  for (const auto& episode : episodes) {
    const bool alerts =
        std::ranges::any_of(remaining, [&](const replay::Fired& fired) { return began_in(fired, episode); });
    if (!alerts && ++silenced > kMaxEpisodes) continue;
    out += fmt::format("{}#   {}: {} for {}{}, with a lag of up to {}\n", indent,
                       alerts ? "still alerts" : "no longer alerts", whole_seconds(episode.from),
                       spoken_duration(seconds(episode.length())), episode.ended ? "" : " (ongoing)",
                       spoken_duration(episode.peak));
  }
  if (silenced > kMaxEpisodes)
    out += fmt::format("{}#   and {} more that no longer alert\n", indent, silenced - kMaxEpisodes);
  return out;
}

/// The suggestions are ordered by target, with the replicas before the consumers.
std::string print_targets(std::span<const replay::Suggestion> suggestions, const replay::Tunings& tunings,
                          const replay::Outcome& before, const replay::Outcome& after) {
  std::string out =
      "# Merge these keys into your targets, and put the `consumers` entries first. Nothing was changed.\n"
      "targets:\n";
  const replay::LagSubject* last = nullptr;
  for (const auto& suggestion : suggestions) {
    const auto& subject = suggestion.subject;
    const bool same_target = last != nullptr && last->target == subject.target;
    if (!same_target) {
      out += fmt::format("  - system: {}\n    name: {}\n", sanitize(subject.target.system),
                         yaml_string(subject.target.name));
    }
    if (subject.is_consumer()) {
      if (!same_target || !last->is_consumer()) out += "    consumers:\n";
      out += print_effect(suggestion, before, after, "      ");
      out += fmt::format("      - {}\n", yaml_entry(replay::consumer_entry(suggestion, tunings)));
    } else {
      out += print_effect(suggestion, before, after, "    ");
      out += fmt::format("    {}\n", yaml_thresholds(suggestion.raised));
    }
    last = &subject;
  }
  return out;
}

}  // namespace

Result<std::string> suggest_thresholds(const Replayer& replay, const replay::Tunings& tunings) {
  replay::LagEpisodes episodes;
  // Time in which the daemon was down is not history.
  constexpr Nanoseconds kLongestGap = std::chrono::minutes(10);
  Nanoseconds recorded{};
  std::optional<WallTime> latest;
  const auto before = replay(tunings, [&](const Round& round) {
    episodes.observe(round);
    if (latest && round.at <= *latest) return;
    if (latest && round.at - *latest <= kLongestGap) recorded += round.at - *latest;
    latest = round.at;
  });
  if (!before) return std::unexpected(before.error());
  if (!before->span.from) return fail(ErrorKind::config, "the recording has no data for that time range");

  auto out = fmt::format("# The recording covers {}, from {} to {}.\n", spoken_duration(seconds(recorded)),
                         whole_seconds(*before->span.from), whole_seconds(before->span.to));
  if (before->read.skipped > 0)
    out +=
        fmt::format("# Unreadable lines: {} ({}).\n", before->read.skipped, sanitize(before->read.problem));
  if (recorded < kEnoughHistory)
    out += "# This is too short to judge, because lag often follows a daily cycle. Use at least 24 hours.\n";
  const auto suggestions = replay::suggest(episodes, before->fired.front(), tunings);
  if (suggestions.empty()) {
    return out + fmt::format("# No suggestions: no lag alert fired and resolved {} times with similar lag.\n",
                             replay::kNoisyAlerts);
  }
  auto after = replay(replay::with_suggestions(tunings, suggestions), {});
  if (!after) return std::unexpected(after.error());
  // A running daemon has recorded more in the meantime.
  std::erase_if(after->fired.front(),
                [&](const replay::Fired& fired) { return fired.from > before->span.to; });
  return out + print_targets(suggestions, tunings, *before, *after);
}

}  // namespace qw
