#include "daemon/history/replay/suggest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>

#include "daemon/core/model/metric_names.hpp"

namespace qw::replay {
namespace {

/// No shipped rule fires for a shorter episode, and a flapping lag has very many.
constexpr Nanoseconds kShortestEpisode = std::chrono::seconds(15);
constexpr Nanoseconds kLongEpisode = std::chrono::minutes(30);
/// An episode beyond these multiples of the median is an incident, which must not raise the threshold.
constexpr double kIncidentPeak = 3;
constexpr int kIncidentLength = 4;
constexpr double kHeadroom = 1.2;

std::string_view alert_of(Threshold threshold) {
  if (threshold == Threshold::replication_lag) return "QuorumwatchReplicationLag";
  if (threshold == Threshold::replication_lag_critical) return "QuorumwatchReplicationLagLong";
  return threshold == Threshold::consumer_lag ? "QuorumwatchConsumerLagging" : "QuorumwatchConsumerLagLong";
}

Thresholds thresholds_for(const LagSubject& subject, const Tuning* tuning) {
  return tuning != nullptr ? tuning->thresholds_of(subject.group, subject.topic) : Thresholds();
}

/// To a value that a person would write.
double round_up_seconds(double lag) {
  constexpr double kDay = 86'400;
  for (const double minutes : {0.25, 0.5, 0.75, 1.,   2.,   3.,   5.,   10.,  15.,  20.,  30.,
                               45.,  60., 90.,  120., 180., 240., 360., 480., 720., 1080.}) {
    if (lag <= minutes * 60) return minutes * 60;
  }
  return std::ceil(lag / kDay) * kDay;
}

template <class Projection>
auto median_of(std::vector<LagEpisode> episodes, Projection of) {
  std::ranges::sort(episodes, {}, of);
  return std::invoke(of, episodes[episodes.size() / 2]);
}

std::vector<LagEpisode> with_alerts(std::vector<LagEpisode> episodes, std::span<const Fired> alerts) {
  std::erase_if(episodes, [&](const LagEpisode& episode) {
    return std::ranges::none_of(alerts, [&](const Fired& fired) { return began_in(fired, episode); });
  });
  return episodes;
}

/// Those that ended and resemble each other. Empty if they are too few to be noise.
std::vector<LagEpisode> recurring(std::vector<LagEpisode> episodes) {
  std::erase_if(episodes, [](const LagEpisode& episode) { return !episode.ended; });
  if (episodes.empty()) return {};
  const auto peak = median_of(episodes, &LagEpisode::peak);
  const auto length = median_of(episodes, &LagEpisode::length);
  std::erase_if(episodes, [&](const LagEpisode& episode) {
    return episode.peak > peak * kIncidentPeak || episode.length() > length * kIncidentLength;
  });
  if (episodes.size() < kNoisyAlerts) return {};
  return episodes;
}

Suggestion suggest_for(const LagSubject& subject, const std::vector<LagEpisode>& episodes,
                       const std::vector<Fired>& alerts, const Thresholds& current) {
  Suggestion out{.subject = subject, .raised = {}, .notable = with_alerts(episodes, alerts)};
  const auto [warning, critical] = subject.thresholds();
  for (const auto threshold : {warning, critical}) {
    auto own = alerts;
    std::erase_if(own, [&](const Fired& fired) { return fired.alert != alert_of(threshold); });
    const auto noise = recurring(with_alerts(episodes, own));
    if (noise.empty()) continue;
    const double raised = round_up_seconds(std::ranges::max(noise, {}, &LagEpisode::peak).peak * kHeadroom);
    // Otherwise the rule is not the shipped one, and ignores the threshold.
    if (raised <= current.effective(threshold)) continue;
    out.raised[threshold] = raised;
    std::erase_if(out.notable, [&](const LagEpisode& episode) {
      return episode.length() < kLongEpisode &&
             std::ranges::find(noise, episode.from, &LagEpisode::from) != noise.end();
    });
  }
  // A warning threshold above the critical one would switch paging off.
  if (out.raised[warning] > out.raised[critical].value_or(current.effective(critical)))
    out.raised[critical] = round_up_seconds(2 * out.raised.effective(warning));
  return out;
}

std::optional<Pattern> literal_pattern(std::string_view name) {
  std::string text;
  for (const char c : name) {
    if (static_cast<unsigned char>(c) < ' ' || c == '\x7f') {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
      continue;
    }
    if (std::string_view(R"(\.+*?()|[]{}^$)").contains(c)) text += '\\';
    text += c;
  }
  auto pattern = Pattern::compile(text);
  return pattern ? std::optional(std::move(*pattern)) : std::nullopt;
}

void overwrite(Thresholds& thresholds, const Thresholds& raised) {
  for (const auto& spec : threshold_specs()) {
    if (raised[spec.threshold]) thresholds[spec.threshold] = raised[spec.threshold];
  }
}

}  // namespace

void LagEpisodes::observe(const Round& round) {
  std::map<LagSubject, double> lags;
  for (const auto& [series, value] : round.samples) {
    const auto name = series->family->name;
    if (name != metric::kReplicationLagSeconds && name != metric::kConsumerLagSeconds) continue;
    auto& lag = lags[{.target = round.target,
                      .group = std::string(series->labels.get("consumer_group")),
                      .topic = std::string(series->labels.get("topic"))}];
    lag = std::max(lag, value);
  }
  for (const auto& [subject, lag] : lags) {
    const auto set = thresholds_for(subject, round.tuning.get());
    const auto [warning, critical] = subject.thresholds();
    const bool above = lag > std::min(set.effective(warning), set.effective(critical));
    if (!above && !all_.contains(subject)) continue;
    auto& episodes = all_[subject];
    if (episodes.empty() || episodes.back().ended) {
      if (above) episodes.push_back({.from = round.at, .to = round.at, .peak = lag});
      continue;
    }
    auto& last = episodes.back();
    last = {.from = last.from, .to = round.at, .peak = std::max(last.peak, lag), .ended = !above};
    if (last.ended && last.length() < kShortestEpisode) episodes.pop_back();
  }
}

std::vector<Suggestion> suggest(const LagEpisodes& episodes, std::span<const Fired> fired,
                                const Tunings& tunings) {
  std::vector<Suggestion> out;
  for (const auto& [subject, own] : episodes.all()) {
    // A pattern cannot match a name that is not UTF-8.
    if (own.size() < kNoisyAlerts || !literal_pattern(subject.group) || !literal_pattern(subject.topic))
      continue;
    auto suggestion = suggest_for(subject, own, lag_alerts(subject, fired),
                                  thresholds_for(subject, tunings.of(subject.target).get()));
    if (!suggestion.raised.empty()) out.push_back(std::move(suggestion));
  }
  return out;
}

ConsumerTuning consumer_entry(const Suggestion& suggestion, const Tunings& tunings) {
  const auto& [target, group, topic] = suggestion.subject;
  const auto tuning = tunings.of(target);
  const auto* before = tuning ? tuning->find(group, topic) : nullptr;
  auto entry = before != nullptr ? *before : ConsumerTuning();
  entry.match = literal_pattern(group.empty() ? topic : group);
  entry.topic = group.empty() ? std::nullopt : literal_pattern(topic);
  overwrite(entry.thresholds, suggestion.raised);
  return entry;
}

Tunings with_suggestions(const Tunings& tunings, std::span<const Suggestion> suggestions) {
  auto out = tunings;
  for (const auto& suggestion : suggestions) {
    const auto before = out.of(suggestion.subject.target);
    auto tuning = before ? *before : Tuning();
    if (suggestion.subject.is_consumer()) {
      tuning.consumers.insert(tuning.consumers.begin(), consumer_entry(suggestion, tunings));
    } else {
      overwrite(tuning.thresholds, suggestion.raised);
    }
    out.by_target[suggestion.subject.target] = std::make_shared<const Tuning>(std::move(tuning));
  }
  return out;
}

std::vector<Fired> lag_alerts(const LagSubject& subject, std::span<const Fired> fired) {
  const auto [warning, critical] = subject.thresholds();
  const auto has = [](const Fired& episode, std::string_view label, std::string_view value) {
    if (value.empty()) return !episode.subject.contains(fmt::format(" {}=", label));
    return (episode.subject + ' ').contains(fmt::format(" {}={} ", label, value));
  };
  std::vector<Fired> out;
  for (const auto& episode : fired) {
    if (episode.target != subject.target ||
        (episode.alert != alert_of(warning) && episode.alert != alert_of(critical)))
      continue;
    if (has(episode, "consumer_group", subject.group) && has(episode, "topic", subject.topic))
      out.push_back(episode);
  }
  return out;
}

bool began_in(const Fired& fired, const LagEpisode& episode) {
  // A round is evaluated when it ends, a little after its time.
  constexpr Nanoseconds kEvaluatedWithin = std::chrono::seconds(15);
  return fired.from >= episode.from && fired.from <= episode.to + kEvaluatedWithin;
}

}  // namespace qw::replay
