#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/changes/finders.hpp"

namespace qw::journal {
namespace {

/// What the samples of one round say of the way to a member by one method.
struct Way {
  std::optional<double> seconds, held, samples, loss, wire, peer, self;
};
using Ways = std::map<std::pair<std::string_view, std::string_view>, Way>;

void take(const Sample& sample, Way& into) {
  const auto family = sample.series->family->name;
  const auto& labels = sample.series->labels;
  if (family == metric::kRttSeconds) into.seconds = sample.value;
  if (family == metric::kRttPeerHeldSeconds) into.held = sample.value;
  if (family == metric::kRttLossSamples) into.samples = sample.value;
  if (family == metric::kRttLossRatio) into.loss = sample.value;
  if (family == metric::kRttSlow) {
    const auto part = labels.get("part");
    (part == "wire" ? into.wire : part == "peer" ? into.peer : into.self) = sample.value;
  }
}

Evidence evidence_of(const Way& way) {
  Evidence out;
  add_evidence(out, metric::kRttSeconds, way.seconds);
  add_evidence(out, metric::kRttPeerHeldSeconds, way.held);
  add_evidence(out, metric::kRttLossRatio, way.loss);
  add_evidence(out, metric::kRttLossSamples, way.samples);
  return out;
}

std::string loss_words(const Way& way) {
  if (!way.loss || !way.samples) return "";
  return fmt::format(": {:.1f}% of {:.0f} packets lost in the last minute", *way.loss * 100, *way.samples);
}

std::string time_words(const Way& way) {
  return way.seconds ? fmt::format("; round-trip time is {}", spoken_duration(*way.seconds)) : "";
}

/// Below this it is what any busy machine takes.
constexpr double kLongHeld = 0.001;

void judge_slow(const Way& way, const std::string& subject, Findings& out) {
  const auto judge = [&](const std::optional<double>& flag, std::string_view what, std::string_view text) {
    if (flag != 1.0) return;
    out.notes.push_back({.kind = Kind::round_trip,
                         .severity = Severity::warning,
                         .what = std::string(what),
                         .subject = subject,
                         .text = std::string(text) + time_words(way),
                         .evidence = evidence_of(way),
                         .flickers = true,
                         .size = way.seconds});
  };
  judge(way.wire, "slow_wire", "network latency is at least 50% above its best in the last hour");
  // It is the median, and some packets in ten are enough for the verdict.
  const bool most = way.held.value_or(0) >= kLongHeld;
  const auto held = most ? " by " + spoken_duration(*way.held) : "";
  judge(way.peer, "slow_peer", fmt::format("peer is CPU-starved and delays its replies{}", held));
}

/// Only where packets are sent for their own sake: elsewhere a member that says nothing is one that did not
/// answer.
void judge_answers(const Way& way, std::optional<double> seconds, const std::string& subject, Findings& out) {
  if (!way.samples || seconds) return;
  out.notes.push_back({.kind = Kind::round_trip,
                       .severity = Severity::warning,
                       .what = "no_answer",
                       .subject = subject,
                       .text = "no replies in this probe round" + loss_words(way),
                       .evidence = evidence_of(way)});
}

/// It is our own CPU that all ways have in common: one condition of the target.
void judge_self(const Ways& ways, Findings& out) {
  const auto slow = std::ranges::count_if(ways, [](const auto& entry) { return entry.second.self == 1.0; });
  if (slow == 0) return;
  // It makes measurements less precise, but is no fault of the target.
  out.notes.push_back(
      {.kind = Kind::round_trip,
       .severity = Severity::info,
       .what = "slow_self",
       .subject = "",
       .text = "the quorumwatch host is CPU-starved and sends probe packets late",
       .evidence = {{"ways of " + series_name(metric::kRttSlow, "part", "self"), std::to_string(slow)}},
       .flickers = true});
}

}  // namespace

void find_wires(const Picked& samples, Findings& out) {
  Ways ways;
  for (const auto& sample : samples.wires) {
    const auto& labels = sample.series->labels;
    take(sample, ways[{labels.get("member"), labels.get("method")}]);
  }
  // A peer is probed by one method at a time, but the loss figures of the previous method last for a minute.
  std::map<std::string_view, std::optional<double>> seconds_by_member;
  for (const auto& [key, way] : ways) {
    if (way.seconds) seconds_by_member[key.first] = way.seconds;
  }
  for (const auto& [key, way] : ways) {
    const auto subject = subject_of(fmt::format("{} by {}", key.first, key.second));
    judge_slow(way, subject, out);
    judge_answers(way, seconds_by_member[key.first], subject, out);
  }
  judge_self(ways, out);
}

}  // namespace qw::journal
